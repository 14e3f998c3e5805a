package io.arrowraft.server.coprocessor;

import static io.arrowraft.server.coprocessor.ColumnarFixture.SMALL;
import static io.arrowraft.server.coprocessor.ColumnarFixture.key;
import static io.arrowraft.server.coprocessor.ColumnarFixture.scan;
import static io.arrowraft.server.coprocessor.ColumnarFixture.value;
import static io.arrowraft.server.coprocessor.ColumnarFixture.version;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.coprocessor.plan.AggregateCall;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.coprocessor.plan.TableScan;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.server.columnar.MemoryChunkFiles;
import io.arrowraft.server.coprocessor.ColumnarFixture.PlanReadResult;
import io.arrowraft.storage.mvcc.ReadView;
import io.arrowraft.table.ColumnSource;
import io.arrowraft.table.DataType;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the maintenance of column chunks: builds, region changes, memory and disk limits, and
 * recovery after a restart.
 */
class ColumnarUpkeepTest {
  private ColumnarFixture table = ColumnarFixture.warm(SMALL);

  @Test
  void pointLookupsAndSmallScansDoNotTriggerBuilds() {
    table = new ColumnarFixture(SMALL);
    table.load(300);
    table.read(scan(2), ReadView.at(30), new KeyRange(key(0), key(200)));
    table.read(
        scan(2),
        ReadView.at(30),
        LongStream.range(0, 300)
            .mapToObj(i -> KeyRange.point(key(10 * i)))
            .toArray(KeyRange[]::new));
    table.read(scan(2).withRowsOnly(true), 30);
    table.put(10, 11, 40);
    assertThat(table.loop.isIdle()).isTrue();

    assertThat(table.readAndVerify(50).fromChunks()).isZero();
    assertThat(table.meter("builds_pending")).isOne();
    table.checkpoint();
    assertThat(table.readAndVerify(50).fromChunks()).isEqualTo(300);
    assertThat(table.loop.isIdle()).isTrue();
  }

  /** Returns a column that no row contains, so every row gets its default value. */
  private static ScanColumn added(long id, int defaultBytes) {
    Expression.Literal text = Expression.Literal.of(DataType.STRING, "x".repeat(defaultBytes));
    return new ScanColumn(id, DataType.STRING, ColumnSource.VALUE, Optional.of(text));
  }

  private static PlanRequest countOf(List<ScanColumn> columns) {
    return PlanRequest.of(
        Plan.of(new TableScan(ColumnarFixture.TABLE, columns, false))
            .then(new PlanStep.PartialAggregation(List.of(), List.of(AggregateCall.countAll()))));
  }

  @Test
  void readsOversizedColumnFromRows() {
    PlanRequest plan = countOf(List.of(added(7, 1 << 20)));
    table.warmUp(plan, 30);

    assertThat(table.readAndVerify(plan, ReadView.at(30)).fromChunks()).isZero();
    assertThat(table.meter("builds_pending")).isZero();
    assertThat(table.readAndVerify(30).fromChunks()).isEqualTo(300);
  }

  @Test
  void buildsColumnsInSeveralPassesWhenTheirCombinedSizeIsTooLarge() {
    PlanRequest plan = countOf(List.of(added(7, 250_000), added(8, 250_000), added(9, 250_000)));
    table.warmUp(plan, 30);

    assertThat(table.meter("builds_total", "result", "columns"))
        .isEqualTo(2 * table.meter("chunks"));
    assertThat(table.readAndVerify(plan, ReadView.at(30)).fromChunks()).isEqualTo(300);
  }

  private void update(int rows, long commitTs) {
    LongStream.range(0, rows).forEach(i -> table.put(10 * i, commitTs + i, commitTs));
  }

  @Test
  void mergingDeltasIntoChunkPreservesConcurrentCommitsAndRunningQueries() {
    update(11, 40);
    table.put(200, 201, 60);
    table.readAndVerify(50);
    table.duringBuild =
        () -> {
          table.put(300, 301, 70);
          table.readAndVerify(50);
        };
    table.finishBuilds();

    assertThat(table.meter("builds_total", "result", "fold")).isOne();
    assertThat(table.meter("delta_rows")).isEqualTo(2);
    assertThat(table.readAndVerify(50).fromChunks()).isEqualTo(300);
    assertThat(table.readAndVerify(70).values()).contains(201L, 301L);
    assertThat(table.readAndVerify(30).fromChunks()).isLessThan(300);
  }

  @Test
  void dropsUnreadChunksInsteadOfMergingTheirDeltas() throws IOException {
    update(101, 40);
    table.put(5, 5, 40);
    table.finishBuilds();
    assertThat(table.meter("chunks")).isEqualTo(2);

    table.loop.advance(Duration.ofDays(3));
    table.put(2000, 1, 50);
    table.checkpoint();
    assertThat(table.files.names()).isEmpty();
    assertThat(table.store.streams.checkpointsOf("columnar")).isEmpty();
    table.put(2000, 2, 60);
    assertThat(table.loop.isIdle()).isTrue();
  }

  @Test
  void splitRebuildsOnlyChunkContainingSplitKeyAndMergeDropsNoChunks() {
    table.put(10, 11, 40);
    table.split(1500);
    table.put(20, 21, 50);
    table.finishBuilds();
    assertThat(table.readAndVerify(60).fromChunks()).isEqualTo(300);
    assertThat(table.meter("builds_total", "result", "chunk")).isEqualTo(3 + 2);

    table.finishBuilds();
    table.put(30, 31, 70);
    table.merge();
    table.put(40, 41, 80);
    table.finishBuilds();
    assertThat(table.readAndVerify(90).fromChunks()).isEqualTo(300);
  }

  @Test
  void rebuildsChunksAfterIngestSnapshotOrRangeDeletion() {
    List<Runnable> events =
        List.of(
            () -> table.store.ingest(version(15, 15, 20)),
            () -> table.store.install(version(25, 25, 20)),
            () -> table.deleteRange(1200, 1300));
    for (Runnable event : events) {
      event.run();
      PlanReadResult first = table.readAndVerify(30);
      assertThat(first.fromChunks()).isLessThan(first.values().size());
      table.finishBuilds();
      assertThat(table.readAndVerify(30).fromChunks()).isEqualTo(first.values().size());
    }
  }

  @Test
  void loadsUncachedColumnsFromDisk() {
    table = ColumnarFixture.warm(SMALL.withCacheBytesMax(0));

    assertThat(table.readAndVerify(30).fromChunks()).isEqualTo(300);
    assertThat(table.meter("loads_total")).isEqualTo(6);
    assertThat(table.meter("cache_bytes")).isZero();
  }

  @Test
  void dropsDeltaValuesAndThenChunksWhenOverDeltaBudget() {
    table = ColumnarFixture.warm(SMALL.withDeltaBytesMax(1_000));
    table.putLong(10, 11, 40, 2_000);
    assertThat(table.readAndVerify(40).fromChunks()).isEqualTo(300);
    assertThat(table.meter("delta_bytes")).isBetween(1L, 1_000L);

    update(8, 50);
    assertThat(table.readAndVerify(50).fromChunks()).isEqualTo(200);
    assertThat(table.meter("delta_bytes")).isZero();
  }

  @Test
  void evictsOnlyIdleChunksWhenDiskBudgetIsReached() {
    table = ColumnarFixture.warm(SMALL.withDiskBytesMax(1));
    table.warmUp(scan(2), 30);
    assertThat(table.readAndVerify(30).fromChunks()).isEqualTo(100);
    assertThat(table.meter("builds_total", "result", "chunk")).isOne();

    table.loop.advance(Duration.ofHours(1));
    KeyRange second = new KeyRange(key(1000), key(2000));
    table.read(scan(2), ReadView.at(30), second);
    table.finishBuilds();
    assertThat(table.read(scan(2), ReadView.at(30), second).fromChunks()).isEqualTo(100);
    assertThat(table.meter("chunks")).isOne();
  }

  @Test
  void recoversChunksFromCheckpointAndLogAfterRestart() {
    table.put(10, 11, 40);
    table.checkpoint();
    table.put(20, 21, 50);
    table.restart();

    PlanReadResult first = table.readAndVerify(60);
    assertThat(first.values()).startsWith(0L, 11L, 21L);
    assertThat(first.fromChunks()).isEqualTo(300);
  }

  @Test
  void deduplicatesEntriesReplayedAfterRestart() {
    table.checkpoint();
    table.store.engine.sync();
    MemoryChunkFiles durable = table.files.copy();
    table.put(15, 15, 40);
    table.checkpoint();
    table.files = durable;
    table.powerCut();
    assertThat(table.readAndVerify(50).fromChunks()).isEqualTo(300);

    table.put(15, 15, 40);
    table.put(15, 15, 40);
    assertThat(table.readAndVerify(50).fromChunks()).isEqualTo(301);
  }

  @Test
  void rebuildsChunksAfterLogLossUnlessShutdownWasClean() {
    table.put(10, 11, 40);
    table.tier.stop();
    table.store.dropLogs();
    table.restart();
    assertThat(table.readAndVerify(60).fromChunks()).isEqualTo(300);
    assertThat(table.meter("builds_total", "result", "chunk")).isZero();

    table.put(20, 21, 70);
    table.store.dropLogs();
    table.restart();
    assertThat(table.readAndVerify(80).fromChunks()).isEqualTo(300);
    assertThat(table.meter("builds_total", "result", "chunk")).isEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"corrupt", "truncated", "empty", "deleted"})
  void anyUnreadableFileIsReportedAndRebuilt(String fault) throws IOException {
    table.checkpoint();
    int values = table.files.names().size();
    assertThat(values).as("a manifest, and keys and a column for each chunk").isEqualTo(7);
    for (int i = 0; i < values; i++) {
      String name = table.files.names().get(i);
      byte[] value = table.files.read(name, Integer.MAX_VALUE);
      switch (fault) {
        case "corrupt" -> {
          value[value.length / 2] ^= 1;
          table.files.write(name, value);
        }
        case "truncated" -> table.files.write(name, Arrays.copyOf(value, value.length - 1));
        case "empty" -> table.files.write(name, new byte[0]);
        default -> table.files.delete(name);
      }
      table.restart();

      assertThat(table.readAndVerify(30).fromChunks()).isLessThan(300);
      assertThat(table.meter("damaged_total")).isOne();
      table.checkpoint();
      assertThat(table.readAndVerify(30).fromChunks()).isEqualTo(300);
      assertThat(table.files.names()).hasSize(values);
    }
  }

  @Test
  void ignoresAManifestThatIsNewerOrOlderThanItsCheckpoint() {
    table.checkpoint();
    table.store.engine.sync();
    MemoryChunkFiles older = table.files.copy();
    table.put(15, 15, 40);
    table.checkpoint();
    table.powerCut();
    assertThat(table.readAndVerify(50).fromChunks()).isZero();

    table.put(15, 15, 40);
    table.checkpoint();
    table.files = older;
    table.restart();
    PlanReadResult result = table.readAndVerify(50);
    assertThat(result.fromChunks()).isZero();
    assertThat(result.values()).hasSize(301);
  }

  @Test
  void queriesSucceedWhileEveryFileOperationFails() {
    table = ColumnarFixture.warm(SMALL.withCacheBytesMax(1));
    table.checkpoint();
    table.files.setFailing(true);
    for (int round = 0; round < 2; round++) {
      assertThat(table.readAndVerify(30).values()).hasSize(300);
      assertThat(table.meter("damaged_total")).isPositive();
      table.checkpoint();
      assertThat(table.meter("write_errors_total")).isPositive();
      table.restart();
    }

    table.files.setFailing(false);
    table.warmUp(scan(2), 30);
    assertThat(table.readAndVerify(30).fromChunks()).isEqualTo(300);
  }
}
