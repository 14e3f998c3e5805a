package io.arrowraft.server.peer;

import io.arrowraft.config.Configuration;
import io.arrowraft.server.replica.ReplicaHost;
import io.arrowraft.server.settings.RaftSettings;
import io.arrowraft.server.settings.StoreSettings;
import io.arrowraft.server.snapshot.SnapshotLimits;
import io.arrowraft.server.split.LoadSplitConfig;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.Objects;

/**
 * Limits and intervals for a store's regions.
 *
 * @param splitBytes target region size after a split; a region is split when it reaches 1.5 times
 *     this size
 * @param splitKeys target number of keys after a split, with the same 1.5 times threshold
 * @param loadSplit thresholds for load-based splits
 * @param splitCheckInterval how often regions with new writes are checked for splitting
 * @param entryBytesMax maximum size of a write
 * @param requestsPerRegionMax maximum number of in-flight requests per region on this store
 * @param snapshots resource limits for snapshots
 * @param sweepInterval how often waiting requests are checked for expired deadlines
 * @param logCheckInterval how often logs are checked for compaction
 * @param logEntriesKept number of applied entries retained in a log for lagging followers
 * @param logEntriesMax maximum follower lag in entries; a follower that is further behind gets a
 *     snapshot
 * @param staleAfter time without a known leader after which a replica checks with the placement
 *     driver whether it is still a member of its region
 * @param supervision health monitoring settings for replicas and the disk
 */
@RecordBuilder
public record RegionConfig(
    long splitBytes,
    long splitKeys,
    LoadSplitConfig loadSplit,
    Duration splitCheckInterval,
    long entryBytesMax,
    int requestsPerRegionMax,
    SnapshotLimits snapshots,
    Duration sweepInterval,
    Duration logCheckInterval,
    long logEntriesKept,
    long logEntriesMax,
    Duration staleAfter,
    Supervision supervision)
    implements RegionConfigBuilder.With, ReplicaHost.Limits {
  public RegionConfig {
    Objects.requireNonNull(loadSplit, "loadSplit");
    Objects.requireNonNull(supervision, "supervision");
    if (splitKeys < 2) {
      throw new IllegalArgumentException("splitKeys must be at least 2, but is " + splitKeys);
    }
    Objects.requireNonNull(snapshots, "snapshots");
    if (splitBytes < 1 || entryBytesMax < 1) {
      throw new IllegalArgumentException(
          "Sizes must be positive: splitBytes=" + splitBytes + ", entryBytesMax=" + entryBytesMax);
    }
    if (requestsPerRegionMax < 1) {
      throw new IllegalArgumentException(
          "requestsPerRegionMax must be positive, but is " + requestsPerRegionMax);
    }
    if (logEntriesKept < 0 || logEntriesMax <= logEntriesKept) {
      throw new IllegalArgumentException(
          "Log limits must satisfy 0 <= logEntriesKept < logEntriesMax, but are "
              + logEntriesKept
              + ", "
              + logEntriesMax);
    }
  }

  /** Returns the defaults, which do not depend on the machine. */
  public static RegionConfig defaults() {
    return from(StoreSettings.fixed());
  }

  public static RegionConfig from(Configuration settings) {
    return new RegionConfig(
        settings.get(RaftSettings.SPLIT_SIZE),
        settings.get(RaftSettings.SPLIT_KEYS),
        LoadSplitConfig.from(settings),
        settings.get(RaftSettings.SPLIT_CHECK_INTERVAL),
        settings.get(RaftSettings.ENTRY_SIZE),
        8192,
        SnapshotLimits.from(settings),
        Duration.ofMillis(50),
        settings.get(RaftSettings.LOG_GC_INTERVAL),
        settings.get(RaftSettings.LOG_ENTRIES_KEPT),
        settings.get(RaftSettings.LOG_ENTRIES_MAX),
        settings.get(RaftSettings.LEADER_MISSING_AFTER),
        Supervision.from(settings));
  }

  /** Returns a copy with different split thresholds. */
  public RegionConfig withSplits(long bytes, long keys, LoadSplitConfig load) {
    return with().splitBytes(bytes).splitKeys(keys).loadSplit(load).build();
  }

  /** Returns a copy with different log compaction settings and stale replica timeout. */
  public RegionConfig withLog(Duration checkInterval, long kept, long max, Duration stale) {
    return with()
        .logCheckInterval(checkInterval)
        .logEntriesKept(kept)
        .logEntriesMax(max)
        .staleAfter(stale)
        .build();
  }
}
