package io.arrowraft.coprocessor.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.client.error.RoutingException;
import io.arrowraft.coprocessor.plan.AggregateCall;
import io.arrowraft.coprocessor.plan.BuildSide;
import io.arrowraft.coprocessor.plan.JoinType;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.coprocessor.plan.TableScan;
import io.arrowraft.coprocessor.read.ScriptedStores.ScriptedFailure;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.table.ColumnSource;
import io.arrowraft.table.DataType;
import io.arrowraft.table.row.TableKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.BigIntVector;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RegionTableReaderTest {
  static final Plan SCAN =
      Plan.of(
          new TableScan(
              ScriptedStores.TABLE,
              List.of(
                  new ScanColumn(1, DataType.BIGINT, new ColumnSource.Handle(), Optional.empty())),
              false));
  static final Plan COUNT =
      SCAN.then(new PlanStep.PartialAggregation(List.of(), List.of(AggregateCall.countAll())));
  static final List<Long> ALL = LongStream.range(0, ScriptedStores.ROWS).boxed().toList();

  private final BufferAllocator allocator = new RootAllocator();
  private final ScriptedStores stores = new ScriptedStores();

  @AfterEach
  void everyBufferIsFreed() {
    stores.close();
    assertThat(allocator.getAllocatedMemory()).isZero();
    allocator.close();
  }

  private TableReader open(Plan plan) {
    return open(plan, ReadLimits.defaults());
  }

  private TableReader open(Plan plan, ReadLimits limits) {
    return stores
        .readers(allocator)
        .open(
            new ReadRequest(
                PlanRequest.of(plan),
                List.of(TableKeys.tableRange(ScriptedStores.TABLE)),
                new Timestamp(1000),
                limits));
  }

  static List<Long> drain(TableReader reader) {
    List<Long> values = new ArrayList<>();
    for (Optional<ReadBatch> batch = reader.next(); batch.isPresent(); batch = reader.next()) {
      BigIntVector vector = (BigIntVector) batch.get().vectors().get(0);
      for (int i = 0; i < batch.get().rowCount(); i++) {
        values.add(vector.get(i));
      }
    }
    return values;
  }

  @Test
  void readsRegionsInKeyOrder() {
    stores.splitAt(30);
    stores.splitAt(60);
    try (TableReader reader = open(SCAN)) {
      assertThat(drain(reader)).isEqualTo(ALL);
      assertThat(reader.statistics().regions()).isEqualTo(3);
      assertThat(reader.statistics().rowsScanned()).isEqualTo(100);
      assertThat(reader.statistics().rowsReturned()).isEqualTo(100);
      assertThat(reader.statistics().retries()).isZero();
    }
  }

  @Test
  void dividesARegionIntoDisjointPartsForAsLongAsItsStoreSuggestsIt() {
    TableReaders readers = stores.readers(allocator);
    ReadRequest count =
        new ReadRequest(
            PlanRequest.of(COUNT),
            List.of(TableKeys.tableRange(ScriptedStores.TABLE)),
            new Timestamp(1000),
            ReadLimits.defaults());
    Supplier<List<Long>> partialCounts =
        () -> {
          try (TableReader reader = readers.open(count)) {
            return drain(reader);
          }
        };

    stores.splitRows = List.of(50L, 20L, 50L);
    assertThat(partialCounts.get()).containsExactly(100L);
    stores.splitRows = List.of();
    assertThat(partialCounts.get()).containsExactly(20L, 30L, 50L);
    assertThat(partialCounts.get()).containsExactly(100L);
  }

  @Test
  void sendsALargeBuildSideOnceToEachStoreUnlessItIsDropped() {
    LongStream.range(1, 10).forEach(region -> stores.splitAt(10 * region));
    int bytes = 100_000;
    BuildSide side =
        new BuildSide(
            new UUID(1, 2),
            List.of(DataType.BIGINT),
            List.of(0),
            Optional.of(Bytes.wrap(new byte[bytes])));
    Plan join =
        SCAN.then(
            new PlanStep.HashJoin(JoinType.SEMI, List.of(0), side, Optional.empty(), List.of(0)));
    for (int reader = 0; reader < 2; reader++) {
      try (TableReader rows = open(join)) {
        assertThat(drain(rows)).isEqualTo(ALL);
      }
    }
    assertThat(stores.requests).filteredOn(request -> request.getData().size() > bytes).hasSize(2);

    try (TableReader rows = open(join)) {
      stores.haveBuildRows.clear();
      assertThat(drain(rows)).isEqualTo(ALL);
      assertThat(rows.statistics().retries()).isPositive();
    }
  }

  @Test
  void resumesAfterLastConfirmedKeyWhenStreamFails() {
    stores.script.add(new ScriptedFailure(4, ScriptedFailure.Kind.BROKEN));
    try (TableReader reader = open(SCAN)) {
      assertThat(drain(reader)).isEqualTo(ALL);
      assertThat(reader.statistics().retries()).isEqualTo(1);
      assertThat(stores.requests.get(1).getRanges(0).getStart().toByteArray())
          .isEqualTo(TableKeys.rowKey(ScriptedStores.TABLE, 40));
    }
  }

  @Test
  void continuesWhenRegionSplitsDuringRead() {
    stores.script.add(new ScriptedFailure(3, ScriptedFailure.Kind.SPLIT));
    try (TableReader reader = open(SCAN)) {
      assertThat(drain(reader)).isEqualTo(ALL);
      assertThat(reader.statistics().regions()).isEqualTo(2);
    }
  }

  @Test
  void resolvesLocksAndReadsAtTheSameTimestamp() {
    stores.script.add(new ScriptedFailure(5, ScriptedFailure.Kind.LOCKED));
    try (TableReader reader = open(SCAN)) {
      assertThat(drain(reader)).isEqualTo(ALL);
    }
    assertThat(stores.requests).hasSize(2).allMatch(request -> request.getStartTs() == 1000);
  }

  @Test
  void discardsAggregateOfFailedAttempt() {
    // Each attempt fails after it has sent its batch but before it reports completion.
    stores.script.add(new ScriptedFailure(1, ScriptedFailure.Kind.BROKEN));
    stores.script.add(new ScriptedFailure(1, ScriptedFailure.Kind.LOCKED));
    stores.script.add(new ScriptedFailure(1, ScriptedFailure.Kind.SPLIT));
    try (TableReader reader = open(COUNT)) {
      assertThat(drain(reader)).containsExactly(55L, 45L);
    }
  }

  @Test
  void deliversUnconfirmedBatchesOverBufferLimitWithoutDuplicates() {
    ReadLimits tinyBuffer = ReadLimits.defaults().withHeldBytesMax(1);
    try (TableReader reader = open(COUNT, tinyBuffer)) {
      assertThat(drain(reader)).containsExactly(100L);
    }
    stores.script.add(new ScriptedFailure(4, ScriptedFailure.Kind.BROKEN));
    try (TableReader reader = open(SCAN, tinyBuffer)) {
      assertThat(drain(reader))
          .as("the batches were confirmed before the stream failed")
          .isEqualTo(ALL);
    }
    stores.script.add(new ScriptedFailure(1, ScriptedFailure.Kind.BROKEN));
    try (TableReader reader = open(COUNT, tinyBuffer)) {
      assertThatThrownBy(() -> drain(reader))
          .hasMessageContaining("Restart the read from the beginning");
    }
  }

  /**
   * If prefetching streams were not cancelled on a busy store, the streams of different readers
   * could hold the stores' memory and block each other.
   */
  @Test
  void cancelsPrefetchingStreamsWhenStoreIsBusy() {
    stores.splitAt(30);
    stores.splitAt(60);
    stores.script.add(new ScriptedFailure(1, ScriptedFailure.Kind.BUSY));
    stores.script.add(new ScriptedFailure(1, ScriptedFailure.Kind.SILENT));
    try (TableReader reader = open(SCAN)) {
      assertThat(drain(reader)).isEqualTo(ALL);
      assertThat(stores.cancelled)
          .as("the unresponsive prefetching stream is cancelled")
          .hasValue(1);
      assertThat(reader.statistics().retries()).isEqualTo(1);
    }
  }

  @Test
  void failsWithStoreMessageWhenPlanIsRejected() {
    stores.script.add(new ScriptedFailure(0, ScriptedFailure.Kind.REFUSED));
    try (TableReader reader = open(SCAN)) {
      assertThatThrownBy(reader::next)
          .isInstanceOf(ReadFailedException.class)
          .hasMessage("no such column");
    }
  }

  @Test
  void timesOutWhenStoreDoesNotRespond() {
    stores.script.add(new ScriptedFailure(1, ScriptedFailure.Kind.SILENT));
    try (TableReader reader =
        open(SCAN, ReadLimits.defaults().withTimeout(Duration.ofMillis(500)))) {
      assertThat(reader.next()).isPresent();
      assertThatThrownBy(reader::next)
          .isInstanceOfSatisfying(
              ReadFailedException.class,
              failure -> assertThat(failure.code()).isEqualTo(ReadFailedException.Code.TIMED_OUT));
    }
  }

  @Test
  void reportsCauseWhenStoresRemainUnavailable() {
    for (int i = 0; i < 1_000; i++) {
      stores.script.add(new ScriptedFailure(0, ScriptedFailure.Kind.BROKEN));
    }
    try (TableReader reader =
        open(SCAN, ReadLimits.defaults().withTimeout(Duration.ofMillis(200)))) {
      assertThatThrownBy(reader::next)
          .isInstanceOf(RoutingException.class)
          .hasMessageContaining("the store is gone");
    }
  }

  @Test
  void freesInFlightBatchesWhenClosedEarly() {
    stores.splitAt(50);
    TableReader reader = open(SCAN);
    assertThat(reader.next()).isPresent();
    reader.close();
    reader.close();
    assertThatThrownBy(reader::next).hasMessageContaining("closed");
  }
}
