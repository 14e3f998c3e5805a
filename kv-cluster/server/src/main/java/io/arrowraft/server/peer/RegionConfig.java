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
 * Limits and intervals of a store's regions.
 *
 * @param splitBytes the size that regions are cut to; one grows to half as much again before
 * @param splitKeys the number of keys that regions are cut to, likewise
 * @param loadSplit when a region is split because it is busy
 * @param splitCheckInterval how often regions that were written to are looked at
 * @param entryBytesMax the largest write
 * @param requestsPerRegionMax requests to one region that may be under way on this store
 * @param snapshots what snapshots may take
 * @param sweepInterval how often waiting requests are checked for their deadlines
 * @param logCheckInterval how often logs are looked at for what can be compacted
 * @param logEntriesKept applied entries that stay in a log for followers that lag
 * @param logEntriesMax a follower that lags further gets a snapshot
 * @param staleAfter a replica that has known no leader for so long asks the placement driver
 *     whether it still belongs to its region
 * @param supervision what is watched of replicas and disk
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
      throw new IllegalArgumentException(
          "a region of one key cannot be split: splitKeys=" + splitKeys);
    }
    Objects.requireNonNull(snapshots, "snapshots");
    if (splitBytes < 1 || entryBytesMax < 1) {
      throw new IllegalArgumentException(
          "sizes must be positive: splitBytes=" + splitBytes + ", entryBytesMax=" + entryBytesMax);
    }
    if (requestsPerRegionMax < 1) {
      throw new IllegalArgumentException(
          "requestsPerRegionMax must be positive, is " + requestsPerRegionMax);
    }
    if (logEntriesKept < 0 || logEntriesMax <= logEntriesKept) {
      throw new IllegalArgumentException(
          "need 0 <= logEntriesKept < logEntriesMax: " + logEntriesKept + ", " + logEntriesMax);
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

  /** The same with other reasons to split. */
  public RegionConfig withSplits(long bytes, long keys, LoadSplitConfig load) {
    return with().splitBytes(bytes).splitKeys(keys).loadSplit(load).build();
  }

  /** The same with other bounds of the log and of the time before a silent replica asks. */
  public RegionConfig withLog(Duration checkInterval, long kept, long max, Duration stale) {
    return with()
        .logCheckInterval(checkInterval)
        .logEntriesKept(kept)
        .logEntriesMax(max)
        .staleAfter(stale)
        .build();
  }
}
