package io.arrowraft.server.stale;

import io.arrowraft.keys.KeyRange;
import io.arrowraft.proto.stale.CloseTimestampRequest;
import io.arrowraft.proto.stale.CloseTimestampResponse;
import io.arrowraft.proto.stale.ReplicaState;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.server.region.RegionStore;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.server.txn.MemoryLocks;
import io.arrowraft.server.txn.RegionBounds;
import io.arrowraft.server.txn.TimestampSync;
import io.arrowraft.storage.mvcc.ReadView;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Closes a timestamp in the regions that this store leads. */
public final class TimestampCloser {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
  private static final int POLLS_MAX = 50;

  private final RegionStore regions;
  private final MemoryLocks memoryLocks;
  private final TimestampSync sync;
  private final EventLoop loop;

  public TimestampCloser(
      RegionStore regions, MemoryLocks memoryLocks, TimestampSync sync, EventLoop loop) {
    this.regions = regions;
    this.memoryLocks = memoryLocks;
    this.sync = sync;
    this.loop = loop;
  }

  /**
   * Closes a timestamp, unless it is in the future. Sealing it also lets stale reads pass the locks
   * of later two-phase commits. May be called from any thread.
   */
  CompletableFuture<CloseTimestampResponse> close(CloseTimestampRequest request) {
    return Async.on(loop, sync.seal(request.getTimestamp()).toCompletableFuture())
        .thenCompose(
            issued -> {
              if (!issued) {
                return CompletableFuture.completedFuture(
                    CloseTimestampResponse.getDefaultInstance());
              }
              memoryLocks.observeRead(request.getTimestamp());
              return respond(request, POLLS_MAX);
            });
  }

  /**
   * Waits for the commits that are being replicated at or below the timestamp. A busy region always
   * has some at first, but no more can start.
   */
  private CompletableFuture<CloseTimestampResponse> respond(
      CloseTimestampRequest request, int pollsLeft) {
    ReadView view = ReadView.at(request.getTimestamp());
    boolean isDrained = !isBlocked(KeyRange.ALL, view);
    if (!isDrained && pollsLeft > 0) {
      CompletableFuture<Void> paused = new CompletableFuture<>();
      loop.schedule(POLL_INTERVAL, () -> paused.complete(null));
      return paused.thenCompose(none -> respond(request, pollsLeft - 1));
    }
    CloseTimestampResponse.Builder response = CloseTimestampResponse.newBuilder();
    for (long regionId : request.getRegionIdsList()) {
      RegionView replica = regions.region(regionId).orElse(null);
      if (replica == null) {
        continue;
      }
      ReplicaState.Builder state =
          response.addReplicasBuilder().setRegionId(regionId).setTerm(replica.term());
      // The index must be read after the locks, which are released once their entry is applied.
      if (isDrained || !isBlocked(RegionBounds.of(replica.region()).userKeys(), view)) {
        regions
            .leadership(regionId)
            .ifPresent(
                leader ->
                    state
                        .setTerm(leader.term())
                        .setEpoch(replica.region().getRegionEpoch())
                        .setCommitIndex(leader.commitIndex())
                        .setLeased(leader.isLeased()));
      }
    }
    return CompletableFuture.completedFuture(response.build());
  }

  private boolean isBlocked(KeyRange keys, ReadView view) {
    return memoryLocks.blocking(keys.start(), keys.end(), view).isPresent();
  }
}
