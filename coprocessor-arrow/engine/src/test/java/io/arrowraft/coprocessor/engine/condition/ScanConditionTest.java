package io.arrowraft.coprocessor.engine.condition;

import static io.arrowraft.coprocessor.plan.Expression.predicate;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import io.arrowraft.coprocessor.engine.expression.ExpressionCompiler;
import io.arrowraft.coprocessor.engine.memory.MemoryBudget;
import io.arrowraft.coprocessor.engine.source.ColumnReader;
import io.arrowraft.coprocessor.engine.source.ColumnStatistics;
import io.arrowraft.coprocessor.engine.source.ColumnWindow;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.Expression.Literal;
import io.arrowraft.coprocessor.plan.KeySet;
import io.arrowraft.coprocessor.plan.ScalarFunction;
import io.arrowraft.table.DataType;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Compares conditions and their zone maps with Java's comparisons, at the bounds of a long. */
class ScanConditionTest {
  private static final Expression X = Expression.column(0, DataType.BIGINT);
  private static final List<Long> VALUES = List.of(Long.MIN_VALUE, -1L, 0L, 1L, Long.MAX_VALUE);
  private static final Map<ScalarFunction, IntPredicate> SIGNS =
      Map.of(
          ScalarFunction.EQUAL, sign -> sign == 0,
          ScalarFunction.NOT_EQUAL, sign -> sign != 0,
          ScalarFunction.LESS, sign -> sign < 0,
          ScalarFunction.LESS_OR_EQUAL, sign -> sign <= 0,
          ScalarFunction.GREATER, sign -> sign > 0,
          ScalarFunction.GREATER_OR_EQUAL, sign -> sign >= 0);

  private final ExpressionCompiler compiler =
      new ExpressionCompiler(true, MemoryBudget.standalone(1 << 30), new WorkMeter(() -> false));

  private record Case(Expression condition, Predicate<Long> holds) {}

  @Test
  void zoneMapOfAComparisonDecidesWheneverTheExtremesAllow() {
    for (Case each : comparisons()) {
      ScanCondition condition = compile(each.condition()).get(0);
      for (List<Long> chunk : chunks()) {
        long passing = chunk.stream().filter(each.holds()).count();
        ZoneMapResult expected =
            passing == 0
                ? ZoneMapResult.NONE
                : passing == chunk.size() ? ZoneMapResult.ALL : ZoneMapResult.UNKNOWN;
        assertThat(condition.evaluateStatistics(window(chunk)))
            .as("%s on %s", each.condition(), chunk)
            .isEqualTo(expected);
      }
    }
  }

  @Test
  void zoneMapOfOtherConditionsNeverContradictsTheRows() {
    List<Case> cases = new ArrayList<>();
    Case negative =
        new Case(predicate(ScalarFunction.LESS, X, Literal.of(0)), x -> x != null && x < 0);
    for (Case each : comparisons()) {
      cases.add(
          new Case(
              predicate(ScalarFunction.OR, each.condition(), negative.condition()),
              each.holds().or(negative.holds())));
      cases.add(
          new Case(
              predicate(ScalarFunction.AND, each.condition(), negative.condition()),
              each.holds().and(negative.holds())));
    }
    cases.add(new Case(predicate(ScalarFunction.IS_NULL, X), Objects::isNull));
    cases.add(new Case(predicate(ScalarFunction.IS_NOT_NULL, X), Objects::nonNull));
    Predicate<Long> listed = x -> x != null && Math.abs(x) == 1;
    cases.add(new Case(predicate(ScalarFunction.IN, X, Literal.of(-1), Literal.of(1)), listed));
    cases.add(new Case(KeySet.of(-1, 1).test(X), listed));
    for (Case each : cases) {
      ScanCondition condition = compile(each.condition()).get(0);
      List<ZoneMapResult> results = new ArrayList<>();
      for (List<Long> chunk : chunks()) {
        ZoneMapResult result = condition.evaluateStatistics(window(chunk));
        results.add(result);
        if (result != ZoneMapResult.UNKNOWN) {
          assertThat(chunk)
              .as("%s is %s", each.condition(), result)
              .allMatch(x -> each.holds().test(x) == (result == ZoneMapResult.ALL));
        }
      }
      assertThat(results).as("%s", each.condition()).contains(ZoneMapResult.NONE);
    }
  }

  @Test
  void twoComparisonsKeepTheRowsThatSatisfyBoth() {
    // More than one word of the bit mask.
    List<Long> rows = new ArrayList<>();
    for (int i = 0; i < 70; i++) {
      rows.add(i % 7 == 6 ? null : VALUES.get(i % VALUES.size()));
    }
    RowBatch batch = new RowBatch(1);
    batch.columns[0] = vector(rows);
    batch.count = rows.size();
    for (Case first : comparisons()) {
      for (Case second : comparisons()) {
        List<Integer> kept = new ArrayList<>(IntStream.range(0, rows.size()).boxed().toList());
        for (ScanCondition condition : compile(first.condition(), second.condition())) {
          int[] positions = new int[RowBatch.ROWS_MAX];
          int count = condition.passing(batch, positions);
          kept.retainAll(Arrays.stream(positions, 0, count).boxed().toList());
        }
        assertThat(kept)
            .as("%s and %s", first.condition(), second.condition())
            .isEqualTo(
                IntStream.range(0, rows.size())
                    .filter(row -> first.holds().and(second.holds()).test(rows.get(row)))
                    .boxed()
                    .toList());
      }
    }
  }

  @Test
  void fusesAdjacentBoundsOfOneColumn() {
    Expression positive = predicate(ScalarFunction.GREATER, X, Literal.of(0));
    Expression other = Expression.column(1, DataType.BIGINT);
    assertThat(compile(positive, predicate(ScalarFunction.LESS, X, Literal.of(9)))).hasSize(1);
    assertThat(compile(positive, predicate(ScalarFunction.LESS, other, Literal.of(9)))).hasSize(2);
  }

  @Test
  void convertsAConstantToTheScaleOfItsColumnOnlyIfThatIsExact() {
    Expression price = Expression.column(0, DataType.decimal(10, 2));
    Map.of("1.5", 150L, "1.50", 150L, "1.510", 151L)
        .forEach(
            (text, unscaled) ->
                assertThat(LongRange.of(equalTo(price, text), compiler.memory()))
                    .contains(new LongRange(unscaled, unscaled)));
    assertThat(LongRange.of(equalTo(price, "1.505"), compiler.memory())).isEmpty();
  }

  private static Expression equalTo(Expression column, String number) {
    BigDecimal value = new BigDecimal(number);
    return predicate(ScalarFunction.EQUAL, column, Literal.of(value, 10, value.scale()));
  }

  private List<ScanCondition> compile(Expression... conditions) {
    return ScanCondition.of(List.of(conditions), compiler);
  }

  private static List<Case> comparisons() {
    List<Case> cases = new ArrayList<>();
    SIGNS.forEach(
        (function, sign) -> {
          for (long bound : VALUES) {
            cases.add(
                new Case(
                    predicate(function, X, Literal.of(bound)),
                    x -> x != null && sign.test(Long.compare(x, bound))));
            cases.add(
                new Case(
                    predicate(function, Literal.of(bound), X),
                    x -> x != null && sign.test(Long.compare(bound, x))));
          }
        });
    return cases;
  }

  /** Returns every run of consecutive values, with and without a NULL, and a chunk of one NULL. */
  private static List<List<Long>> chunks() {
    List<List<Long>> chunks = new ArrayList<>(List.of(Collections.singletonList(null)));
    for (int from = 0; from < VALUES.size(); from++) {
      for (int to = from + 1; to <= VALUES.size(); to++) {
        List<Long> withNull = new ArrayList<>(VALUES.subList(from, to));
        withNull.add(null);
        chunks.add(VALUES.subList(from, to));
        chunks.add(withNull);
      }
    }
    return chunks;
  }

  private ColumnWindow window(List<Long> chunk) {
    List<Long> present = chunk.stream().filter(Objects::nonNull).toList();
    int last = present.size() - 1;
    Vector extremes = vector(last < 0 ? List.of() : List.of(present.get(0), present.get(last)));
    ColumnStatistics statistics =
        new ColumnStatistics(
            chunk.size(), chunk.size() - present.size(), extremes, Math.min(0, last), last);
    ColumnReader reader =
        new ColumnReader() {
          @Override
          public ColumnStatistics statistics() {
            return statistics;
          }

          @Override
          public void read(int[] rows, int count, Vector target) {
            throw new AssertionError("A zone map must not read rows.");
          }
        };
    return new ColumnWindow(List.of(reader), 0, chunk.size(), null);
  }

  private Vector vector(List<Long> values) {
    LongVector vector = new LongVector(DataType.BIGINT, compiler.memory());
    vector.reset(values.size());
    for (int row = 0; row < values.size(); row++) {
      if (values.get(row) == null) {
        vector.markNull(row);
      } else {
        vector.set(row, values.get(row));
      }
    }
    return vector;
  }
}
