package io.arrowraft.coprocessor.engine;

import static io.arrowraft.coprocessor.plan.Expression.column;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.coprocessor.engine.memory.MemoryAccount;
import io.arrowraft.coprocessor.plan.AggregateCall;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.GroupFilter;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanCodec;
import io.arrowraft.coprocessor.plan.PlanException;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.plan.ScalarFunction;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests which groups an aggregation with a {@link GroupFilter} returns. */
class GroupFilterTest {
  private static final Expression SUM = column(1, DataType.BIGINT);

  private final TestRows table =
      new TestRows(
          TableSchema.builder(7, TableName.parse("shop.lines"))
              .required("id", DataType.BIGINT)
              .required("line", DataType.BIGINT)
              .column("amount", DataType.BIGINT)
              .primaryKey("id", "line")
              .build());

  private static Expression above(Expression value, long limit) {
    return Expression.predicate(
        ScalarFunction.GREATER, value, Expression.Literal.of(DataType.BIGINT, limit));
  }

  private Plan sums(Expression having) {
    return table
        .scan()
        .then(
            new PlanStep.PartialAggregation(
                List.of(column(0, DataType.BIGINT)),
                List.of(AggregateCall.sum(column(2, DataType.BIGINT))),
                Optional.of(new GroupFilter(List.of(0), having))));
  }

  private List<List<Object>> run(PlanRequest request) {
    return TestRows.run(
        PlanCodec.decode(PlanCodec.encode(request)),
        table.source(1_000),
        ExecutionLimits.DEFAULT,
        MemoryAccount.UNSHARED);
  }

  @Test
  void returnsBoundaryGroupsAndOverflowingSumsWhateverTheCondition() {
    table.add(1L, 1L, 1L);
    table.add(2L, 1L, 1L);
    table.add(3L, 1L, null);
    table.add(4L, 1L, 11L);
    table.add(5L, 1L, -Long.MAX_VALUE);
    table.add(5L, 2L, -3L);
    table.add(6L, 1L, null);

    assertThat(run(PlanRequest.of(sums(above(SUM, 10)))))
        .containsExactly(
            List.of(1L, 1L),
            List.of(4L, 11L),
            List.of(5L, -Long.MAX_VALUE),
            List.of(5L, -3L),
            Arrays.asList(6L, null));
  }

  @Test
  void returnsGroupForWhichTheConditionFails() {
    for (long id = 1; id <= 4; id++) {
      table.add(id, 1L, id == 2 ? Long.MAX_VALUE : 1L);
    }
    Expression doubled =
        new Expression.Call(ScalarFunction.ADD, List.of(SUM, SUM), DataType.BIGINT);

    assertThat(run(PlanRequest.of(sums(above(doubled, 10))).withAnsi(true)))
        .extracting(group -> group.get(0))
        .containsExactly(1L, 2L, 4L);
  }

  @Test
  void returnsGroupForWhichTheConditionWarns() {
    for (long id = 1; id <= 4; id++) {
      table.add(id, 1L, id == 2 ? 0L : 1L);
    }
    Expression divisor =
        Expression.call("mysql.divisor", DataType.BIGINT, SUM, Expression.Literal.of("warn"));

    assertThat(run(PlanRequest.of(sums(above(divisor, 10)))))
        .extracting(group -> group.get(0))
        .containsExactly(1L, 2L, 4L);
  }

  @Test
  void keepsAllPartsOfGroupsThatSpanPartialResults() {
    Random random = new Random(1);
    Map<Long, Long> expected = new TreeMap<>();
    for (long id = 0; id < 70_000; id++) {
      for (long line = random.nextInt(3); line >= 0; line--) {
        long amount = random.nextInt(200) - 100L;
        table.add(id, -line, amount);
        expected.merge(id, amount, Long::sum);
      }
    }
    expected.values().removeIf(sum -> sum <= 90);

    for (long memory : new long[] {1, 1 << 30}) {
      List<List<Object>> parts =
          run(PlanRequest.of(sums(above(SUM, 90))).withMemoryLimitBytes(memory));
      Map<Long, Long> merged = new TreeMap<>();
      parts.forEach(part -> merged.merge((Long) part.get(0), (Long) part.get(1), Long::sum));
      merged.values().removeIf(sum -> sum <= 90);
      assertThat(merged).isEqualTo(expected);
      assertThat(parts).hasSizeBetween(expected.size() + 1, expected.size() + 300);
    }
  }

  @Test
  void rejectsGroupFilterBeforeAnotherStep() {
    Plan plan = sums(above(SUM, 0)).then(new PlanStep.Limit(1));

    assertThatThrownBy(() -> PlanCodec.encode(PlanRequest.of(plan)))
        .isInstanceOf(PlanException.class)
        .hasMessageContaining("last step");
  }
}
