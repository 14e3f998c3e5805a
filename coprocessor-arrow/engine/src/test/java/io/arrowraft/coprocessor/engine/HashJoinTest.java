package io.arrowraft.coprocessor.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import io.arrowraft.coprocessor.engine.join.BuildRowsCodec;
import io.arrowraft.coprocessor.engine.join.JoinTable;
import io.arrowraft.coprocessor.engine.memory.MemoryBudget;
import io.arrowraft.coprocessor.engine.memory.MemoryLimitExceeded;
import io.arrowraft.coprocessor.engine.source.EncodedRowBatch;
import io.arrowraft.coprocessor.engine.source.FillResult;
import io.arrowraft.coprocessor.engine.source.RowSource;
import io.arrowraft.coprocessor.engine.vector.BufferedRows;
import io.arrowraft.coprocessor.engine.vector.LiteralVectors;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.plan.AggregateCall;
import io.arrowraft.coprocessor.plan.BuildSide;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.JoinType;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanCodec;
import io.arrowraft.coprocessor.plan.PlanException;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.plan.ScalarFunction;
import io.arrowraft.keys.Bytes;
import io.arrowraft.table.DataType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.Test;

/** Compares hash joins with nested loops, and checks the limits that hold for hostile joins. */
class HashJoinTest {
  private static final List<DataType> TYPES = RandomPlans.TYPES;
  private static final int WIDTH = TYPES.size();
  private static final Expression ID = Expression.column(0, DataType.BIGINT);

  private final MemoryBudget memory = MemoryBudget.standalone(1L << 30);
  private final WorkMeter meter = new WorkMeter(() -> false);

  private static List<List<Object>> rows(RandomPlans plans, int count, int step) {
    return IntStream.range(0, count).mapToObj(i -> plans.row((long) i * step)).toList();
  }

  private static TestRows table(List<List<Object>> rows) {
    TestRows table = new TestRows(RandomPlans.schema());
    rows.forEach(row -> table.add(RandomPlans.canonical(row)));
    return table;
  }

  private BuildSide side(List<List<Object>> rows, List<Integer> keys, boolean dictionaries) {
    RowBatch batch = RowBatch.of(TYPES, memory);
    BufferedRows buffered = new BufferedRows(TYPES, memory);
    batch.count = 1;
    for (List<Object> row : rows) {
      for (int c = 0; c < WIDTH; c++) {
        LiteralVectors.fill(
            batch.columns[c],
            new Expression.Literal(TYPES.get(c), Optional.ofNullable(row.get(c))),
            1);
      }
      buffered.append(batch);
    }
    if (dictionaries) {
      buffered.useDictionaries(meter);
    }
    return new BuildSide(
        new UUID(1, 2),
        TYPES,
        keys,
        BuildRowsCodec.encode(buffered, PlanCodec.PLAN_BYTES_MAX, memory));
  }

  private static PlanRequest request(Plan plan) {
    return PlanCodec.decode(PlanCodec.encode(PlanRequest.of(plan).withAnsi(false)));
  }

  @Property(tries = 150)
  void joinsMatchNestedLoops(@ForAll long seed, @ForAll JoinType type) {
    RandomPlans plans = new RandomPlans(seed);
    var random = plans.random();
    List<List<Object>> probe = rows(plans, random.nextInt(90), 3);
    List<List<Object>> build =
        rows(plans, random.nextInt(4) * random.nextInt(20), random.nextBoolean() ? 2 : 3_000);
    boolean notIn = type == JoinType.NULL_AWARE_ANTI;
    List<Integer> keys =
        IntStream.range(0, notIn ? 1 : random.nextInt(3))
            .mapToObj(k -> random.nextInt(WIDTH))
            .toList();
    int compared = random.nextInt(WIDTH);
    Optional<Expression> residual =
        notIn || random.nextBoolean()
            ? Optional.empty()
            : Optional.of(
                Expression.predicate(
                    ScalarFunction.LESS_OR_EQUAL,
                    Expression.column(compared, TYPES.get(compared)),
                    Expression.column(WIDTH + compared, TYPES.get(compared))));
    List<Integer> outputs =
        IntStream.range(0, type.returnsBuildColumns() ? 2 * WIDTH : WIDTH).boxed().toList();
    var join =
        new PlanStep.HashJoin(
            type, keys, side(build, keys, random.nextBoolean()), residual, outputs);
    TestRows table = table(probe);

    List<List<Object>> actual =
        table.run(request(table.scan().then(join)).withBatchRowsMax(1 + random.nextInt(2_000)));

    assertThat(sorted(actual)).isEqualTo(sorted(nestedLoops(join, probe, build)));
  }

  private static List<String> sorted(List<List<Object>> rows) {
    return rows.stream().map(Object::toString).sorted().toList();
  }

  private static List<List<Object>> nestedLoops(
      PlanStep.HashJoin join, List<List<Object>> probe, List<List<Object>> build) {
    List<List<Object>> result = new ArrayList<>();
    for (List<Object> row : probe) {
      List<List<Object>> pairs =
          build.stream()
              .map(other -> pair(row, other))
              .filter(pair -> matches(join, pair))
              .toList();
      if (join.type().returnsBuildColumns()) {
        result.addAll(pairs);
      }
      if (join.type() == JoinType.LEFT && pairs.isEmpty()) {
        result.add(pair(row, Collections.nCopies(WIDTH, null)));
      } else if (!join.type().returnsBuildColumns()
          && pairs.isEmpty() != (join.type() == JoinType.SEMI)) {
        result.add(row);
      }
    }
    return result;
  }

  private static List<Object> pair(List<Object> probe, List<Object> build) {
    return Stream.concat(probe.stream(), build.stream()).toList();
  }

  private static boolean matches(PlanStep.HashJoin join, List<Object> pair) {
    return join.probeKeys().stream()
            .allMatch(
                key ->
                    (pair.get(key) == null || pair.get(WIDTH + key) == null)
                        ? join.type() == JoinType.NULL_AWARE_ANTI
                        : Oracle.compare(pair.get(key), pair.get(WIDTH + key)) == 0)
        && join.residual().stream()
            .allMatch(
                condition -> Boolean.TRUE.equals(new Oracle(false).evaluate(condition, pair)));
  }

  @Test
  void groupsByStringsOfABuildSideWithManyDistinctValues() {
    int text = TYPES.indexOf(DataType.STRING);
    List<List<Object>> build = rows(new RandomPlans(1), 3_000, 1);
    build.forEach(
        row -> row.set(text, row.get(0).equals(0L) ? null : "name " + (Long) row.get(0) % 1_500));
    TestRows table = table(rows(new RandomPlans(2), 7, 500));
    var join =
        new PlanStep.HashJoin(
            JoinType.LEFT,
            List.of(0),
            side(build, List.of(0), true),
            Optional.empty(),
            List.of(WIDTH + text));
    var groups =
        new PlanStep.PartialAggregation(
            List.of(Expression.column(0, DataType.STRING)), List.of(AggregateCall.countAll()));

    assertThat(sorted(table.run(request(table.scan().then(join).then(groups)))))
        .containsExactly("[name 0, 1]", "[name 1000, 2]", "[name 500, 2]", "[null, 2]");
  }

  @Test
  void joinCanFollowAnotherAndOutputStringsOfItsBuildSide() {
    List<List<Object>> rows = rows(new RandomPlans(1), 3, 1);
    TestRows table = table(rows);
    List<Integer> buildColumns = IntStream.range(2, 2 + WIDTH).boxed().toList();
    var second =
        new PlanStep.HashJoin(
            JoinType.INNER,
            List.of(1),
            side(rows, List.of(0), true),
            Optional.empty(),
            buildColumns);

    assertThat(sorted(table.run(request(times(table.scan(), rows.subList(0, 1)).then(second)))))
        .containsOnly(rows.get(0).toString())
        .hasSize(3);
  }

  /** Appends a cross product that outputs only the id of the build row and of the first row. */
  private Plan times(Plan plan, List<List<Object>> build) {
    return plan.then(
        new PlanStep.HashJoin(
            JoinType.INNER,
            List.of(),
            side(build, List.of(), false),
            Optional.empty(),
            List.of(0, plan.columns().size())));
  }

  @Test
  void explodingJoinsEmitPartialGroupsWithinTheirBudget() {
    List<List<Object>> rows = rows(new RandomPlans(1), 300, 1);
    TestRows table = table(rows);
    Plan plan =
        times(times(table.scan(), rows.subList(0, 3)), rows)
            .then(
                new PlanStep.PartialAggregation(
                    List.of(ID, Expression.column(1, DataType.BIGINT)),
                    List.of(AggregateCall.countAll())));
    LimitedMemoryAccount account = new LimitedMemoryAccount(1 << 20);

    List<List<Object>> groups =
        TestRows.run(request(plan), table.source(700), ExecutionLimits.DEFAULT, account);

    assertThat(groups.stream().mapToLong(group -> (Long) group.get(2)).sum())
        .isEqualTo(300 * 3 * 300);
    assertThat(account.rejections()).isPositive();
    assertThat(account.peakBytes()).isLessThan(2 << 20);
    assertThat(account.bytes()).isZero();
  }

  @Test
  void endlessJoinYieldsAndCanBeCancelled() {
    List<List<Object>> rows = rows(new RandomPlans(1), 1_000, 1);
    TestRows table = table(rows);
    Plan plan =
        Stream.iterate(table.scan(), each -> times(each, rows))
            .skip(5)
            .findFirst()
            .orElseThrow()
            .then(new PlanStep.PartialAggregation(List.of(), List.of(AggregateCall.countAll())));
    AtomicBoolean cancelled = new AtomicBoolean();
    RowSource stored = table.source(700);
    RowSource source =
        new RowSource() {
          @Override
          public FillResult fill(EncodedRowBatch batch, int maxRows) {
            return stored.fill(batch, maxRows);
          }

          @Override
          public boolean isCancelled() {
            return cancelled.get();
          }
        };
    try (BufferAllocator allocator = new RootAllocator();
        CoprocessorExecutor executor = CoprocessorExecutor.open(request(plan), source, allocator)) {
      assertThat(executor.next(10)).isEmpty();
      assertThat(executor.outcome()).isInstanceOf(ExecutionOutcome.Running.class);
      cancelled.set(true);
      assertThat(executor.next()).isEmpty();
      assertThat(executor.outcome()).isInstanceOf(ExecutionOutcome.Cancelled.class);
    }
  }

  @Property(tries = 300)
  void corruptBuildRowsAreRejectedOrIndexed(@ForAll long seed) {
    RandomPlans plans = new RandomPlans(seed);
    BuildSide side = side(rows(plans, 5, 1), List.of(plans.random().nextInt(WIDTH)), true);
    byte[] bytes = side.rows().orElseThrow().toByteArray();
    bytes[plans.random().nextInt(bytes.length)] = (byte) plans.random().nextInt();
    Throwable failure =
        catchThrowable(
            () ->
                JoinTable.of(
                    side.withRows(Optional.of(Bytes.wrap(bytes))),
                    MemoryBudget.standalone(1 << 20),
                    meter));
    if (failure != null) {
      assertThat(failure).isInstanceOfAny(PlanException.class, MemoryLimitExceeded.class);
    }
  }

  @Test
  void rejectsInconsistentJoins() {
    Plan scan = table(List.of()).scan();
    BuildSide byId = side(List.of(), List.of(0), false);
    for (Plan plan :
        List.of(
            scan.then(
                new PlanStep.HashJoin(
                    JoinType.INNER, List.of(1), byId, Optional.empty(), List.of())),
            scan.then(
                new PlanStep.HashJoin(
                    JoinType.INNER, List.of(WIDTH), byId, Optional.empty(), List.of())),
            scan.then(
                new PlanStep.HashJoin(
                    JoinType.SEMI, List.of(0), byId, Optional.empty(), List.of(WIDTH))),
            scan.then(
                new PlanStep.HashJoin(
                    JoinType.INNER, List.of(0), byId, Optional.of(ID), List.of())),
            times(scan.then(new PlanStep.Limit(1)), List.of()))) {
      assertThatThrownBy(() -> request(plan)).isInstanceOf(PlanException.class);
    }
  }
}
