package io.arrowraft.sql.bind.mysql;

import io.arrowraft.function.number.NumberText;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.bind.Planning;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.collation.name.MySqlCollations;
import io.arrowraft.sql.expression.mysql.MySqlFunctions;
import io.arrowraft.sql.expression.mysql.NumericVariables;
import io.arrowraft.sql.expression.mysql.WideDecimals;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.StatementTraits;
import io.arrowraft.sql.plan.PlanTrees;
import io.arrowraft.sql.plan.SessionCall;
import io.arrowraft.sql.session.NamedLocks;
import io.arrowraft.sql.session.StatementContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Sort;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.unsafe.types.UTF8String;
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
        ? StatementTraits.setsLastInsertId(text)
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
          List.of(MySqlFunctions.assign(given.get(0), DataTypes.LongType)));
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
                MySqlFunctions.assign(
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
    Expression value = MySqlFunctions.forVariable(given);
    Expression digits = MySqlFunctions.allDigits(value);
    DataType type = digits.dataType();
    boolean wide = WideDecimals.isWide(value);
    SessionCall.Body assign = new VariableWriter(variable, type, wide, Optional.empty());
    return MySqlFunctions.shown(
        new SessionCall(variable + " := ", type, assign, List.of(digits)), value);
  }

  /** Reads a variable that the statement assigns. As in MySQL, it keeps its initial type. */
  static Expression variable(String variable, Planning planning) {
    DataType initial = planning.typeOfVariable(variable);
    DataType type = initial instanceof NumericType ? DataTypes.StringType : initial;
    Expression current =
        new SessionCall(
            variable,
            type,
            (context, none) -> convert(context.session().variable(variable), type),
            List.of());
    return initial instanceof NumericType
        ? NumericVariables.read(variable, initial, current)
        : planning
            .collationOfVariable(variable)
            .map(name -> MySqlCollations.collateVariable(current, name))
            .orElse(current);
  }

  /** Returns whether an expression is a result of {@link #variable}. */
  static boolean isVariable(Expression value) {
    return NumericVariables.isRead(value)
        || MySqlCollations.isVariable(value)
        || (value instanceof SessionCall call
            && call.children().isEmpty()
            && call.prettyName().startsWith("@"));
  }

  /** Fails if the expression of a function would repeat an effect of its arguments. */
  static void requireSingleEffects(String function, List<Expression> arguments, Expression result) {
    if (arguments.stream().anyMatch(SessionCall::occursIn)
        && effects(result) > arguments.stream().mapToInt(SessionCalls::effects).sum()) {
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

  /** Converts to a string or a binary string. */
  private static Object convert(SqlValue current, DataType type) {
    Object value = current.value();
    if (value == null || current.type().equals(type)) {
      return value;
    }
    UTF8String text;
    if (value instanceof Decimal number) {
      text = UTF8String.fromString(number.toJavaBigDecimal().toPlainString());
    } else if (value instanceof Double || value instanceof Float) {
      text = UTF8String.fromString(NumberText.ofDouble(((Number) value).doubleValue()));
    } else {
      Option<String> zone = Option.apply(SQLConf.get().sessionLocalTimeZone());
      text =
          (UTF8String)
              new Cast(new Literal(value, current.type()), DataTypes.StringType, zone).eval(null);
    }
    return type.equals(DataTypes.BinaryType) ? text.getBytes() : text;
  }

  /**
   * Keeps the optimizer from removing the unused columns and the order of a derived table, on which
   * the variables and locks of a statement depend, as in {@code FROM t, (SELECT @n := 0) AS start}.
   * As in MySQL, a table that uses them is computed completely before the outer query reads it.
   */
  static LogicalPlan preserveEffects(LogicalPlan rows, Planning planning) {
    boolean usesSession =
        PlanTrees.expressions(rows).stream().anyMatch(SessionCall.class::isInstance);
    boolean matters =
        usesSession
            || (!planning.text().assignedVariables().isEmpty()
                && rows.exists(Sort.class::isInstance));
    return matters
        ? new Filter(
            new SessionCall(
                usesSession ? SessionCall.MATERIALIZE : "evaluate",
                DataTypes.BooleanType,
                (context, values) -> true,
                new ArrayList<>(Trees.list(rows.output()))),
            rows)
        : rows;
  }
}
