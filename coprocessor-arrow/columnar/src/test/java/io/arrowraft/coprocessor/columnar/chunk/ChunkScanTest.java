package io.arrowraft.coprocessor.columnar.chunk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.coprocessor.engine.CoprocessorExecutor;
import io.arrowraft.coprocessor.engine.ExecutionLimits;
import io.arrowraft.coprocessor.engine.ExecutionOutcome;
import io.arrowraft.coprocessor.engine.LimitedMemoryAccount;
import io.arrowraft.coprocessor.engine.TestRows;
import io.arrowraft.coprocessor.engine.source.ColumnReader;
import io.arrowraft.coprocessor.engine.source.ColumnStatistics;
import io.arrowraft.coprocessor.engine.source.ColumnWindow;
import io.arrowraft.coprocessor.engine.source.RowSource;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.AggregateCall;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.Expression.Literal;
import io.arrowraft.coprocessor.plan.KeySet;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.plan.ScalarFunction;
import io.arrowraft.coprocessor.plan.SortKey;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import net.jqwik.api.Example;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;

/** Tests which chunks, columns and rows a scan skips, and when it must not skip them. */
class ChunkScanTest {
  private static final int CHUNK_ROWS = 3000;
  private static final Expression ID = Expression.column(0, DataType.BIGINT);
  private static final Expression FLAG = Expression.column(1, DataType.STRING);
  private static final Expression MODE = Expression.column(2, DataType.STRING);

  private final TestRows table =
      new TestRows(
          TableSchema.builder(7, TableName.parse("test.items"))
              .required("id", DataType.BIGINT)
              .column("flag", DataType.STRING)
              .column("mode", DataType.STRING)
              .primaryKey("id")
              .build());
  private final int[] valuesRead = new int[3];

  ChunkScanTest() {
    Random random = new Random(1);
    for (long id = 0; id < 3 * CHUNK_ROWS; id++) {
      table.add(
          id, id % 7 == 0 ? null : "x".repeat(random.nextInt(3)), "by road " + random.nextInt(5));
    }
  }

  private record Counting(ColumnReader reader, Consumer<Integer> counter) implements ColumnReader {
    @Override
    public ColumnStatistics statistics() {
      return reader.statistics();
    }

    @Override
    public void read(int[] rows, int count, Vector target) {
      counter.accept(count);
      reader.read(rows, count, target);
    }
  }

  private List<RowSource> chunks(long... hiddenInEach) {
    List<RowSource> parts = new ArrayList<>();
    for (int first = 0; first < table.keys.size(); first += CHUNK_ROWS) {
      List<PackedColumn> columns = TestChunks.pack(table, table.scan(), first, first + CHUNK_ROWS);
      List<ColumnReader> readers =
          IntStream.range(0, columns.size())
              .<ColumnReader>mapToObj(
                  c -> new Counting(columns.get(c).reader(), count -> valuesRead[c] += count))
              .toList();
      parts.add(TestChunks.window(new ColumnWindow(readers, 0, CHUNK_ROWS, hiddenInEach)));
    }
    return parts;
  }

  private PlanRequest request(PlanStep step) {
    return PlanRequest.of(table.scan().then(step)).withAnsi(true);
  }

  private List<List<Object>> where(Expression... conditions) {
    return TestChunks.run(request(new PlanStep.Selection(List.of(conditions))), chunks());
  }

  private static Expression is(Expression value, long number) {
    return Expression.predicate(ScalarFunction.EQUAL, value, Literal.of(number));
  }

  @Example
  void readsOnlyMatchingChunksAndRows() {
    assertThat(where(is(ID, 4000))).hasSize(1);
    assertThat(valuesRead).containsExactly(CHUNK_ROWS, 1, 1);
  }

  @Example
  void skipsChunksUsingJoinKeySet() {
    assertThat(where(KeySet.of(3000, 5999).test(ID))).hasSize(2);
    assertThat(valuesRead).containsExactly(CHUNK_ROWS, 2, 2);
  }

  @Example
  void doesNotSkipChunkWhenEarlierConditionCanFail() {
    Expression fails = is(Expression.call(ScalarFunction.REMAINDER, DataType.BIGINT, ID, ID), 0);
    assertThat(where(is(ID, -1), fails)).isEmpty();
    assertThat(valuesRead).containsOnly(0);
    assertThatThrownBy(() -> where(fails, is(ID, -1))).isInstanceOf(EvaluationException.class);
  }

  @Example
  void raisesErrorOfDictionaryEntryOnlyIfRowWithThatEntryPassesEarlierConditions() {
    Expression length = Expression.call("char_length", DataType.INTEGER, FLAG);
    Expression failsIfEmpty =
        is(Expression.call(ScalarFunction.REMAINDER, DataType.INTEGER, length, length), 0);
    Expression notEmpty = Expression.predicate(ScalarFunction.NOT_EQUAL, FLAG, Literal.of(""));
    assertThat(where(notEmpty, failsIfEmpty)).isNotEmpty().isEqualTo(where(notEmpty));
    assertThatThrownBy(() -> where(failsIfEmpty)).isInstanceOf(EvaluationException.class);
  }

  @Example
  void aggregatesFromChunkStatisticsUnlessMinOrMaxRowIsExcluded() {
    PlanRequest request =
        request(
            new PlanStep.PartialAggregation(
                List.of(),
                List.of(AggregateCall.countAll(), AggregateCall.min(ID), AggregateCall.max(ID))));
    assertThat(TestChunks.run(request, chunks(0b110))).containsExactly(List.of(8994L, 0L, 8999L));
    assertThat(valuesRead).containsOnly(0);
    assertThat(TestChunks.run(request, chunks(0b011))).containsExactly(List.of(8994L, 2L, 8999L));
  }

  @Example
  void topNReadsOtherColumnsOnlyForCandidateRows() {
    PlanRequest request = request(new PlanStep.TopN(List.of(new SortKey(ID, false, true)), 40));
    assertThat(TestChunks.run(request, chunks()))
        .isEqualTo(table.run(PlanRequest.of(table.scan())).subList(0, 40));
    assertThat(valuesRead[0]).isEqualTo(CHUNK_ROWS);
    assertThat(valuesRead[1]).isLessThanOrEqualTo(80);
  }

  @Example
  void groupsCorrectlyAcrossChunksWithDifferentDictionaries() {
    PlanRequest request =
        request(
            new PlanStep.PartialAggregation(
                List.of(FLAG, MODE), List.of(AggregateCall.sum(ID), AggregateCall.max(MODE))));
    assertThat(TestChunks.run(request, chunks())).hasSize(20).isEqualTo(table.run(request));
  }

  @Example
  void reportsPartialResultOnlyAtChunkBoundaries() {
    PlanRequest request =
        request(new PlanStep.PartialAggregation(List.of(ID), List.of(AggregateCall.countAll())));
    LimitedMemoryAccount memory = new LimitedMemoryAccount(0);
    List<Long> rowsAtPartialResults = new ArrayList<>();
    try (BufferAllocator allocator = new RootAllocator();
        CoprocessorExecutor executor =
            CoprocessorExecutor.open(
                request,
                TestChunks.concatenated(chunks()),
                allocator,
                ExecutionLimits.DEFAULT,
                memory)) {
      while (!(executor.outcome() instanceof ExecutionOutcome.Finished)) {
        if (executor.next().isEmpty()) {
          rowsAtPartialResults.add(executor.summary().rowsReturned());
        }
      }
    }
    assertThat(rowsAtPartialResults).containsExactly(3000L, 6000L, 9000L);
    assertThat(memory.bytes()).isZero();
  }
}
