package io.arrowraft.server.ingest;

import com.google.protobuf.ByteString;
import io.arrowraft.proto.importsst.SSTMeta;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.LruCache;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.server.region.RegionStore;
import io.arrowraft.server.region.RegionView;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Assigns the TTL start time for streams whose pairs have a TTL but no timestamp.
 *
 * <p>Every store builds its own file from a stream, and the files must be identical, so stores
 * cannot use their local clocks. Instead, the store that leads the region assigns one time per
 * stream, which all stores use. If leadership moves during the upload, two different times may be
 * assigned; the files then differ and the ingest is rejected. Thread-safe.
 */
final class StreamTtlStartTimes {
  /** Number of streams to remember. Older streams are assumed to have finished. */
  private static final int STREAMS_MAX = 10_000;

  private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final RegionStore regions;
  private final ReplicaFiles replicas;
  private final TimeSource time;
  private final EventLoop timers;
  private final LruCache<ByteString, Long> assigned = LruCache.ofEntries(STREAMS_MAX);

  StreamTtlStartTimes(
      RegionStore regions, ReplicaFiles replicas, TimeSource time, EventLoop timers) {
    this.regions = regions;
    this.replicas = replicas;
    this.time = time;
    this.timers = timers;
  }

  /**
   * Returns the TTL start time that this store assigns to an import stream, in seconds since the
   * epoch.
   */
  synchronized long assign(ByteString uuid) {
    return assigned.computeIfAbsent(uuid, first -> time.wallMillis() / 1000);
  }

  /**
   * Fetches the TTL start time that the region's leader assigned to an import stream, in seconds
   * since the epoch. Clients upload right after they have split a region, so this waits until the
   * store knows the region and its leader. Fails if that takes too long, or if the leader does not
   * respond.
   */
  CompletionStage<Long> of(SSTMeta meta) {
    CompletableFuture<Long> leader = new CompletableFuture<>();
    findLeader(meta.getRegionId(), Deadline.after(LEADER_TIMEOUT, time), leader);
    return leader.thenCompose(
        store ->
            store == regions.storeId()
                ? CompletableFuture.completedFuture(assign(meta.getUuid()))
                : replicas.since(store, meta.getUuid()));
  }

  private void findLeader(long regionId, Deadline deadline, CompletableFuture<Long> store) {
    Optional<Peer> leader = regions.region(regionId).flatMap(RegionView::leader);
    if (leader.isPresent()) {
      store.complete(leader.get().getStoreId());
    } else if (deadline.isExpired(time)) {
      store.completeExceptionally(
          new RpcException(
              RpcStatus.UNAVAILABLE,
              "A batch with a ttl but no ts needs a start time from the leader of region "
                  + regionId
                  + ", but this store does not know the leader. Retry the upload."));
    } else {
      timers.schedule(POLL_INTERVAL, () -> findLeader(regionId, deadline, store));
    }
  }
}
