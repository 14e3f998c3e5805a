package io.arrowraft.coprocessor.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.coprocessor.engine.cancellation.ExecutionCancelled;
import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import io.arrowraft.coprocessor.engine.memory.MemoryBudget;
import io.arrowraft.coprocessor.engine.parallel.ParallelTasks;
import io.arrowraft.coprocessor.engine.sort.SortedRows;
import io.arrowraft.coprocessor.engine.vector.BufferedRows;
import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.DoubleVector;
import io.arrowraft.coprocessor.engine.vector.LiteralVectors;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.engine.window.AnalyticCall;
import io.arrowraft.coprocessor.engine.window.AnalyticFrame;
import io.arrowraft.coprocessor.engine.window.WindowDefinition;
import io.arrowraft.coprocessor.engine.window.WindowReader;
import io.arrowraft.coprocessor.plan.AggregateCall;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.Expression.ColumnReference;
import io.arrowraft.coprocessor.plan.PlanCodec;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.plan.RankFunction;
import io.arrowraft.coprocessor.plan.SortKey;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.table.DataType;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/** Compares generated sorts, windows and rank limits with the {@link WindowOracle}. */
class SortAndWindowTest {
  private static final List<DataType> TYPES = RandomPlans.TYPES;
  private static final ColumnReference ID = column(0);
  private static final ColumnReference STRING = column(TYPES.indexOf(DataType.STRING));
  private static final ColumnReference DOUBLE = column(TYPES.indexOf(DataType.DOUBLE));

  private final MemoryBudget memory = MemoryBudget.standalone(Long.MAX_VALUE / 2);
  private Random random;

  /** Divides even few rows, and runs the tasks backwards to show that they are independent. */
  private record SmallTasks(int threads) implements ParallelTasks {
    @Override
    public int countFor(int rows) {
      return Math.max(1, Math.min(threads, rows / 256));
    }

    @Override
    public void run(int count, Task task) {
      for (int index = count - 1; index >= 0; index--) {
        task.run(index, new WorkMeter(() -> false));
      }
    }
  }

  @Property(tries = 60)
  void sortIsStableWithAnyNumberOfThreads(@ForAll long seed) {
    List<List<Object>> rows = generate(seed, 3_000);
    List<SortKey> keys = some(4, this::anyKey);
    BufferedRows input = buffered(rows);
    long reservedBefore = memory.reservedBytes();

    SortedRows sorted = new SortedRows(keys, input, memory, new SmallTasks(1 + random.nextInt(7)));

    assertThat(IntStream.range(0, rows.size()).<Object>mapToObj(i -> (long) sorted.row(i)).toList())
        .isEqualTo(
            rows.stream().sorted(WindowOracle.comparator(keys)).map(row -> row.get(0)).toList());
    sorted.free();
    assertThat(memory.reservedBytes()).isEqualTo(reservedBefore);
  }

  @Test
  void sortsStringsWithLongCommonPrefixesAndCanBeCancelled() {
    BytesVector strings = new BytesVector(DataType.BINARY, memory);
    strings.reserve(3);
    for (int row = 0; row < 3; row++) {
      strings.set(row, new byte[1_000_000 - row]);
    }
    List<SortKey> keys = List.of(SortKey.ascending(Expression.column(0, DataType.BINARY)));
    Vector[] values = {strings};

    SortedRows sorted = new SortedRows(keys, values, 3, memory, new SmallTasks(1));

    assertThat(IntStream.range(0, 3).map(sorted::row)).containsExactly(2, 1, 0);
    ParallelTasks cancelled = ParallelTasks.serial(new WorkMeter(() -> true));
    assertThatThrownBy(() -> new SortedRows(keys, values, 3, memory, cancelled))
        .isInstanceOf(ExecutionCancelled.class);
  }

  @Property(tries = 100)
  void windowsMatchOracle(@ForAll long seed) {
    List<List<Object>> rows = generate(seed, seed % 4 == 0 ? 1_300 : 100);
    WindowDefinition window =
        new WindowDefinition(
            some(2, this::anyColumn), some(2, this::anyKey), some(5, this::anyCall));
    List<List<Object>> expected;
    try {
      expected = WindowOracle.evaluate(window, rows);
    } catch (ArithmeticException overflow) {
      assertThatThrownBy(() -> compute(window, rows)).isInstanceOf(EvaluationException.class);
      return;
    }
    assertThat(compute(window, rows)).as("%s", window).isEqualTo(expected);
  }

  @Property(tries = 30)
  void rankLimitKeepsExactlyTheTopRowsOrASupersetIfMemoryIsLow(@ForAll long seed) {
    List<List<Object>> rows = generate(seed, 6_000);
    TestRows table = new TestRows(RandomPlans.schema());
    rows.forEach(row -> table.add(RandomPlans.canonical(row)));
    var step =
        new PlanStep.PartitionTopN(
            anyOf(List.of(RankFunction.values())),
            some(2, this::anyColumn),
            some(2, this::anyKey),
            anyOf(List.of(1, 1, 3, 40)));
    PlanRequest request =
        PlanCodec.decode(PlanCodec.encode(PlanRequest.of(table.scan().then(step))));
    var ranks =
        new WindowDefinition(
            step.partitionBy(), step.orderBy(), List.of(new AnalyticCall.Rank(step.function())));
    List<Object> expected =
        sortedIds(
            compute(ranks, rows).stream()
                .filter(row -> (Long) row.get(TYPES.size()) <= step.rankMax())
                .toList());
    LimitedMemoryAccount scarce = new LimitedMemoryAccount(random.nextInt(2 << 20));

    List<Object> partial =
        sortedIds(TestRows.run(request, table.source(1_000), ExecutionLimits.DEFAULT, scarce));

    assertThat(sortedIds(table.run(request))).as("%s", step).isEqualTo(expected);
    assertThat(partial.stream().filter(Set.copyOf(expected)::contains).toList())
        .isEqualTo(expected);
    assertThat(scarce.bytes()).isZero();
  }

  private static List<Object> sortedIds(List<List<Object>> rows) {
    return rows.stream().map(row -> row.get(ID.index())).sorted().toList();
  }

  private List<List<Object>> generate(long seed, int rowsMax) {
    RandomPlans plans = new RandomPlans(seed);
    random = plans.random();
    return LongStream.range(0, random.nextInt(rowsMax)).mapToObj(plans::row).toList();
  }

  private <T> List<T> some(int max, Supplier<T> element) {
    return Stream.generate(element).limit(random.nextInt(max + 1)).toList();
  }

  private <T> T anyOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static ColumnReference column(int index) {
    return new ColumnReference(index, TYPES.get(index));
  }

  private ColumnReference anyColumn() {
    return random.nextInt(8) == 0 ? STRING : column(random.nextInt(TYPES.size()));
  }

  private SortKey anyKey() {
    return new SortKey(anyColumn(), random.nextBoolean(), random.nextBoolean());
  }

  private AnalyticFrame.Bound anyBound() {
    return random.nextBoolean()
        ? anyOf(List.of(AnalyticFrame.Edge.values()))
        : new AnalyticFrame.RowOffset(
            anyOf(List.of(Integer.MIN_VALUE, -9, -2, -1, 0, 1, 4, Integer.MAX_VALUE)));
  }

  private AnalyticCall anyCall() {
    AnalyticFrame frame = new AnalyticFrame(anyBound(), anyBound());
    ColumnReference number = column(random.nextInt(DOUBLE.index() + 1));
    return switch (random.nextInt(11)) {
      case 0 -> new AnalyticCall.Rank(anyOf(List.of(RankFunction.values())));
      case 1 -> new AnalyticCall.Ntile(anyOf(List.of(1, 3, 10, Integer.MAX_VALUE)));
      case 2 -> anyOf(List.of(AnalyticCall.RelativeRank.values()));
      case 3 -> new AnalyticCall.Count(anyColumn(), frame);
      case 4 -> new AnalyticCall.Average(DOUBLE, frame);
      case 5 -> new AnalyticCall.Extreme(anyColumn(), anyKey(), frame);
      case 6 -> new AnalyticCall.NthValue(anyColumn(), 1 + random.nextInt(3), frame);
      case 7 -> new AnalyticCall.LastValue(anyColumn(), frame);
      default -> new AnalyticCall.Sum(number, frame, AggregateCall.sum(number).type());
    };
  }

  private BufferedRows buffered(List<List<Object>> rows) {
    Vector[] columns = RowBatch.of(TYPES, memory).columns;
    for (int c = 0; c < columns.length; c++) {
      columns[c].reserve(rows.size());
      for (int row = 0; row < rows.size(); row++) {
        Object value = rows.get(row).get(c);
        if (value == null) {
          columns[c].markNull(row);
        } else {
          LiteralVectors.set(columns[c], row, value);
        }
      }
    }
    return new BufferedRows(columns, rows.size(), memory);
  }

  private List<List<Object>> compute(WindowDefinition window, List<List<Object>> rows) {
    WindowReader reader = new WindowReader(window, buffered(rows), memory, new SmallTasks(3));
    RowBatch batch = RowBatch.of(window.columns(TYPES), memory);
    List<List<Object>> result = new ArrayList<>();
    while (reader.read(batch)) {
      IntStream.range(0, batch.count)
          .mapToObj(row -> Stream.of(batch.columns).map(column -> valueAt(column, row)).toList())
          .forEach(result::add);
    }
    return result;
  }

  private static Object valueAt(Vector column, int row) {
    if (column.isNull(row)) {
      return null;
    } else if (column instanceof BytesVector text) {
      return new String(
          text.data.array(), text.starts[row], text.lengths[row], StandardCharsets.UTF_8);
    }
    return switch (column.type.kind()) {
      case DOUBLE -> ((DoubleVector) column).values[row];
      case FLOAT -> (float) ((DoubleVector) column).values[row];
      case BOOLEAN -> ((LongVector) column).values[row] != 0;
      case DECIMAL ->
          new BigDecimal(
              ((LongVector) column).bigAt(row), ((DataType.Decimal) column.type).scale());
      default -> ((LongVector) column).values[row];
    };
  }
}
