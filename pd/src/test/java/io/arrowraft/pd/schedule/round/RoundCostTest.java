package io.arrowraft.pd.schedule.round;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.arrowraft.pd.operator.Operator;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.region.RegionTree;
import io.arrowraft.pd.schedule.ClusterView;
import io.arrowraft.pd.schedule.balance.BalanceRegion;
import io.arrowraft.pd.schedule.check.RuleChecker;
import io.arrowraft.pd.settings.ClusterSettings;
import io.arrowraft.pd.settings.EffectiveSettings;
import io.arrowraft.pd.settings.PdSettings;
import io.arrowraft.pd.state.PdCommand;
import io.arrowraft.pd.state.PdState;
import io.arrowraft.pd.store.StoreRegistry;
import io.arrowraft.pd.testing.ManualClockLoop;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.metapb.Store;
import io.arrowraft.proto.metapb.StoreLabel;
import io.arrowraft.proto.pdpb.StoreStats;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Counts the candidate stores that scheduling examines in a cluster of 150 stores in 3 zones. */
class RoundCostTest {
  private static final int STORES = 150;
  private static final int REGIONS = 500;

  private final ManualClockLoop loop = new ManualClockLoop();
  private final PdState state = new PdState();
  private final RegionTree tree = new RegionTree();
  private final StoreRegistry stores = new StoreRegistry(state, loop);
  private long nextId = 10_000;
  private final Scheduling scheduling =
      new Scheduling(
          tree,
          stores,
          new EffectiveSettings(
              state,
              PdSettings.fixed()
                  .with(ClusterSettings.LOCATION_LABELS, List.of("zone"))
                  .with(ClusterSettings.ISOLATION_LEVEL, "zone")),
          () -> OptionalLong.of(nextId++),
          loop,
          new SplittableRandom(1));

  /** Gives each region a peer in each zone. */
  private void populate() {
    for (long id = 1; id <= STORES; id++) {
      addStore(id, (id - 1) % 3);
    }
    for (int i = 0; i < REGIONS; i++) {
      Region.Builder region =
          Region.newBuilder().setId(nextId++).setStartKey(key(i)).setEndKey(key(i + 1));
      for (int zone = 0; zone < 3; zone++) {
        region.addPeersBuilder().setId(nextId++).setStoreId(1 + zone + 3L * (i % (STORES / 3)));
      }
      tree.report(
          new RegionInfo(
              region.build(),
              Optional.of(region.getPeers(1)),
              1,
              List.of(),
              List.of(),
              96 << 20,
              1_000_000));
    }
  }

  private void addStore(long id, long zone) {
    state.apply(
        new PdCommand.PutStore(
            Store.newBuilder()
                .setId(id)
                .setAddress("store-" + id)
                .addLabels(StoreLabel.newBuilder().setKey("zone").setValue("z" + zone))
                .build()));
    stores.heartbeat(StoreStats.newBuilder().setStoreId(id).build());
  }

  private static ByteString key(int index) {
    return ByteString.copyFrom(ByteBuffer.allocate(4).putInt(index).array());
  }

  @Test
  void patrolExaminesNoStoresForFullyIsolatedRegions() {
    populate();
    ClusterView view = scheduling.view();
    Patrol patrol = new Patrol(List.of(new RuleChecker()));
    patrol.run(view, scheduling.controller());
    assertThat(patrol.passes()).isEqualTo(1);
    assertThat(view.candidatesExamined()).isZero();
  }

  @Test
  void futileRepairsAreLimitedPerRoundAndDoNotStarvePossibleOnes() {
    populate();
    loop.advance(Duration.ofHours(1));
    // Zone 0 is down and cannot be repaired. The last store is down too, and can be replaced.
    LongStream.range(1, STORES)
        .filter(id -> id % 3 != 1)
        .forEach(id -> stores.heartbeat(StoreStats.newBuilder().setStoreId(id).build()));
    Patrol patrol = new Patrol(List.of(new RuleChecker()));
    for (int round = 0; round < 10; round++) {
      ClusterView view = scheduling.view();
      patrol.run(view, scheduling.controller());
      assertThat(view.candidatesExamined())
          .isLessThanOrEqualTo(2L * (ClusterView.CANDIDATES_MAX + STORES));
    }
    // The store limit allows one repair at a time for the last store.
    assertThat(scheduling.controller().running())
        .singleElement()
        .matches(repair -> tree.find(repair.regionId()).orElseThrow().peerOn(STORES).isPresent());
  }

  @Test
  void balancingResumesBehindStoresWhoseRegionsCannotMove() {
    populate();
    // The new stores are in zone 0. The stores of the other zones rank as fuller, so come first.
    for (long id = 1; id <= STORES; id++) {
      state.apply(
          scheduling
              .settings()
              .changeWeight(id, new EffectiveSettings.Weight(1, id % 3 == 1 ? 1 : 0.9)));
    }
    for (long id = STORES + 1; id <= 2 * STORES; id++) {
      addStore(id, 0);
    }
    BalanceRegion balance = new BalanceRegion();
    List<Operator> proposed = new ArrayList<>();
    for (int round = 0; round < 30 && proposed.isEmpty(); round++) {
      ClusterView view = scheduling.view();
      proposed.addAll(balance.propose(view, 16));
      assertThat(view.candidatesExamined())
          .isLessThanOrEqualTo(ClusterView.CANDIDATES_MAX + 20L * STORES);
    }
    assertThat(proposed).isNotEmpty();
  }
}
