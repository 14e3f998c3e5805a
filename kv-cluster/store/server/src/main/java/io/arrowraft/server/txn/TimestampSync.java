package io.arrowraft.server.txn;

import io.arrowraft.keys.Timestamps;
import io.arrowraft.runtime.Async;
import io.arrowraft.server.region.BusyCause;
import io.arrowraft.server.region.RegionErrors;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.region.RegionStore;
import io.arrowraft.server.region.RegionView;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Synchronises the maximum read timestamp after a leader change or a merge. A newly fetched
 * timestamp is greater than that of every read served by earlier leaders (rule 36). This is done
 * lazily, on the first request that needs it. Every fetched timestamp is also sealed, which sets
 * the commit floor of later locks (rule 32). Thread-safe.
 */
public final class TimestampSync {
  private static final Logger LOG = LoggerFactory.getLogger(TimestampSync.class);

  private final RegionStore regions;
  private final MemoryLocks memoryLocks;
  private final Supplier<? extends CompletionStage<Long>> timestamps;

  /**
   * Creates the synchroniser.
   *
   * @param timestamps fetches a new timestamp from the placement driver
   */
  public TimestampSync(
      RegionStore regions,
      MemoryLocks memoryLocks,
      Supplier<? extends CompletionStage<Long>> timestamps) {
    this.regions = regions;
    this.memoryLocks = memoryLocks;
    this.timestamps = timestamps;
  }

  /**
   * Syncs the maximum read timestamp with the placement driver, unless that was already done in the
   * region's current leader term and epoch version. Never completes exceptionally: if the sync
   * fails, the subsequent command is rejected.
   */
  public CompletionStage<Void> ensure(long regionId) {
    Optional<RegionView> leading = regions.region(regionId).filter(RegionView::isLeader);
    if (leading.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    // Read the term and epoch version before fetching the timestamp, which must be issued after
    // both began.
    long term = leading.get().term();
    long version = leading.get().region().getRegionEpoch().getVersion();
    if (memoryLocks.isSynced(regionId, term, version)) {
      return CompletableFuture.completedFuture(null);
    }
    return timestamps
        .get()
        .handle(
            (timestamp, failure) -> {
              if (failure == null) {
                memoryLocks.observeRead(timestamp);
                memoryLocks.seal(timestamp);
                memoryLocks.synced(regionId, term, version);
              } else {
                LOG.debug(
                    "Failed to fetch a timestamp to sync max_ts: region={}", regionId, failure);
              }
              return null;
            });
  }

  /**
   * Returns an upper bound on the timestamps of the reads that preceded a leader's snapshot, under
   * any leader. If none is known yet, starts the sync and returns 0.
   */
  public long maxTimestamp(RegionSnapshot snapshot) {
    long regionId = snapshot.region().getId();
    if (memoryLocks.isSynced(
        regionId, snapshot.term(), snapshot.region().getRegionEpoch().getVersion())) {
      return memoryLocks.maxTimestamp();
    }
    ensure(regionId);
    return 0;
  }

  /**
   * Seals the timestamps of the reads so far, before a prewrite. The maximum read timestamp cannot
   * be sealed itself, because a client may have read in the future.
   */
  public CompletionStage<Void> sealReads(long startTs) {
    long readTs = memoryLocks.maxTimestamp();
    boolean covered = isSealed(readTs) || !Timestamps.isAfter(readTs, startTs);
    return covered ? CompletableFuture.completedFuture(null) : sealNow();
  }

  /** Seals a timestamp, and returns false if the placement driver has not reached it yet. */
  public CompletionStage<Boolean> seal(long readTs) {
    return isSealed(readTs)
        ? CompletableFuture.completedFuture(true)
        : sealNow().thenApply(fetched -> isSealed(readTs));
  }

  private boolean isSealed(long readTs) {
    return !Timestamps.isAfter(readTs, memoryLocks.sealedTs());
  }

  private CompletionStage<Void> sealNow() {
    return timestamps
        .get()
        .handle(
            (timestamp, failure) -> {
              if (failure != null) {
                throw RegionErrors.serverIsBusy(
                    BusyCause.DEPENDENCY_UNAVAILABLE,
                    "the placement driver did not return a timestamp: "
                        + Async.cause(failure).getMessage());
              }
              memoryLocks.seal(timestamp);
              return null;
            });
  }
}
