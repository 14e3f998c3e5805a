package io.arrowraft.coprocessor.engine;

import static io.arrowraft.coprocessor.plan.Expression.column;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.coprocessor.engine.memory.MemoryAccount;
import io.arrowraft.coprocessor.plan.AggregateCall;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.plan.RankFunction;
import io.arrowraft.coprocessor.plan.SortKey;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/**
 * Tests that low memory splits a result into more partial results without changing the merged
 * result.
 */
class LowMemoryExecutionTest {
  private static final Expression ID = column(0, DataType.BIGINT);
  private static final Expression CODE = column(1, DataType.STRING);
  private static final Expression NOTE = column(2, DataType.STRING);
  private static final Expression AMOUNT = column(3, DataType.BIGINT);

  private final TestRows table =
      new TestRows(
          TableSchema.builder(7, TableName.parse("shop.orders"))
              .required("id", DataType.BIGINT)
              .column("code", DataType.STRING)
              .column("note", DataType.STRING)
              .column("amount", DataType.BIGINT)
              .primaryKey("id")
              .build());

  /**
   * Adds rows with strings of random length and cardinality, including an occasional one of about a
   * megabyte.
   */
  private void fill(Random random, int rows) {
    int codes = 1 + random.nextInt(random.nextBoolean() ? 10 : 20_000);
    int longest = 1 + random.nextInt(random.nextBoolean() ? 20 : 400);
    for (long id = 0; id < rows; id++) {
      String code = "code " + random.nextInt(codes);
      String note = random.nextInt(9) == 0 ? null : "n".repeat(random.nextInt(longest)) + id % 7;
      if (random.nextInt(2_000) == 0) {
        note = "a long story ".repeat(80_000);
      }
      table.add(id, code, note, random.nextInt(5) == 0 ? null : (long) random.nextInt(1_000));
    }
  }

  private List<List<Object>> run(Plan plan, MemoryAccount memory, long limit) {
    return TestRows.run(
        PlanRequest.of(plan).withMemoryLimitBytes(limit),
        table.source(1_000),
        ExecutionLimits.DEFAULT,
        memory);
  }

  @Property(tries = 12)
  void mergedGroupsAreIndependentOfAvailableMemory(@ForAll long seed) {
    Random random = new Random(seed);
    fill(random, 4_000);
    List<Expression> keys = new ArrayList<>();
    for (Expression key : List.of(CODE, NOTE, AMOUNT)) {
      if (random.nextBoolean()) {
        keys.add(key);
      }
    }
    Plan plan =
        table
            .scan()
            .then(
                new PlanStep.PartialAggregation(
                    keys,
                    List.of(
                        AggregateCall.countAll(),
                        AggregateCall.sum(AMOUNT),
                        AggregateCall.min(NOTE),
                        AggregateCall.max(ID))));
    LimitedMemoryAccount memory =
        new LimitedMemoryAccount(random.nextInt(1 << (10 + random.nextInt(14))));

    Map<String, String> unlimited = merged(run(plan, MemoryAccount.UNSHARED, 1 << 30), keys.size());
    Map<String, String> few = merged(run(plan, memory, 1 << 30), keys.size());
    Map<String, String> limited =
        merged(run(plan, MemoryAccount.UNSHARED, 1 + random.nextInt(100_000)), keys.size());

    assertThat(few).isEqualTo(unlimited);
    assertThat(limited).isEqualTo(unlimited);
    assertThat(memory.bytes()).isZero();
    table.keys.clear();
    table.values.clear();
  }

  /** Merges the partial results of each group, as Spark does. */
  private static Map<String, String> merged(List<List<Object>> parts, int keys) {
    Map<String, List<Object>> groups = new TreeMap<>();
    for (List<Object> part : parts) {
      groups.merge(
          part.subList(0, keys).toString(),
          new ArrayList<>(part.subList(keys, part.size())),
          (a, b) -> {
            a.set(0, (Long) a.get(0) + (Long) b.get(0));
            a.set(1, a.get(1) == null ? b.get(1) : plus(a.get(1), b.get(1)));
            a.set(2, min(a.get(2), b.get(2)));
            a.set(3, Math.max((Long) a.get(3), (Long) b.get(3)));
            return a;
          });
    }
    Map<String, String> text = new TreeMap<>();
    groups.forEach((key, values) -> text.put(key, values.toString()));
    return text;
  }

  private static Object plus(Object a, Object b) {
    return b == null ? a : (Object) ((Long) a + (Long) b);
  }

  private static Object min(Object a, Object b) {
    return a == null || (b != null && ((String) b).compareTo((String) a) < 0) ? b : a;
  }

  @Property(tries = 12)
  void partialResultsContainTopRowsAtAnyMemoryLimit(@ForAll long seed) {
    Random random = new Random(seed);
    fill(random, 4_000);
    boolean descending = random.nextBoolean();
    int wanted = 1 + random.nextInt(random.nextBoolean() ? 20 : 5_000);
    Plan plan =
        table
            .scan()
            .then(
                new PlanStep.TopN(
                    List.of(new SortKey(AMOUNT, descending, true), new SortKey(ID, false, true)),
                    wanted));
    LimitedMemoryAccount memory =
        new LimitedMemoryAccount(random.nextInt(1 << (10 + random.nextInt(14))));

    List<List<Object>> unlimited = run(plan, MemoryAccount.UNSHARED, 1 << 30);

    assertThat(unlimited).hasSize(Math.min(wanted, 4_000));
    assertThat(first(run(plan, memory, 1 << 30), wanted, descending)).isEqualTo(unlimited);
    assertThat(first(run(plan, MemoryAccount.UNSHARED, 10_000), wanted, descending))
        .isEqualTo(unlimited);
    assertThat(memory.bytes()).isZero();
    table.keys.clear();
    table.values.clear();
  }

  private static List<List<Object>> first(List<List<Object>> rows, int wanted, boolean descending) {
    Comparator<Long> amounts = descending ? Comparator.reverseOrder() : Comparator.naturalOrder();
    return rows.stream()
        .sorted(
            Comparator.comparing(
                    (List<Object> row) -> (Long) row.get(3), Comparator.nullsFirst(amounts))
                .thenComparing(row -> (Long) row.get(0)))
        .limit(wanted)
        .toList();
  }

  /**
   * The 200,000 groups need about 20 MB. With 2 MB available, peak usage must stay within 2 MB plus
   * the memory for one batch.
   */
  @Test
  void aggregationStaysWithinAvailableMemory() {
    for (long id = 0; id < 200_000; id++) {
      table.add(id, "the code of order number " + id, null, 1L);
    }
    Plan plan =
        table
            .scan()
            .then(
                new PlanStep.PartialAggregation(List.of(CODE), List.of(AggregateCall.countAll())));
    LimitedMemoryAccount memory = new LimitedMemoryAccount(2 << 20);

    assertThat(run(plan, memory, 1 << 30)).hasSize(200_000);
    assertThat(memory.rejections()).isPositive();
    assertThat(memory.peakBytes()).isBetween(1L << 20, 4L << 20);
  }

  @Test
  void rankLimitStaysWithinAvailableMemoryIfAllRowsAreTied() {
    for (long id = 0; id < 100_000; id++) {
      table.add(id, "the code of order number " + id % 5, null, 1L);
    }
    PlanStep step =
        new PlanStep.PartitionTopN(
            RankFunction.RANK, List.of(CODE), List.of(SortKey.ascending(AMOUNT)), 1);
    LimitedMemoryAccount memory = new LimitedMemoryAccount(2 << 20);

    assertThat(run(table.scan().then(step), memory, 1 << 30)).hasSize(100_000);
    assertThat(memory.peakBytes()).isLessThan(4L << 20);
  }

  @Test
  void returnsFiveGroupsWithoutPartialResultsWhenNoSpareMemoryIsAvailable() {
    for (long id = 0; id < 50_000; id++) {
      table.add(id, "one of these long codes: " + id % 5, null, 1L);
    }
    Plan plan =
        table
            .scan()
            .then(
                new PlanStep.PartialAggregation(List.of(CODE), List.of(AggregateCall.countAll())));

    assertThat(run(plan, new LimitedMemoryAccount(0), 1 << 30)).hasSize(5);
  }

  /** A key string is stored once, but is returned with each of the 20,000 groups. */
  @Test
  void emitsPartialResultsWhenOutputIsLargerThanGroupState() {
    String text = "t".repeat(1_000);
    for (long id = 0; id < 20_000; id++) {
      table.add(id, text, null, id);
    }
    Plan plan =
        table
            .scan()
            .then(
                new PlanStep.PartialAggregation(
                    List.of(CODE, AMOUNT), List.of(AggregateCall.countAll())));
    int[] parts = {0};
    try (org.apache.arrow.memory.BufferAllocator allocator =
            new org.apache.arrow.memory.RootAllocator();
        CoprocessorExecutor executor =
            CoprocessorExecutor.open(
                PlanRequest.of(plan).withMemoryLimitBytes(5 << 20),
                table.source(1_000),
                allocator)) {
      while (!(executor.outcome() instanceof ExecutionOutcome.Finished)) {
        long bytes = 0;
        for (var batch = executor.next(); batch.isPresent(); batch = executor.next()) {
          assertThat(batch.get().message().remaining()).isLessThan(2 << 20);
          bytes += batch.get().message().remaining();
        }
        assertThat(bytes).isLessThan(8 << 20);
        parts[0]++;
      }
    }
    assertThat(parts[0]).isGreaterThan(3);
  }
}
