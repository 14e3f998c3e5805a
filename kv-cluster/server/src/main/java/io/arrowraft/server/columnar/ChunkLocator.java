package io.arrowraft.server.columnar;

import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import io.arrowraft.proto.store.ChunkSummary;
import io.arrowraft.proto.store.ListChunksRequest;
import io.arrowraft.proto.store.ListChunksResponse;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.Timer;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.storage.mvcc.ReadView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds a follower that has the chunks for a scan when the leader has none. It queries the
 * followers for every such scan, so the result is current and names a store that responds.
 * Thread-safe.
 */
public final class ChunkLocator {
  private static final Logger LOG = LoggerFactory.getLogger(ChunkLocator.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final Duration SKIP_AFTER_TIMEOUT = Duration.ofSeconds(30);

  /** Lists the chunks of another store. */
  @FunctionalInterface
  public interface OtherStores {
    CompletionStage<ListChunksResponse> listChunks(long storeId, ListChunksRequest request);
  }

  private final ColumnarTier tier;
  private final OtherStores stores;
  private final EventLoop timers;
  private final TimeSource time;

  /** The time of the last timeout, by store id. */
  private final Map<Long, Long> timedOut = new ConcurrentHashMap<>();

  public ChunkLocator(ColumnarTier tier, OtherStores stores, EventLoop timers, TimeSource time) {
    this.tier = tier;
    this.stores = stores;
    this.timers = timers;
    this.time = time;
  }

  /**
   * Returns the follower that should run a plan, or empty if this replica should. Never fails, and
   * completes within one second.
   *
   * @param range the plan's first range of unencoded keys
   */
  public CompletableFuture<Optional<Peer>> locate(
      RegionView replica, PlanRequest plan, ReadView view, KeyRange range) {
    long regionId = replica.region().getId();
    if (!replica.isLeader()
        || !tier.lacksChunks(plan, view, regionId, replica.approximateKeys(), range)) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    timedOut.values().removeIf(at -> time.nanos() - at > SKIP_AFTER_TIMEOUT.toNanos());
    ListChunksRequest request =
        ListChunksRequest.newBuilder()
            .setTableId(plan.plan().scan().tableId())
            .addRegionIds(regionId)
            .setListedOnly(true)
            .build();
    List<Peer> followers =
        replica.region().getPeersList().stream()
            .filter(peer -> peer.getRole() != PeerRole.Learner)
            .filter(peer -> peer.getId() != replica.peer().getId())
            .filter(peer -> !timedOut.containsKey(peer.getStoreId()))
            .toList();
    // Prefer the first follower in the region's order, so that repeated scans use the same one.
    CompletableFuture<Optional<Peer>> found = CompletableFuture.completedFuture(Optional.empty());
    for (Peer follower : followers) {
      CompletableFuture<Optional<Peer>> next = query(follower, request);
      found =
          found.thenCompose(
              earlier -> earlier.isPresent() ? CompletableFuture.completedFuture(earlier) : next);
    }
    return found;
  }

  private CompletableFuture<Optional<Peer>> query(Peer follower, ListChunksRequest request) {
    CompletableFuture<Optional<Peer>> result = new CompletableFuture<>();
    Timer timer =
        timers.schedule(
            TIMEOUT,
            () -> {
              timedOut.put(follower.getStoreId(), time.nanos());
              result.complete(Optional.empty());
            });
    stores
        .listChunks(follower.getStoreId(), request)
        .whenComplete(
            (response, failure) -> {
              timer.cancel();
              if (failure != null) {
                LOG.debug("Failed to list the chunks of store {}", follower.getStoreId(), failure);
              } else {
                timedOut.remove(follower.getStoreId());
              }
              result.complete(
                  Optional.of(follower)
                      .filter(any -> failure == null && hasRows(response, request)));
            });
    return result;
  }

  private static boolean hasRows(ListChunksResponse response, ListChunksRequest request) {
    long regionId = request.getRegionIds(0);
    return response.getRegionsOrDefault(regionId, ChunkSummary.getDefaultInstance()).getRows() > 0;
  }
}
