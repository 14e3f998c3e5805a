package io.arrowraft.server.coprocessor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import io.arrowraft.coprocessor.engine.join.BuildRowsCodec;
import io.arrowraft.coprocessor.engine.join.JoinTable;
import io.arrowraft.coprocessor.engine.memory.MemoryBudget;
import io.arrowraft.coprocessor.engine.vector.BufferedRows;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.BuildSide;
import io.arrowraft.coprocessor.plan.JoinType;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.plan.TableScan;
import io.arrowraft.keys.Bytes;
import io.arrowraft.server.flow.StoreMemoryPool;
import io.arrowraft.table.DataType;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class JoinTablesTest {
  private static final long POOL_BYTES = 16L << 20;

  private final StoreMemoryPool pool = new StoreMemoryPool(POOL_BYTES, new SimpleMeterRegistry());
  private final ManualLoop timers = new ManualLoop();
  private final JoinTables tables = new JoinTables(pool, timers);

  /** Returns a plan whose hash table takes about 1 MB. */
  private static Plan plan(int id, DataType type, boolean withRows) {
    MemoryBudget memory = MemoryBudget.standalone(POOL_BYTES);
    Vector keys = Vector.of(type, memory);
    keys.reset(50_000);
    Optional<Bytes> rows =
        BuildRowsCodec.encode(new BufferedRows(new Vector[] {keys}, 50_000, memory), 1_000, memory);
    BuildSide side =
        new BuildSide(
            new UUID(0, id), List.of(type), List.of(0), withRows ? rows : Optional.empty());
    return Plan.of(new TableScan(1, List.of(), false))
        .then(new PlanStep.HashJoin(JoinType.SEMI, List.of(0), side, Optional.empty(), List.of()));
  }

  private static Map<UUID, JoinTable> use(JoinTables.Lease lease, Plan plan) {
    return lease.tablesOf(plan, new WorkMeter(() -> false));
  }

  private Map<UUID, JoinTable> useBriefly(Plan plan) {
    try (JoinTables.Lease lease = tables.new Lease()) {
      return use(lease, plan);
    }
  }

  private void assertMissing(Plan plan) {
    assertThatThrownBy(() -> useBriefly(plan))
        .isInstanceOfSatisfying(
            PlanRejectedException.class,
            rejected ->
                assertThat(rejected.response().getPlanError())
                    .isEqualTo(PlanRequest.BUILD_SIDE_MISSING));
  }

  @Test
  void tableServesLaterPlansOfTheSameTypesUntilItHasBeenIdle() {
    try (JoinTables.Lease running = tables.new Lease()) {
      Map<UUID, JoinTable> built = use(running, plan(1, DataType.BIGINT, true));
      timers.advance(JoinTables.IDLE_TIME.multipliedBy(2));
      assertThat(useBriefly(plan(1, DataType.BIGINT, false))).isEqualTo(built);
      assertMissing(plan(1, DataType.STRING, false));
    }
    assertThat(pool.usedBytes()).isPositive();

    timers.advance(JoinTables.IDLE_TIME);

    assertMissing(plan(1, DataType.BIGINT, false));
    assertThat(pool.usedBytes()).isZero();
  }

  @Test
  void idleTablesOccupyLittleOfThePool() {
    for (int id = 0; id < 50; id++) {
      useBriefly(plan(id, DataType.BIGINT, true));
    }

    assertThat(pool.usedBytes()).isLessThan(POOL_BYTES / 4);
    assertThat(useBriefly(plan(49, DataType.BIGINT, false))).hasSize(1);
    assertMissing(plan(0, DataType.BIGINT, false));
    tables.close();
    assertThat(pool.usedBytes()).isZero();
  }
}
