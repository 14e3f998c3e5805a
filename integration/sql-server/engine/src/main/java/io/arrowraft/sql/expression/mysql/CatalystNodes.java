package io.arrowraft.sql.expression.mysql;

import io.arrowraft.sql.expression.limit.LimitedCall;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.catalyst.analysis.AnsiTypeCoercion;
import org.apache.spark.sql.catalyst.analysis.TypeCoercionRule;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.EvalMode;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.Literal$;
import org.apache.spark.sql.types.DataType;
import scala.Option;
import scala.PartialFunction;

/**
 * Creates the Catalyst nodes of which MySQL's functions consist: literals, casts and library calls.
 */
final class CatalystNodes {
  private static final PartialFunction<Expression, Expression> SPARK_COERCION =
      ((TypeCoercionRule) AnsiTypeCoercion.typeCoercionRules().last()).transform();

  private CatalystNodes() {}

  static Literal literal(Object value) {
    return Literal$.MODULE$.apply(value instanceof Enum<?> constant ? constant.name() : value);
  }

  static Literal nullOf(DataType type) {
    return new Literal(null, type);
  }

  /** Calls a library function whose last argument is the severity of an invalid value. */
  static Expression callWithSeverity(String function, DataType type, Expression... arguments) {
    List<Expression> all = new ArrayList<>(List.of(arguments));
    all.add(literal(EvaluationModes.invalidValueSeverity()));
    return call(function, type, all);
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

  /** Calls a function of the library, such as {@code mysql.to_days}. */
  static Expression call(String function, DataType type, Expression... arguments) {
    return call(function, type, List.of(arguments));
  }

  static Expression call(String function, DataType type, List<Expression> arguments) {
    return LimitedCall.of(function, type, arguments);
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
