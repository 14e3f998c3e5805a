package io.arrowraft.server.split;

import static io.arrowraft.server.apply.RegionFixture.PEER;
import static io.arrowraft.server.apply.RegionFixture.bytes;
import static io.arrowraft.server.apply.RegionFixture.data;
import static io.arrowraft.server.apply.RegionFixture.put;
import static io.arrowraft.server.apply.RegionFixture.region;
import static io.arrowraft.server.apply.RegionFixture.split;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.raft.core.Entry;
import io.arrowraft.server.apply.ApplyResult;
import io.arrowraft.server.apply.RegionApplier;
import io.arrowraft.server.apply.RegionFixture;
import io.arrowraft.server.region.RegionObservers;
import io.arrowraft.server.state.InitialLog;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.server.state.RegionSizeStats;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.WriteBatch;
import io.arrowraft.storage.memory.MemoryEngine;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests what applying a split persists in one store's data engine (part of correctness rule 16).
 */
class SplitApplyTest {
  private final MemoryEngine engine = new MemoryEngine();
  private final Region region = region(1, "", "");
  private final RegionApplier applier = newApplier();

  private RegionApplier newApplier() {
    RegionFixture.create(engine, region, PEER);
    return RegionFixture.applier(
        engine, new RegionObservers(), region, InitialLog.applyState(RegionSizeStats.ZERO));
  }

  @Test
  void persistsSplitBeforeReturningNewReplica() {
    apply(data(6, region.getRegionEpoch(), put("a", "1")));
    assertThat(engine.unsyncedBatches()).as("data alone needs no sync").isPositive();

    assertThat(apply(split(7, region, "m")).children()).hasSize(1);

    MemoryEngine after = engine.crash(() -> 0);
    assertThat(RegionRecords.regionState(after, 100)).isPresent();
    assertThat(RegionRecords.applyState(after, 1).orElseThrow().getAppliedIndex()).isEqualTo(7);
    assertThat(after.get(ColumnFamily.RAW, bytes("a"))).isEqualTo(bytes("1"));
  }

  @Test
  void splitPreservesChildStateAlreadyInstalledBySnapshot() {
    Region newer =
        region(100, "", "m").toBuilder().setPeers(0, RegionFixture.peer(1000, 1)).build();
    RegionFixture.create(engine, newer, 1000);
    WriteBatch brought = new WriteBatch().put(ColumnFamily.RAW, bytes("a"), bytes("newer"));
    RegionRecords.putApplyState(
        brought,
        100,
        InitialLog.applyState(RegionSizeStats.ZERO).toBuilder().setAppliedIndex(40).build());
    engine.write(brought, false);

    assertThat(apply(split(6, region, "m")).children()).isEmpty();

    assertThat(RegionRecords.regionState(engine, 100).orElseThrow().getRegion()).isEqualTo(newer);
    assertThat(RegionRecords.applyState(engine, 100).orElseThrow().getAppliedIndex()).isEqualTo(40);
    assertThat(engine.get(ColumnFamily.RAW, bytes("a"))).isEqualTo(bytes("newer"));
  }

  @Test
  void splitAfterTheLastKeyLeavesTheWholeSizeWithTheData() {
    String large = "x".repeat(1 << 20);
    apply(data(6, region.getRegionEpoch(), put("a", large), put("b", large)));

    apply(split(7, region, "m"));

    assertThat(keysOf(100)).isEqualTo(2);
    assertThat(keysOf(1)).isZero();
  }

  @Test
  void splitBetweenKeysDividesTheSize() {
    String large = "x".repeat(1 << 20);
    apply(data(6, region.getRegionEpoch(), put("a", large), put("z", large)));

    apply(split(7, region, "m"));

    assertThat(keysOf(100)).isEqualTo(1);
    assertThat(keysOf(1)).isEqualTo(1);
  }

  private long keysOf(long regionId) {
    return RegionRecords.applyState(engine, regionId).orElseThrow().getCounts().getKeys();
  }

  private ApplyResult apply(Entry entry) {
    applier.childrenAreReserved();
    return applier.apply(List.of(entry));
  }
}
