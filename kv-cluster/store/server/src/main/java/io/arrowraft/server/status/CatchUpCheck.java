package io.arrowraft.server.status;

import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RegionStore;
import io.arrowraft.server.region.RegionView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Determines whether a store has caught up after its start, so that the next store can be stopped.
 * A lagging follower does not know its lag, so the check opens a replica read on each region, which
 * completes only when the replica has applied the leader's commit index.
 *
 * <p>A replica that has caught up once is not checked again. Otherwise the failure of other stores
 * would make this one appear unready. Thread-safe.
 */
public final class CatchUpCheck {
  private static final int CONCURRENT_READS = 128;
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(3);

  private final RegionStore store;
  private final TimeSource time;
  private final Set<Long> unconfirmed = new ConcurrentSkipListSet<>();
  private final AtomicBoolean checking = new AtomicBoolean();

  /** Creates the check for the replicas that the store has now. */
  public CatchUpCheck(RegionStore store, TimeSource time) {
    this.store = store;
    this.time = time;
    store.regions().forEach(view -> unconfirmed.add(view.region().getId()));
  }

  /**
   * Returns the number of replicas that are not known to have caught up, and checks them in the
   * background. Without calls there are no checks, which would wake hibernating regions.
   */
  public int remaining() {
    if (!unconfirmed.isEmpty() && checking.compareAndSet(false, true)) {
      List<Long> regions = List.copyOf(unconfirmed);
      CompletableFuture<Void> round = CompletableFuture.completedFuture(null);
      for (int from = 0; from < regions.size(); from += CONCURRENT_READS) {
        List<Long> batch = regions.subList(from, Math.min(regions.size(), from + CONCURRENT_READS));
        round =
            round.thenCompose(
                previous ->
                    CompletableFuture.allOf(
                        batch.stream().map(this::check).toArray(CompletableFuture<?>[]::new)));
      }
      round.whenComplete((done, failure) -> checking.set(false));
    }
    return unconfirmed.size();
  }

  private CompletableFuture<Boolean> check(long regionId) {
    Optional<RegionView> view = store.region(regionId);
    if (view.isEmpty()) {
      // The replica has been moved away or merged.
      return CompletableFuture.completedFuture(unconfirmed.remove(regionId));
    }
    RegionContext read =
        new RegionContext(
            regionId,
            view.get().region().getRegionEpoch(),
            view.get().peer(),
            0,
            true,
            Deadline.after(READ_TIMEOUT, time));
    return store
        .snapshot(read)
        .handle(
            (snapshot, notYet) -> {
              if (notYet != null) {
                return false;
              }
              snapshot.close();
              return unconfirmed.remove(regionId);
            })
        .toCompletableFuture();
  }
}
