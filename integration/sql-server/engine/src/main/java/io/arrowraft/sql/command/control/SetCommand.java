package io.arrowraft.sql.command.control;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.collation.name.MySqlCollations;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.result.StatementResult;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.session.ClientSession;
import io.arrowraft.sql.session.SessionTransaction;
import io.arrowraft.sql.session.SqlCommand;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.sql.session.SystemVariable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.unsafe.types.UTF8String;

/** The {@code SET} statement: variables, character sets and transaction characteristics. */
final class SetCommand implements SqlCommand {
  private static final String DEFAULT_CHARACTER_SET = "utf8mb4";

  private final SqlText text;
  private final List<SqlValue> arguments;
  private final ClientSession session;
  private final PlannedStatements planned;
  private final TokenCursor tokens;
  private final List<Runnable> assignments = new ArrayList<>();
  private int usedArguments;

  SetCommand(
      SqlText text, List<SqlValue> arguments, ClientSession session, PlannedStatements planned) {
    this.text = text;
    this.arguments = arguments;
    this.session = session;
    this.planned = planned;
    this.tokens = text.cursor();
  }

  @Override
  public StatementResult execute(StatementContext context) {
    tokens.seek(1);
    usedArguments = 0;
    assignments.clear();
    do {
      parseAssignment(context);
    } while (tokens.accept(","));
    tokens.expectEnd();
    assignments.forEach(Runnable::run);
    return UpdateResult.NONE;
  }

  private void parseAssignment(StatementContext context) {
    String scope = tokens.acceptAny("SESSION", "LOCAL", "GLOBAL", "PERSIST", "PERSIST_ONLY");
    requireSessionScope(scope);
    if (tokens.accept("TRANSACTION")) {
      do {
        parseCharacteristic(scope.isEmpty(), context);
      } while (tokens.accept(","));
    } else if (tokens.accept("NAMES")) {
      assign(SystemVariable.CHARACTER_SET_CONNECTION, parseClientCharacterSet(context), context);
      if (tokens.accept("COLLATE") && !tokens.accept("DEFAULT")) {
        assign(SystemVariable.COLLATION_CONNECTION, tokens.identifierOrString(), context);
      }
    } else if (tokens.accept("CHARSET") || tokens.accept("CHARACTER", "SET")) {
      parseClientCharacterSet(context);
      assign(SystemVariable.CHARACTER_SET_CONNECTION, DEFAULT_CHARACTER_SET, context);
      Object ofDatabase = session.variables().get(SystemVariable.COLLATION_DATABASE);
      assign(SystemVariable.COLLATION_CONNECTION, (String) ofDatabase, context);
    } else if (tokens.accept("TIME", "ZONE")) {
      assign(SystemVariable.TIME_ZONE, tokens.string(), context);
    } else {
      parseVariable(context);
    }
  }

  private String parseClientCharacterSet(StatementContext context) {
    String name = tokens.accept("DEFAULT") ? DEFAULT_CHARACTER_SET : tokens.identifierOrString();
    assign(SystemVariable.CHARACTER_SET_CLIENT, name, context);
    assign(SystemVariable.CHARACTER_SET_RESULTS, name, context);
    return name;
  }

  private static void requireSessionScope(String scope) {
    if (!Set.of("", "SESSION", "LOCAL").contains(scope)) {
      throw SqlError.UNSUPPORTED.exception(
          "SET %s is not supported. Set the variable for the session, or change its default in the"
              + " server's configuration file.",
          scope);
    }
  }

  private void parseCharacteristic(boolean onlyNext, StatementContext context) {
    SystemVariable variable = SystemVariable.TRANSACTION_READ_ONLY;
    String value;
    if (tokens.accept("ISOLATION", "LEVEL")) {
      variable = SystemVariable.TRANSACTION_ISOLATION;
      value = tokens.expectAny("REPEATABLE", "READ", "SERIALIZABLE");
      value += value.equals("SERIALIZABLE") ? "" : "-" + tokens.next().keyword();
    } else {
      tokens.expect("READ");
      value = tokens.expectAny("ONLY", "WRITE").equals("ONLY") ? "1" : "0";
    }
    if (!onlyNext) {
      assign(variable, value, context);
      return;
    }
    SessionTransaction transaction = session.transaction();
    if (transaction.isOpen()) {
      throw SqlError.TRANSACTION_IN_PROGRESS.exception(
          "Transaction characteristics cannot be changed while a transaction is in progress. Commit it first.");
    }
    Object parsed = variable.parse(value, context);
    assignments.add(
        variable == SystemVariable.TRANSACTION_ISOLATION
            ? () -> transaction.setReadCommitted(parsed.equals(SystemVariable.READ_COMMITTED))
            : () -> transaction.setReadOnly(parsed.equals(1L)));
  }

  private void parseVariable(StatementContext context) {
    String name =
        tokens.peek().kind() == Token.Kind.VARIABLE
            ? tokens.next().text()
            : "@@session." + String.join(".", tokens.qualifiedName());
    if (!tokens.accept(":", "=")) {
      tokens.expectAny("=", ":=");
    }
    if (!name.startsWith("@@")) {
      SqlValue value = value(context, false);
      session.variables().requireCapacityFor(name.substring(1), value);
      assignments.add(() -> session.variables().setUser(name.substring(1), value));
      return;
    }
    int dot = name.indexOf('.');
    requireSessionScope(name.substring(2, Math.max(2, dot)).toUpperCase(Locale.ROOT));
    SystemVariable variable = SystemVariable.named(name.substring(Math.max(2, dot + 1)));
    Object value =
        tokens.accept("DEFAULT")
            ? variable.initial(context.engine().settings())
            : value(context, true).value();
    assign(variable, value == null ? null : value.toString(), context);
  }

  /**
   * Consumes an expression and returns its value.
   *
   * @param wordIsText whether a single word, such as {@code ON}, stands for itself
   */
  private SqlValue value(StatementContext context, boolean wordIsText) {
    int start = tokens.position();
    List<Token> expression = tokens.until(",");
    if (expression.isEmpty()) {
      throw tokens.error("expected a value");
    }
    Token first = expression.get(0);
    if (expression.size() == 1 && wordIsText && first.isName() && !first.is("NULL")) {
      return new SqlValue(UTF8String.fromString(first.text()), DataTypes.StringType);
    }
    SqlText source = text.range(start, tokens.position());
    Optional<SqlValue> literal =
        expression.size() == 1
                && (first.kind() == Token.Kind.STRING
                    || first.kind() == Token.Kind.BINARY
                    || (first.text().matches("[0-9.]{1,38}") && first.kind() == Token.Kind.NUMBER))
            ? Optional.of(SqlValue.ofLiteral(source.cursor().literal()))
            : Optional.empty();
    usedArguments += source.placeholders();
    List<SqlValue> own = arguments.subList(usedArguments - source.placeholders(), usedArguments);
    return literal.orElseGet(() -> planned.evaluate(source, own, context));
  }

  private void assign(SystemVariable variable, String value, StatementContext context) {
    Object parsed = variable.parse(value, context);
    assignments.add(
        () -> {
          if (variable == SystemVariable.AUTOCOMMIT
              && parsed.equals(1L)
              && !session.variables().isOn(variable)) {
            session.transaction().commit();
          }
          session.set(variable, parsed);
        });
    if (variable == SystemVariable.CHARACTER_SET_CONNECTION) {
      String collation =
          MySqlCollations.declared(Optional.of((String) parsed), Optional.empty()).orElseThrow();
      assign(SystemVariable.COLLATION_CONNECTION, collation, context);
    }
  }
}
