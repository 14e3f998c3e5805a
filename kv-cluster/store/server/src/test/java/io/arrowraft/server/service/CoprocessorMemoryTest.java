package io.arrowraft.server.service;

import static io.arrowraft.coprocessor.plan.Expression.column;
import static io.arrowraft.server.service.CoprocessorFixture.ROWS;
import static io.arrowraft.server.service.CoprocessorFixture.plan;
import static io.arrowraft.server.service.CoprocessorFixture.request;
import static io.arrowraft.server.service.CoprocessorFixture.scan;
import static io.arrowraft.server.service.CoprocessorFixture.values;
import static io.arrowraft.server.service.CoprocessorFixture.wholeTable;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.proto.coprocessor.Response;
import io.arrowraft.server.fakes.RecordingStream;
import io.arrowraft.server.flow.MemoryReservation;
import io.arrowraft.server.flow.StoreMemoryPool;
import io.arrowraft.table.DataType;
import java.util.HashSet;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests coprocessor plans under the store's memory limits. */
class CoprocessorMemoryTest {
  private final CoprocessorFixture table = new CoprocessorFixture();

  @AfterEach
  void close() {
    table.close();
  }

  /** Returns an aggregation plan that produces one group per row. */
  private static Plan groups(boolean descending) {
    return scan(descending)
        .then(new PlanStep.PartialAggregation(List.of(column(0, DataType.BIGINT)), List.of()));
  }

  private List<Response> run(PlanRequest plan) {
    return table.run(plan, 30).await(Integer.MAX_VALUE);
  }

  private StoreMemoryPool memoryPool() {
    return table.store.services().flow().memory();
  }

  @Test
  void flushesGroupsAndReportsTheirRangeAtMemoryLimit() {
    table.load();
    List<Response> responses = run(plan(groups(false)).withMemoryLimitBytes(10_000));

    assertThat(values(responses))
        .containsExactlyInAnyOrderElementsOf(LongStream.range(0, ROWS).boxed().toList());
    int firstCompleted = 0;
    while (!responses.get(firstCompleted).hasRange()) {
      firstCompleted++;
    }
    assertThat(firstCompleted)
        .as("a range is completed before the last response")
        .isLessThan(responses.size() - 1);
    Response rest =
        table.stream(
                request(plan(groups(false)), 30).toBuilder()
                    .setRanges(
                        0,
                        wholeTable().toBuilder()
                            .setStart(responses.get(firstCompleted).getRange().getEnd()))
                    .build(),
                new RecordingStream<>(1_000))
            .await(1_000)
            .get(0);
    assertThat(rest.getOtherError()).isEmpty();
    List<Long> before = values(responses.subList(0, firstCompleted));
    assertThat(values(List.of(rest)).get(0)).isEqualTo((long) before.size());
  }

  /**
   * Clients buffer rows until a response reports their key range as complete, so the store must
   * limit the output bytes between two such reports.
   */
  @Test
  void limitsOutputBytesBetweenCompletedRangesWhenProjectionWidensRows() {
    table.load();
    Expression padding = Expression.Literal.of(DataType.STRING, "x".repeat(1_000));
    Plan widened = scan(false).then(new PlanStep.Projection(List.of(padding)));

    long pendingBytes = 0;
    long sent = 0;
    for (Response response : run(plan(widened).withBatchRowsMax(50))) {
      sent += response.getData().size();
      pendingBytes = response.hasRange() ? 0 : pendingBytes + response.getData().size();
      assertThat(pendingBytes).isLessThan(800_000);
    }
    assertThat(sent).isGreaterThan(1_000L * ROWS);
  }

  @Test
  void descendingPlanReportsOneRangeDespiteMultipleFlushes() {
    table.load();
    List<Response> responses = run(plan(groups(true)).withMemoryLimitBytes(10_000));

    assertThat(new HashSet<>(values(responses))).hasSize(ROWS);
    assertThat(responses.stream().filter(Response::hasRange)).hasSize(1);
  }

  @Test
  void reportsMemoryLimitWhenGroupsCannotBeFlushed() {
    table.load();
    PlanRequest plan = plan(groups(false).then(new PlanStep.Limit(5))).withMemoryLimitBytes(10_000);
    assertThat(table.errorMessage(request(plan, 30).toBuilder()))
        .contains("MEMORY_LIMIT_EXCEEDED")
        .contains("memoryLimitBytes = 10000");
  }

  @Test
  void returnsServerIsBusyUntilMemoryIsAvailable() {
    table.load();
    long before = memoryPool().usedBytes();
    MemoryReservation others = memoryPool().open();
    others.resize(memoryPool().bytesMax());
    MemoryReservation oneMore = memoryPool().open();
    oneMore.add(1 << 20); // Exceeds the pool's limit; only one reservation at a time may do so.

    List<Response> rejected = run(plan(groups(false)));
    assertThat(rejected).hasSize(1);
    assertThat(rejected.get(0).getRegionError().getServerIsBusy().getBackoffMs()).isPositive();

    others.close();
    oneMore.close();
    assertThat(values(run(plan(groups(false))))).hasSize(ROWS);
    assertThat(memoryPool().usedBytes()).isEqualTo(before);
  }
}
