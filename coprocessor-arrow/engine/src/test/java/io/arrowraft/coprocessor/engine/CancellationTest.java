package io.arrowraft.coprocessor.engine;

import static io.arrowraft.coprocessor.plan.Expression.call;
import static io.arrowraft.coprocessor.plan.Expression.column;
import static io.arrowraft.coprocessor.plan.Expression.predicate;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import io.arrowraft.coprocessor.engine.source.EncodedRowBatch;
import io.arrowraft.coprocessor.engine.source.FillResult;
import io.arrowraft.coprocessor.engine.source.RowSource;
import io.arrowraft.coprocessor.plan.AggregateCall;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.Expression.Call;
import io.arrowraft.coprocessor.plan.Expression.Literal;
import io.arrowraft.coprocessor.plan.KeySet;
import io.arrowraft.coprocessor.plan.LibraryCallee;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.plan.ScalarFunction;
import io.arrowraft.coprocessor.plan.SortKey;
import io.arrowraft.keys.Bytes;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that kernels check for cancellation in proportion to their work. The tests count checks and
 * do not measure time.
 */
class CancellationTest {
  private static final Expression NOTE = column(0, DataType.STRING);

  /**
   * Minimum work, in {@code WorkMeter} steps, that every test plan does within its single batch.
   */
  private static final int STEPS = 4_000_000;

  private static final String LONG = "a".repeat(200_000);

  /** A source that returns one batch and reports a cancellation at the n-th check. */
  private static final class CountingSource implements RowSource {
    private final RowSource rows;
    private final int cancelledAt;
    private int checks;
    private boolean filled;

    CountingSource(TestRows table, int cancelledAt) {
      this.rows = table.source(1024);
      this.cancelledAt = cancelledAt;
    }

    @Override
    public FillResult fill(EncodedRowBatch batch, int maxRows) {
      filled = true;
      return rows.fill(batch, maxRows);
    }

    @Override
    public boolean isCancelled() {
      return filled && ++checks >= cancelledAt;
    }
  }

  private static Arguments of(String name, int rows, String value, Expression expression) {
    return Arguments.of(
        name,
        rows,
        value,
        new PlanStep.PartialAggregation(List.of(), List.of(AggregateCall.count(expression))));
  }

  private static Expression repeated(Expression condition) {
    return new Call(
        ScalarFunction.AND,
        IntStream.range(0, 30)
            .<Expression>mapToObj(
                i ->
                    predicate(
                        ScalarFunction.OR,
                        condition,
                        predicate(ScalarFunction.IS_NULL, Literal.of(i))))
            .toList(),
        DataType.BOOLEAN);
  }

  private static Arguments often(String name, Expression condition) {
    return Arguments.of(name, 1, LONG, new PlanStep.Selection(List.of(repeated(condition))));
  }

  static Stream<Arguments> expensivePlans() {
    String text = "a".repeat(6_000);
    String pattern = "a".repeat(2_000) + "b";
    Literal others = Literal.of("b".repeat(1_000) + "a");
    // A case mapping table in which sigma is case-ignorable, so that the search for a following
    // letter never ends early.
    Literal sigmas =
        Literal.of(DataType.BINARY, Bytes.wrap("ab\0ΣΤ\0Σσ".getBytes(StandardCharsets.UTF_8)));
    List<Expression> notes = Collections.nCopies(30, NOTE);
    return Stream.of(
        of(
            "LIKE",
            1,
            text,
            predicate(new LibraryCallee("like"), NOTE, Literal.of("%" + pattern + "%"))),
        of(
            "LIKE with _",
            1,
            text,
            predicate(new LibraryCallee("like"), NOTE, Literal.of("%" + "_".repeat(2_000) + "b"))),
        of(
            "CONTAINS",
            1,
            text,
            predicate(ScalarFunction.CONTAINS, NOTE, Literal.of(pattern + "a"))),
        of("LTRIM", 1, text, call("ltrim", DataType.STRING, NOTE, others)),
        of("RTRIM", 1, text, call("rtrim", DataType.STRING, NOTE, others)),
        of("TRANSLATE", 1, text, call("spark.translate", DataType.STRING, NOTE, others, others)),
        of("LOWER", 1, "a" + "Σ".repeat(3_000), call("spark.lower", DataType.STRING, NOTE, sigmas)),
        of(
            "GREATEST",
            1,
            LONG,
            new Call(new LibraryCallee("spark.greatest"), notes, DataType.STRING)),
        of("SAMPLE", 1, LONG, new Call(ScalarFunction.SAMPLE, notes, DataType.DOUBLE)),
        often("=", predicate(ScalarFunction.EQUAL, NOTE, NOTE)),
        often("<", predicate(ScalarFunction.LESS, NOTE, NOTE)),
        often("IN", predicate(ScalarFunction.IN, NOTE, Literal.of(LONG))),
        often("IN_KEY_SET", KeySet.of(1).test(NOTE)),
        often("STARTS_WITH", predicate(ScalarFunction.STARTS_WITH, NOTE, NOTE)),
        often(
            "CHAR_LENGTH",
            predicate(ScalarFunction.IS_NULL, call("char_length", DataType.INTEGER, NOTE))),
        Arguments.of("GROUP BY", 1, LONG, new PlanStep.PartialAggregation(notes, List.of())),
        Arguments.of(
            "MAX",
            1,
            LONG,
            new PlanStep.PartialAggregation(
                List.of(), Collections.nCopies(30, AggregateCall.max(NOTE)))),
        Arguments.of(
            "top-n",
            2,
            LONG,
            new PlanStep.TopN(Collections.nCopies(30, new SortKey(NOTE, false, true)), 5)));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("expensivePlans")
  void stopsInsideAKernelAtTheFirstCheckAfterCancellation(
      String name, int rows, String value, PlanStep step) {
    TestRows table =
        new TestRows(
            TableSchema.builder(7, TableName.parse("shop.notes"))
                .column("note", DataType.STRING)
                .build());
    for (int row = 0; row < rows; row++) {
      table.add(value);
    }
    // A check can be delayed by one value, so the longest value determines the guaranteed number of
    // checks.
    int checks = STEPS / Math.max(LONG.length(), WorkMeter.STEPS_PER_CHECK);
    CountingSource source = new CountingSource(table, checks);
    LimitedMemoryAccount memory = new LimitedMemoryAccount(Long.MAX_VALUE);

    try (BufferAllocator allocator = new RootAllocator();
        CoprocessorExecutor executor =
            CoprocessorExecutor.open(
                PlanRequest.of(table.scan().then(step)),
                source,
                allocator,
                ExecutionLimits.DEFAULT,
                memory)) {
      assertThat(executor.next()).as(name).isEmpty();
      assertThat(executor.outcome()).isEqualTo(new ExecutionOutcome.Cancelled());
    }
    assertThat(source.checks).isEqualTo(checks);
    assertThat(memory.bytes()).isZero();
  }
}
