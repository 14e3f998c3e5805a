package io.arrowraft.pd.schedule;

import io.arrowraft.pd.operator.Influence;
import io.arrowraft.pd.placement.LabeledStore;
import io.arrowraft.pd.region.StorePeers;
import io.arrowraft.pd.settings.ClusterSettings;
import io.arrowraft.pd.settings.EffectiveSettings;
import io.arrowraft.pd.settings.ScheduleConfig;
import io.arrowraft.pd.store.StoreStatus;
import io.arrowraft.proto.metapb.StoreState;
import io.arrowraft.proto.pdpb.StoreStats;

/**
 * A store as seen by schedulers: its state, its current peers, and its expected load once the
 * running operators complete.
 */
public final class StoreView implements LabeledStore {
  /**
   * Region score of a full store. It is higher than any data size in MiB, so that full stores rank
   * above all others.
   */
  private static final double FULL = 1L << 30;

  /** Minimum weight, to avoid division by zero. */
  private static final double WEIGHT_MIN = 1e-6;

  /**
   * Free space in MiB above which a store with few regions is never considered low on space,
   * regardless of its usage ratio.
   */
  private static final long AMPLE_FREE_MIB = 8 << 10;

  private static final int FEW_REGIONS = 100;

  private final StoreStatus status;
  private final StorePeers storePeers;
  private final EffectiveSettings.Weight weight;
  private final ScheduleConfig config;
  private final Influence influence;
  private final long reportedMib;

  /**
   * Creates a view of a store.
   *
   * @param reportedMib total region size of the store at the time of its last disk usage report
   */
  StoreView(
      StoreStatus status,
      StorePeers storePeers,
      EffectiveSettings.Weight weight,
      ScheduleConfig config,
      Influence influence,
      long reportedMib) {
    this.status = status;
    this.storePeers = storePeers;
    this.weight = weight;
    this.config = config;
    this.influence = influence;
    this.reportedMib = reportedMib;
  }

  @Override
  public long id() {
    return status.id();
  }

  @Override
  public String label(String key) {
    return status.label(key);
  }

  public StoreStatus status() {
    return status;
  }

  public StorePeers storePeers() {
    return storePeers;
  }

  public EffectiveSettings.Weight weight() {
    return weight;
  }

  /** Returns whether the store is part of the cluster and is not being drained. */
  public boolean isUp() {
    return status.isUp();
  }

  public boolean isOffline() {
    return !status.isUp() && status.meta().getState() != StoreState.Tombstone;
  }

  /** Returns whether the store has missed heartbeats for long enough to count as unavailable. */
  public boolean isDisconnected() {
    return !status.seenWithin(config.disconnectedAfter());
  }

  /**
   * Returns whether the store has missed heartbeats for long enough that its peers are replaced.
   */
  public boolean isDown() {
    return !status.seenWithin(config.downAfter());
  }

  /** Returns whether the store's peers must be replaced. */
  public boolean mustLeave() {
    return !isUp() || isDown();
  }

  /** Returns whether the store reports that it is overloaded or shutting down. */
  public boolean isBusy() {
    StoreStats stats = status.stats();
    return stats.getIsBusy() || stats.getIsStopping() || stats.getIsGrpcPaused();
  }

  /**
   * Returns whether the store is up, connected and has free space. It may still be temporarily
   * unable to accept peers.
   */
  public boolean isAvailable() {
    return isUp() && !isDisconnected() && !isLowOnSpace();
  }

  /** Returns whether the store's own state allows it to accept peers now. */
  public boolean takesPeers() {
    StoreStats stats = status.stats();
    return isAvailable()
        && !isBusy()
        && storePeers.pending() <= config.get(ClusterSettings.MAX_PENDING_PEER_COUNT)
        && stats.getSendingSnapCount() <= config.get(ClusterSettings.MAX_SNAPSHOT_COUNT)
        && stats.getReceivingSnapCount() <= config.get(ClusterSettings.MAX_SNAPSHOT_COUNT)
        && stats.getApplyingSnapCount() <= config.get(ClusterSettings.MAX_SNAPSHOT_COUNT);
  }

  /** Returns whether the store's own state allows it to accept leaders. */
  public boolean takesLeaders() {
    return status.canHoldLeaders() && !isDisconnected() && !isBusy();
  }

  /** Returns whether the disk is too full for the store to receive new peers. */
  public boolean isLowOnSpace() {
    double capacity = status.stats().getCapacity();
    if (capacity <= 0) {
      return false;
    }
    double available = status.stats().getAvailable();
    if (storePeers.regions() < FEW_REGIONS && available / (1 << 20) > AMPLE_FREE_MIB) {
      return false;
    }
    return available < capacity * (1 - config.get(ClusterSettings.LOW_SPACE_RATIO));
  }

  /** Returns the leader count, including the effect of running operators. */
  public int leaders() {
    return storePeers.leaders() + influence.of(id()).leaders();
  }

  /** Returns the peer count, including the effect of running operators. */
  public int regions() {
    return storePeers.regions() + influence.of(id()).regions();
  }

  /**
   * Returns the leader count divided by the leader weight, assuming {@code more} additional
   * leaders.
   */
  public double leaderScore(int more) {
    return Math.max(0, leaders() + more) / Math.max(WEIGHT_MIN, weight.leader());
  }

  /**
   * Returns the store's score for balancing data, assuming {@code moreMib} additional MiB; higher
   * means fuller. With ample free space the score is the data size. With little free space it
   * depends only on the space that remains. In between, the two values are interpolated. The result
   * is divided by the store's region weight.
   */
  public double regionScore(double moreMib) {
    double mib = Math.max(0, storePeers.mib() + influence.of(id()).regionMib() + moreMib);
    return spaceScore(mib, mib - reportedMib) / Math.max(WEIGHT_MIN, weight.region());
  }

  private double spaceScore(double mib, double more) {
    double capacity = status.stats().getCapacity() / (double) (1 << 20);
    if (capacity <= 0) {
      return mib;
    }
    double used = status.stats().getUsedSize() / (double) (1 << 20);
    // Ratio of disk usage to region size, which is below 1 for compressed data.
    double onDisk = used > 1 && reportedMib > 0 ? Math.min(1, used / reportedMib) : 1;
    double available = status.stats().getAvailable() / (double) (1 << 20) - more * onDisk;
    double roomy = capacity * (1 - config.get(ClusterSettings.HIGH_SPACE_RATIO));
    double tight = capacity * (1 - config.get(ClusterSettings.LOW_SPACE_RATIO));
    if (available >= roomy || (storePeers.regions() < FEW_REGIONS && available > AMPLE_FREE_MIB)) {
      return mib;
    }
    double full = FULL - Math.max(0, available);
    if (available <= tight || roomy <= tight) {
      return full;
    }
    return mib + (full - mib) * (roomy - available) / (roomy - tight);
  }
}
