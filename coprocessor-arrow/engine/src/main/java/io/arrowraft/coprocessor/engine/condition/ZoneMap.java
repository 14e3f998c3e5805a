package io.arrowraft.coprocessor.engine.condition;

import static io.arrowraft.coprocessor.engine.source.ColumnStatistics.MAX;
import static io.arrowraft.coprocessor.engine.source.ColumnStatistics.MIN;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.source.ColumnStatistics;
import io.arrowraft.coprocessor.engine.source.ColumnWindow;
import io.arrowraft.coprocessor.engine.vector.LiteralVectors;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.Expression.Call;
import io.arrowraft.coprocessor.plan.Expression.ColumnReference;
import io.arrowraft.coprocessor.plan.Expression.Literal;
import io.arrowraft.coprocessor.plan.KeySet;
import io.arrowraft.coprocessor.plan.ScalarFunction;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Evaluates a condition against the minimum, maximum and NULL count of a chunk's columns. */
@FunctionalInterface
interface ZoneMap {
  ZoneMap UNDECIDED = window -> ZoneMapResult.UNKNOWN;

  ZoneMapResult evaluateStatistics(ColumnWindow window);

  /** Creates the zone map test for a condition, which must not be able to raise an error. */
  static ZoneMap of(Expression condition, HeapAllocator memory) {
    Optional<ColumnComparison> comparison = ColumnComparison.of(condition, memory);
    if (comparison.isPresent()) {
      return byExtremes(comparison.get().column(), comparison.get()::evaluateStatistics);
    }
    if (!(condition instanceof Call call)) {
      return UNDECIDED;
    }
    if (call.function() == ScalarFunction.AND || call.function() == ScalarFunction.OR) {
      return ofLogic(call, memory);
    }
    if (!call.isOperator() || !(call.arguments().get(0) instanceof ColumnReference column)) {
      return UNDECIDED;
    }
    return switch (call.operator()) {
      case IS_NULL -> byNulls(column.index(), ZoneMapResult.ALL, ZoneMapResult.NONE);
      case IS_NOT_NULL -> byNulls(column.index(), ZoneMapResult.NONE, ZoneMapResult.ALL);
      case IN -> ofList(column, call.arguments().subList(1, call.arguments().size()), memory);
      case IN_KEY_SET -> ofKeys(column.index(), KeySet.of(call));
      default -> UNDECIDED;
    };
  }

  private static ZoneMap ofLogic(Call call, HeapAllocator memory) {
    List<ZoneMap> parts = call.arguments().stream().map(part -> of(part, memory)).toList();
    return window ->
        parts.stream()
            .map(part -> part.evaluateStatistics(window))
            .reduce(call.function() == ScalarFunction.AND ? ZoneMapResult::and : ZoneMapResult::or)
            .orElseThrow();
  }

  private static ZoneMap ofList(
      ColumnReference column, List<Expression> literals, HeapAllocator memory) {
    List<Object> values =
        literals.stream().flatMap(each -> ((Literal) each).value().stream()).toList();
    Vector list = Vector.of(column.type(), memory);
    list.reset(values.size());
    for (int i = 0; i < values.size(); i++) {
      LiteralVectors.set(list, i, values.get(i));
    }
    return byExtremes(
        column.index(),
        extremes -> {
          for (int i = 0; i < values.size(); i++) {
            if (extremes.compareValue(MIN, list, i) <= 0
                && extremes.compareValue(MAX, list, i) >= 0) {
              return ZoneMapResult.UNKNOWN;
            }
          }
          return ZoneMapResult.NONE;
        });
  }

  private static ZoneMap ofKeys(int column, KeySet keys) {
    return byExtremes(
        column,
        extremes ->
            extremes instanceof LongVector numbers
                    && !numbers.wide
                    && !keys.intersects(numbers.values[MIN], numbers.values[MAX])
                ? ZoneMapResult.NONE
                : ZoneMapResult.UNKNOWN);
  }

  private static ZoneMap byNulls(int column, ZoneMapResult ifAllNull, ZoneMapResult ifNoneNull) {
    return window -> {
      ColumnStatistics statistics = window.statistics(column);
      if (statistics.allNull()) {
        return ifAllNull;
      }
      return statistics.nullCount() == 0 ? ifNoneNull : ZoneMapResult.UNKNOWN;
    };
  }

  /** Creates a min/max test for a condition that rejects NULL. */
  private static ZoneMap byExtremes(int column, Function<Vector, ZoneMapResult> test) {
    ZoneMap notNull = byNulls(column, ZoneMapResult.NONE, ZoneMapResult.ALL);
    return window -> {
      ColumnStatistics statistics = window.statistics(column);
      return notNull
          .evaluateStatistics(window)
          .and(
              statistics.hasExtremes() ? test.apply(statistics.extremes()) : ZoneMapResult.UNKNOWN);
    };
  }
}
