package io.arrowraft.coprocessor.engine.condition;

import io.arrowraft.coprocessor.engine.expression.ExpressionCompiler;
import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.source.ColumnStatistics;
import io.arrowraft.coprocessor.engine.vector.LiteralVectors;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.Expression.Call;
import io.arrowraft.coprocessor.plan.Expression.ColumnReference;
import io.arrowraft.coprocessor.plan.Expression.Literal;
import io.arrowraft.coprocessor.plan.ScalarFunction;
import io.arrowraft.table.DataType;
import java.math.BigDecimal;
import java.util.Optional;

/**
 * A normalized comparison of a column with a constant. For example, {@code 5 <= x} accepts values
 * equal to or above 5. NULL never passes.
 *
 * @param constant a single-value vector with the column's scale
 */
record ColumnComparison(int column, Vector constant, boolean below, boolean equal, boolean above) {

  /**
   * Normalizes a comparison. Returns empty for any other expression, or if the constant cannot be
   * represented in the column's scale.
   */
  static Optional<ColumnComparison> of(Expression expression, HeapAllocator memory) {
    if (!(expression instanceof Call call) || !call.function().isComparison()) {
      return Optional.empty();
    }
    boolean mirrored = call.arguments().get(0) instanceof Literal;
    if (!(call.arguments().get(mirrored ? 1 : 0) instanceof ColumnReference column)
        || !(call.arguments().get(mirrored ? 0 : 1) instanceof Literal literal)) {
      return Optional.empty();
    }
    ScalarFunction function = call.operator();
    int up = mirrored ? -1 : 1;
    return literal
        .value()
        .flatMap(value -> constant(value, column.type(), memory))
        .map(
            constant ->
                new ColumnComparison(
                    column.index(),
                    constant,
                    holds(function, -up),
                    holds(function, 0),
                    holds(function, up)));
  }

  private static boolean holds(ScalarFunction comparison, int sign) {
    return switch (comparison) {
      case NOT_EQUAL -> sign != 0;
      case LESS -> sign < 0;
      case LESS_OR_EQUAL -> sign <= 0;
      case GREATER -> sign > 0;
      case GREATER_OR_EQUAL -> sign >= 0;
      default -> sign == 0;
    };
  }

  private static Optional<Vector> constant(Object value, DataType type, HeapAllocator memory) {
    Object scaled = value;
    if (value instanceof BigDecimal || type instanceof DataType.Decimal) {
      BigDecimal number =
          value instanceof BigDecimal decimal ? decimal : BigDecimal.valueOf((Long) value);
      int scale = ExpressionCompiler.scaleOf(type);
      if (number.stripTrailingZeros().scale() > scale
          || number.setScale(scale).precision() > DataType.DECIMAL_PRECISION_MAX) {
        return Optional.empty();
      }
      scaled = number.setScale(scale);
    }
    Vector vector = Vector.of(type, memory);
    vector.reset(1);
    LiteralVectors.set(vector, 0, scaled);
    return Optional.of(vector);
  }

  /** Evaluates the comparison against a chunk's minimum and maximum. */
  ZoneMapResult evaluateStatistics(Vector extremes) {
    int minSign = extremes.compareValue(ColumnStatistics.MIN, constant, 0);
    int maxSign = extremes.compareValue(ColumnStatistics.MAX, constant, 0);
    boolean between = minSign <= 0 && maxSign >= 0;
    boolean mayPass = (below && minSign < 0) || (equal && between) || (above && maxSign > 0);
    boolean mayMiss = (!below && minSign < 0) || (!equal && between) || (!above && maxSign > 0);
    if (!mayPass) {
      return ZoneMapResult.NONE;
    }
    return mayMiss ? ZoneMapResult.UNKNOWN : ZoneMapResult.ALL;
  }
}
