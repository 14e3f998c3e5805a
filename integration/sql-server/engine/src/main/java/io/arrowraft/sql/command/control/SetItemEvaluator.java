package io.arrowraft.sql.command.control;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.execute.PlannedStatements;
import io.arrowraft.sql.expression.collation.name.MySqlCollations;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.text.LiteralValue;
import io.arrowraft.sql.parser.tree.command.EmbeddedExpression;
import io.arrowraft.sql.parser.tree.command.SetItem;
import io.arrowraft.sql.parser.tree.command.SetItem.Scope;
import io.arrowraft.sql.parser.tree.command.SetItem.Value;
import io.arrowraft.sql.parser.tree.command.TransactionStatement.AccessMode;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.sql.session.ClientSession;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.sql.session.SystemVariable;
import java.util.List;
import java.util.Optional;

/** Evaluates and validates an item of {@code SET}, and returns the action that applies it. */
final class SetItemEvaluator implements SetItem.Visitor<Runnable> {
  private static final String DEFAULT_CHARACTER_SET = "utf8mb4";

  private final List<SqlValue> arguments;
  private final ClientSession session;
  private final PlannedStatements planned;
  private final StatementContext context;

  SetItemEvaluator(
      List<SqlValue> arguments,
      ClientSession session,
      PlannedStatements planned,
      StatementContext context) {
    this.arguments = arguments;
    this.session = session;
    this.planned = planned;
    this.context = context;
  }

  @Override
  public Runnable visitUserVariable(SetItem.UserVariable item) {
    SqlValue value = evaluate(item.value());
    session.variables().requireCapacityFor(item.name(), value);
    return () -> session.variables().setUser(item.name(), value);
  }

  @Override
  public Runnable visitServerVariable(SetItem.ServerVariable item) {
    requireSessionScope(item.scope());
    SystemVariable variable = SystemVariable.named(item.name());
    Object value = evaluate(item.value(), variable);
    return assignment(variable, value == null ? null : value.toString());
  }

  @Override
  public Runnable visitNames(SetItem.Names item) {
    String name = item.characterSet().orElse(DEFAULT_CHARACTER_SET);
    Runnable characterSets = characterSets(name, name);
    return item.collation().isEmpty()
        ? characterSets
        : inOrder(
            characterSets, assignment(SystemVariable.COLLATION_CONNECTION, item.collation().get()));
  }

  /** Unlike {@code SET NAMES}, it gives the connection the collation of the current database. */
  @Override
  public Runnable visitCharacterSet(SetItem.CharacterSet item) {
    String collation = (String) session.variables().get(SystemVariable.COLLATION_DATABASE);
    return inOrder(
        characterSets(item.name().orElse(DEFAULT_CHARACTER_SET), DEFAULT_CHARACTER_SET),
        assignment(SystemVariable.COLLATION_CONNECTION, collation));
  }

  @Override
  public Runnable visitTransactionIsolation(SetItem.TransactionIsolation item) {
    String level = item.level().name().replace('_', '-');
    if (item.scope().isPresent()) {
      requireSessionScope(item.scope().get());
      return assignment(SystemVariable.TRANSACTION_ISOLATION, level);
    }
    requireNoTransaction();
    boolean readCommitted =
        SystemVariable.TRANSACTION_ISOLATION
            .parse(level, context)
            .equals(SystemVariable.READ_COMMITTED);
    return () -> session.transaction().setReadCommitted(readCommitted);
  }

  @Override
  public Runnable visitTransactionAccess(SetItem.TransactionAccess item) {
    boolean readOnly = item.mode() == AccessMode.READ_ONLY;
    if (item.scope().isPresent()) {
      requireSessionScope(item.scope().get());
      return assignment(SystemVariable.TRANSACTION_READ_ONLY, readOnly ? "1" : "0");
    }
    requireNoTransaction();
    return () -> session.transaction().setReadOnly(readOnly);
  }

  private Object evaluate(Value value, SystemVariable variable) {
    if (value instanceof Value.Word word) {
      return word.text();
    }
    if (value instanceof Value.Computed computed) {
      return evaluate(computed.expression()).value();
    }
    return variable.initial(context.engine().settings());
  }

  /** Drivers send {@code SET autocommit = 0} for each transaction, so a literal is not planned. */
  private SqlValue evaluate(EmbeddedExpression expression) {
    if (expression.tree().orElse(null) instanceof Expr.Constant constant
        && isStoredAsWritten(constant.value())) {
      return SqlValue.ofLiteral(constant.value());
    }
    return planned.evaluate(expression.text(), expression.ownArguments(arguments), context);
  }

  /** The planner converts the other literals for a variable: {@code TRUE} becomes 1. */
  private static boolean isStoredAsWritten(LiteralValue literal) {
    return !(literal instanceof LiteralValue.Bool
        || literal instanceof LiteralValue.Null
        || literal instanceof LiteralValue.WideDecimal);
  }

  private Runnable characterSets(String ofClient, String ofConnection) {
    return inOrder(
        assignment(SystemVariable.CHARACTER_SET_CLIENT, ofClient),
        assignment(SystemVariable.CHARACTER_SET_RESULTS, ofClient),
        assignment(SystemVariable.CHARACTER_SET_CONNECTION, ofConnection));
  }

  /** Assigning {@code character_set_connection} also selects its default collation. */
  private Runnable assignment(SystemVariable variable, String text) {
    Object value = variable.parse(text, context);
    Runnable change = () -> apply(variable, value);
    if (variable != SystemVariable.CHARACTER_SET_CONNECTION) {
      return change;
    }
    String collation =
        MySqlCollations.declared(Optional.of((String) value), Optional.empty()).orElseThrow();
    return inOrder(change, assignment(SystemVariable.COLLATION_CONNECTION, collation));
  }

  /** As in MySQL, turning {@code autocommit} on commits the open transaction. */
  private void apply(SystemVariable variable, Object value) {
    if (variable == SystemVariable.AUTOCOMMIT
        && value.equals(1L)
        && !session.variables().isOn(variable)) {
      session.transaction().commit();
    }
    session.set(variable, value);
  }

  private static Runnable inOrder(Runnable... changes) {
    return () -> List.of(changes).forEach(Runnable::run);
  }

  private static void requireSessionScope(Scope scope) {
    if (scope != Scope.SESSION) {
      throw SqlError.UNSUPPORTED.exception(
          "SET %s is not supported. Set the variable for the session, or change its default in the"
              + " server's configuration file.",
          scope);
    }
  }

  private void requireNoTransaction() {
    if (session.transaction().isOpen()) {
      throw SqlError.TRANSACTION_IN_PROGRESS.exception(
          "Transaction characteristics cannot be changed while a transaction is in progress. Commit it first.");
    }
  }
}
