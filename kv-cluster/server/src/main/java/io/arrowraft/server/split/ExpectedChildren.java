package io.arrowraft.server.split;

import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.server.replica.Replica;
import io.arrowraft.server.replica.ReplicaHost;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps a split apart from everything else that could happen to the regions it creates. A replica
 * of such a region may be here already, made by a message; it is stopped, or its end awaited,
 * before the split looks at the records of its region on another apply loop. A replica that was
 * stopped is started over by the split, or let go of if there is none. Owned by the control loop.
 */
public final class ExpectedChildren {
  private static final Duration LOOK_AGAIN = Duration.ofMillis(10);

  private final ReplicaHost.Directory<?> directory;
  private final EventLoop loop;
  private final TreeSet<Long> expected = new TreeSet<>();

  /** By region: replicas made by a message that are stopped, and that the split may start over. */
  private final Map<Long, Replica> stopped = new TreeMap<>();

  public ExpectedChildren(ReplicaHost.Directory<?> directory, EventLoop loop) {
    this.directory = directory;
    this.loop = loop;
  }

  public boolean contains(long regionId) {
    return expected.contains(regionId);
  }

  /**
   * Reserves the regions. Callable from any thread. The caller must call {@link #done} afterwards,
   * even if the result fails.
   *
   * @return completes when nothing else touches the replicas of these regions
   */
  public CompletableFuture<Void> expect(List<Long> regionIds) {
    CompletableFuture<Void> quiet = new CompletableFuture<>();
    loop.execute(
        Async.completing(
            quiet,
            () -> {
              expected.addAll(regionIds);
              settleNext(new ArrayDeque<>(regionIds), quiet);
            }));
    return quiet;
  }

  /** The split goes on from the replica that was stopped. On the control loop. */
  public void startedOver(long regionId) {
    stopped.remove(regionId);
  }

  /**
   * The split is over. If it made no replicas, since the one that it would have divided is gone, a
   * message must be able to make those again that were stopped for it. Any thread.
   */
  public void done(List<Long> regionIds) {
    loop.execute(
        () -> {
          for (long regionId : regionIds) {
            expected.remove(regionId);
            Optional.ofNullable(stopped.remove(regionId)).ifPresent(directory::remove);
          }
        });
  }

  private void settleNext(ArrayDeque<Long> regionIds, CompletableFuture<Void> quiet) {
    for (; !regionIds.isEmpty(); regionIds.removeFirst()) {
      Optional<? extends Replica> present = directory.find(regionIds.peekFirst());
      if (present.isPresent()) {
        settleFirst(present.get(), regionIds, quiet);
        return;
      }
    }
    quiet.complete(null);
  }

  private void settleFirst(
      Replica peer, ArrayDeque<Long> regionIds, CompletableFuture<Void> quiet) {
    Runnable next = Async.completing(quiet, () -> settleNext(regionIds, quiet));
    settle(peer)
        .whenComplete(
            (busy, failure) ->
                loop.execute(
                    () -> {
                      if (failure != null) {
                        quiet.completeExceptionally(failure);
                      } else if (busy) {
                        loop.schedule(LOOK_AGAIN, next);
                      } else {
                        regionIds.removeFirst();
                        next.run();
                      }
                    }));
  }

  /**
   * Stops the replica if it has no data.
   *
   * @return whether it has to be waited for: it is on its way out, and its log must be gone before
   *     there is another, or it takes in a snapshot, from which there is no way back
   */
  private CompletableFuture<Boolean> settle(Replica peer) {
    CompletableFuture<Boolean> settled = new CompletableFuture<>();
    peer.loop()
        .execute(
            Async.completing(
                settled,
                () -> {
                  boolean empty = peer.region() == null;
                  boolean busy = peer.end().isLeaving() || (empty && peer.group().awaitsSnapshot());
                  CompletableFuture<Void> atRest = CompletableFuture.completedFuture(null);
                  if (!busy && empty) {
                    peer.end().close();
                    loop.execute(() -> stopped.put(peer.regionId(), peer));
                    // A vote that it gives now is for its successor to know.
                    atRest = peer.end().settled();
                  }
                  atRest.thenRun(() -> peer.applyLoop().execute(() -> settled.complete(busy)));
                }));
    return settled;
  }
}
