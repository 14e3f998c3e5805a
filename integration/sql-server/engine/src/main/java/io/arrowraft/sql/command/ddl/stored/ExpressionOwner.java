package io.arrowraft.sql.command.ddl.stored;

import io.arrowraft.sql.bind.parameter.SessionValue;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.tree.query.Expr;
import java.util.Set;

/** The element of a table that an expression defines. MySQL has an error for each. */
enum ExpressionOwner {
  GENERATED_COLUMN(
      SqlError.FUNCTION_IN_GENERATED_COLUMN,
      "Expression of generated column '%s' contains a disallowed function: %s."),
  DEFAULT(
      SqlError.FUNCTION_IN_DEFAULT,
      "Default value expression of column '%s' contains a disallowed function: %s."),
  CHECK(
      SqlError.FUNCTION_IN_CHECK,
      "An expression of a check constraint '%s' contains disallowed function: %s.");

  private static final Set<String> WITH_EFFECTS =
      Set.of(
          "sleep", "get_lock", "release_lock", "release_all_locks", "is_free_lock", "is_used_lock");
  private static final Set<String> NONDETERMINISTIC = Set.of("rand", "sysdate");

  private final SqlError error;
  private final String message;

  ExpressionOwner(SqlError error, String message) {
    this.error = error;
    this.message = message;
  }

  /** Fails for {@code CHECK (created < NOW())}, given the name of the column or constraint. */
  void requireAllowedFunctions(String name, Expr expression) {
    if (expression instanceof Expr.Call call && !allows(call)) {
      throw error.exception("%s", message.formatted(name, call.name()));
    }
    expression.children().forEach(child -> requireAllowedFunctions(name, child));
  }

  private boolean allows(Expr.Call call) {
    boolean varies =
        MySqlExpressions.isVolatile(call)
            || NONDETERMINISTIC.contains(call.name())
            || SessionValue.ofFunction(call.name()) != null;
    return !WITH_EFFECTS.contains(call.name()) && (this == DEFAULT || !varies);
  }
}
