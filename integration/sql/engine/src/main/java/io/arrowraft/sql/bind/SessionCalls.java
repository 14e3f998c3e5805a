package io.arrowraft.sql.bind;

import io.arrowraft.spark.shared.catalyst.Trees;
import io.arrowraft.sql.dialect.MysqlFunctions;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.plan.PlanTrees;
import io.arrowraft.sql.plan.Planning;
import io.arrowraft.sql.plan.SessionCall;
import io.arrowraft.sql.session.NamedLocks;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.sql.text.SqlText;
import io.arrowraft.sql.text.SqlValue;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Sort;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.DecimalType;
import scala.Option;

/** Binds assignments to user variables, and the functions that change the session. */
final class SessionCalls {
  private static final Set<String> FUNCTIONS =
      Set.of(
          "last_insert_id",
          "get_lock",
          "release_lock",
          "release_all_locks",
          "is_free_lock",
          "is_used_lock");

  private SessionCalls() {}

  /** {@code LAST_INSERT_ID()} is a parameter of the plan, unless the statement can change it. */
  static boolean isFunction(String name, int arguments, SqlText text) {
    return (name.equals("last_insert_id") && arguments == 0)
        ? IntStream.range(0, text.tokens().size())
            .anyMatch(
                i ->
                    text.token(i).is("LAST_INSERT_ID")
                        && text.token(i + 1).is("(")
                        && !text.token(i + 2).is(")"))
        : FUNCTIONS.contains(name);
  }

  static Expression function(String name, List<Expression> given, Planning planning) {
    if (name.equals("last_insert_id") && given.isEmpty()) {
      return new SessionCall(
          name, DataTypes.LongType, (context, none) -> context.session().lastInsertId(), given);
    }
    int count = name.equals("get_lock") ? 2 : name.equals("release_all_locks") ? 0 : 1;
    if (given.size() != count) {
      throw SqlError.WRONG_ARGUMENT_COUNT.exception(
          "Incorrect parameter count in the call to native function '%s'", name);
    }
    if (name.equals("last_insert_id")) {
      return new SessionCall(
          name,
          DataTypes.LongType,
          SessionCalls::setInsertId,
          List.of(MysqlFunctions.assign(given.get(0), DataTypes.LongType)));
    } else if (planning.text().needsTransaction() && !name.startsWith("is_")) {
      // Such a statement computes its rows again after a conflict.
      throw SqlError.UNSUPPORTED.exception(
          "The function %s is not supported in a statement that writes or locks rows. Call it in a separate SELECT.",
          name);
    }
    List<Expression> arguments = new ArrayList<>();
    given.forEach(
        each ->
            arguments.add(
                MysqlFunctions.assign(
                    each, arguments.isEmpty() ? DataTypes.StringType : DataTypes.DoubleType)));
    return new SessionCall(
        name,
        DataTypes.LongType,
        (context, values) -> onLock(name, context.session().namedLocks(), values),
        arguments);
  }

  private static Object setInsertId(StatementContext context, Object[] values) {
    context.effects().setInsertId(values[0] instanceof Long id ? id : 0);
    return values[0];
  }

  private static Object onLock(String function, NamedLocks locks, Object[] values) {
    String name = values.length == 0 ? null : Objects.toString(values[0], null);
    return switch (function) {
      case "get_lock" -> locks.acquire(name, timeout(values[1])) ? 1L : 0L;
      case "release_lock" ->
          locks.release(name) ? Long.valueOf(1) : locks.holder(name).map(other -> 0L).orElse(null);
      case "release_all_locks" -> locks.releaseAll();
      case "is_free_lock" -> locks.holder(name).isEmpty() ? 1L : 0L;
      default -> locks.holder(name).orElse(null);
    };
  }

  /** A negative timeout leaves only that of the statement. */
  private static Duration timeout(Object given) {
    double seconds = given instanceof Double number ? number : 0;
    return Duration.ofNanos(seconds < 0 ? Long.MAX_VALUE : (long) (seconds * 1e9));
  }

  static Expression assignment(String variable, Expression given) {
    Expression value = MysqlFunctions.forVariable(given);
    DataType type = value.dataType();
    return new SessionCall(
        variable + " := ",
        type,
        (context, values) -> {
          context.effects().assign(variable, SqlValue.forVariable(values[0], type));
          return values[0];
        },
        List.of(value));
  }

  /** Reads a variable that the statement assigns. As in MySQL, it keeps its initial type. */
  static Expression variable(String variable, Planning planning) {
    DataType type = planning.typeOfVariable(variable);
    return new SessionCall(
        variable,
        type,
        (context, none) -> convert(context.session().variable(variable), type),
        List.of());
  }

  /** Returns whether an expression is a result of {@link #variable}. */
  static boolean isVariable(Expression value) {
    return value instanceof SessionCall call
        && call.children().isEmpty()
        && call.prettyName().startsWith("@");
  }

  /** Fails if the expression of a function would repeat an effect of its arguments. */
  static void requireSingleEffects(String function, List<Expression> arguments, Expression result) {
    if (effects(result) > arguments.stream().mapToInt(SessionCalls::effects).sum()) {
      throw SqlError.UNSUPPORTED.exception(
          "The function %s evaluates an argument several times, so that argument cannot update a variable or a lock. Do that in an earlier item of the select list.",
          function);
    }
  }

  /** Counts the calls that are not idempotent. An assignment is, unless it reads a variable. */
  private static int effects(Expression value) {
    if (value.deterministic()) {
      return 0;
    }
    List<Expression> children = Trees.list(value.children());
    boolean counts =
        value instanceof SessionCall call
            && (Set.of("get_lock", "release_lock").contains(call.prettyName())
                || children.stream().anyMatch(SessionCall::occursIn));
    return (counts ? 1 : 0) + children.stream().mapToInt(SessionCalls::effects).sum();
  }

  private static Object convert(SqlValue current, DataType type) {
    if (current.value() == null || current.type().equals(type)) {
      return current.value();
    } else if (current.value() instanceof Double number && type.equals(DataTypes.StringType)) {
      return SqlValue.of(BigDecimal.valueOf(number).stripTrailingZeros().toPlainString()).value();
    }
    Option<String> zone = Option.apply(SQLConf.get().sessionLocalTimeZone());
    Expression value = new Literal(current.value(), current.type());
    // A direct cast to an integer would truncate instead of rounding.
    Expression rounded =
        type.equals(DataTypes.LongType)
            ? new Cast(value, new DecimalType(DecimalType.MAX_PRECISION(), 0), zone)
            : value;
    return new Cast(rounded, type, zone).eval(null);
  }

  /**
   * Keeps the optimizer from removing the unused columns and the order of a derived table, on which
   * the variables and locks of a statement depend, as in {@code FROM t, (SELECT @n := 0) AS start}.
   */
  static LogicalPlan keep(LogicalPlan rows, Planning planning) {
    boolean matters =
        (!planning.text().assignedVariables().isEmpty() && rows.exists(Sort.class::isInstance))
            || PlanTrees.expressions(rows).stream().anyMatch(SessionCall.class::isInstance);
    return matters
        ? new Filter(
            new SessionCall(
                "evaluate",
                DataTypes.BooleanType,
                (context, values) -> true,
                new ArrayList<>(Trees.list(rows.output()))),
            rows)
        : rows;
  }
}
