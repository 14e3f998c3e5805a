package io.arrowraft.simulation.cluster;

import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.ApplyState;
import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.server.state.DataFamilies;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.Engine;
import io.arrowraft.storage.engine.EngineIterator;
import io.arrowraft.storage.engine.IterateOptions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Injects bit flips into a region's data or Raft log.
 *
 * <p>Only one store is corrupt at a time, and only in regions that have at least three voters, all
 * present, and no membership change in progress. A majority of each region therefore stays intact,
 * and no acknowledged write may be lost. Another store can be corrupted only after the corrupt
 * replicas have been replaced or the values overwritten.
 */
final class BitRot {
  private static final int VOTERS_MIN = 3;

  /** Prefix of a group's keys in the log engine. */
  private static final byte LOG_KEY_SPACE = 1;

  private static final int LOG_STATE_KEY_BYTES = 10;

  private final List<SimulatedStore> stores;

  BitRot(List<SimulatedStore> stores) {
    this.stores = stores;
  }

  /** Flips one bit and returns a description of its location, or empty if that is not safe now. */
  Optional<String> flipBit(RandomGenerator random) {
    List<SimulatedStore> corrupt = stores.stream().filter(BitRot::isCorrupt).toList();
    if (corrupt.size() > 1) {
      return Optional.empty();
    }
    SimulatedStore store =
        corrupt.isEmpty() ? stores.get(random.nextInt(stores.size())) : corrupt.get(0);
    List<RegionState> candidates =
        RegionRecords.allRegionStates(store.data()).stream()
            .filter(state -> canCorrupt(store, state))
            .toList();
    if (candidates.isEmpty()) {
      return Optional.empty();
    }
    Region region = candidates.get(random.nextInt(candidates.size())).getRegion();
    return random.nextBoolean()
        ? corruptLog(store, region, random)
        : corruptData(store, region, random);
  }

  /** Restores all flipped bits. Replicas that are already marked as corrupt stay marked. */
  void restoreBits() {
    for (SimulatedStore store : stores) {
      Disks disks = store.disks().orElseThrow();
      disks.dataBitFlips().clear();
      disks.logBitFlips().clear();
    }
  }

  /** Returns whether the store has corrupt values or still holds replicas marked as corrupt. */
  static boolean isCorrupt(SimulatedStore store) {
    Disks disks = store.disks().orElseThrow();
    return !disks.dataBitFlips().isEmpty()
        || !disks.logBitFlips().isEmpty()
        || RegionRecords.allRegionStates(store.data()).stream()
            .anyMatch(state -> store.corruptionOf(state).isPresent());
  }

  private boolean canCorrupt(SimulatedStore store, RegionState here) {
    long regionId = here.getRegion().getId();
    Region newest =
        stores.stream()
            .flatMap(each -> RegionRecords.regionState(each.data(), regionId).stream())
            .filter(state -> state.getPhase() != RegionPhase.TOMBSTONE)
            .map(RegionState::getRegion)
            .max(
                Comparator.comparingLong((Region each) -> each.getRegionEpoch().getConfVer())
                    .thenComparingLong(each -> each.getRegionEpoch().getVersion()))
            .orElse(here.getRegion());
    int voters = 0;
    for (Peer peer : newest.getPeersList()) {
      if (peer.getRole() == PeerRole.Learner) {
        continue;
      }
      voters++;
      boolean settled =
          peer.getRole() == PeerRole.Voter
              && stores.stream().anyMatch(each -> hasStableMembership(each, peer, newest));
      if (!settled) {
        return false;
      }
    }
    return voters >= VOTERS_MIN && isMember(store, here, newest);
  }

  private static boolean isMember(SimulatedStore store, RegionState here, Region newest) {
    return newest.getPeersList().stream()
        .anyMatch(peer -> peer.getStoreId() == store.storeId() && peer.getId() == here.getPeerId());
  }

  /**
   * Returns whether the store holds the peer with the latest membership and has no unapplied
   * membership change in its log.
   */
  private static boolean hasStableMembership(SimulatedStore store, Peer peer, Region newest) {
    if (store.storeId() != peer.getStoreId()) {
      return false;
    }
    long confVersion = newest.getRegionEpoch().getConfVer();
    long applied =
        RegionRecords.applyState(store.data(), newest.getId())
            .map(ApplyState::getAppliedIndex)
            .orElse(0L);
    return RegionRecords.regionState(store.data(), newest.getId())
            .filter(state -> state.getPhase() == RegionPhase.NORMAL)
            .filter(state -> state.getPeerId() == peer.getId())
            .filter(state -> state.getRegion().getRegionEpoch().getConfVer() == confVersion)
            .isPresent()
        && !store.log().changesMembersAfter(newest.getId(), applied);
  }

  private static Optional<String> corruptData(
      SimulatedStore store, Region region, RandomGenerator random) {
    ColumnFamily family = DataFamilies.all().get(random.nextInt(DataFamilies.all().size()));
    IterateOptions range =
        IterateOptions.range(region.getStartKey().toByteArray(), region.getEndKey().toByteArray());
    return anyKey(store.data(), family, range, random)
        .map(
            key -> {
              // Always mark the flip as detected, because region data has no checksum other than
              // the engine's.
              store.disks().orElseThrow().dataBitFlips().flip(family, key, bit(random), true);
              return "%s: region %d: %s".formatted(store.node().name(), region.getId(), family);
            });
  }

  private static Optional<String> corruptLog(
      SimulatedStore store, Region region, RandomGenerator random) {
    ColumnFamily family = ColumnFamily.RAFT;
    Disks disks = store.disks().orElseThrow();
    IterateOptions group = IterateOptions.range(logOf(region.getId()), logOf(region.getId() + 1));
    return anyKey(disks.logNow(), family, group, random)
        .map(
            key -> {
              // Never give a Raft group's state record a checksum error, because the log engine
              // could then not list its groups.
              boolean noticed = key.length > LOG_STATE_KEY_BYTES && random.nextBoolean();
              disks.logBitFlips().flip(family, key, bit(random), noticed);
              return "%s: region %d: log".formatted(store.node().name(), region.getId());
            });
  }

  private static byte[] logOf(long group) {
    return ByteBuffer.allocate(1 + Long.BYTES).put(LOG_KEY_SPACE).putLong(group).array();
  }

  private static int bit(RandomGenerator random) {
    return random.nextInt(Integer.MAX_VALUE);
  }

  private static Optional<byte[]> anyKey(
      Engine engine, ColumnFamily family, IterateOptions range, RandomGenerator random) {
    List<byte[]> keys = new ArrayList<>();
    try (EngineIterator pairs = engine.iterator(family, range)) {
      for (boolean more = pairs.seekToFirst(); more; more = pairs.next()) {
        keys.add(pairs.key());
      }
    }
    return keys.isEmpty() ? Optional.empty() : Optional.of(keys.get(random.nextInt(keys.size())));
  }
}
