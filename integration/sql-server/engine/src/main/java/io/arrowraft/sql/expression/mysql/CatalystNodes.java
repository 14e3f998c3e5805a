package io.arrowraft.sql.expression.mysql;

import static io.arrowraft.spark.planner.catalyst.Trees.seq;

import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.catalyst.analysis.AnsiTypeCoercion;
import org.apache.spark.sql.catalyst.analysis.TypeCoercionRule;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.EvalMode;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.Literal$;
import org.apache.spark.sql.catalyst.expressions.objects.StaticInvoke;
import org.apache.spark.sql.types.DataType;
import scala.Option;
import scala.PartialFunction;

/**
 * Creates the Catalyst nodes of which MySQL's functions consist: literals, casts and static calls.
 */
final class CatalystNodes {
  private static final PartialFunction<Expression, Expression> SPARK_COERCION =
      ((TypeCoercionRule) AnsiTypeCoercion.typeCoercionRules().last()).transform();

  private CatalystNodes() {}

  static Literal literal(Object value) {
    return Literal$.MODULE$.apply(value);
  }

  static Literal nullOf(DataType type) {
    return new Literal(null, type);
  }

  /** Calls a static method whose last argument is the severity of an invalid value. */
  static Expression invokeWithSeverity(
      Class<?> owner, String method, DataType type, Expression... arguments) {
    List<Expression> all = new ArrayList<>(List.of(arguments));
    all.add(literal(EvaluationModes.invalidValueSeverity()));
    return invoke(owner, method, type, true, all);
  }

  static Expression cast(Expression value, DataType type) {
    return value.dataType().equals(type)
        ? value
        : new Cast(value, type, Option.apply(EvaluationModes.sessionZone()), EvalMode.ANSI());
  }

  /** Returns the same value as a new node, which has neither metadata nor tags. */
  static Expression copy(Expression value) {
    return new Cast(value, value.dataType(), Option.apply(EvaluationModes.sessionZone()));
  }

  /** Calls a static method. The result is NULL if an argument is NULL. */
  static Expression invoke(Class<?> owner, String method, DataType type, Expression... arguments) {
    return invoke(owner, method, type, true, List.of(arguments));
  }

  static Expression invoke(
      Class<?> owner,
      String method,
      DataType type,
      boolean deterministic,
      List<Expression> arguments) {
    return new StaticInvoke(
        owner,
        type,
        method,
        seq(arguments),
        seq(List.of()),
        true,
        true,
        deterministic,
        Option.empty());
  }

  /**
   * Applies Spark's implicit casts to the operands of one operator. The analyzer would do the same,
   * but would need one pass over the plan for each level of nesting.
   */
  static Expression coerced(Expression operator) {
    Expression result = operator;
    // An integer literal first becomes a decimal, and then gets the type of the other operand.
    for (int step = 0; step < 2 && !result.resolved(); step++) {
      result = SPARK_COERCION.applyOrElse(result, same -> same);
    }
    return result;
  }
}
