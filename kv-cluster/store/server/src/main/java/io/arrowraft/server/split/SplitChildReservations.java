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
 * Gives a split exclusive access to the regions that it creates. A Raft message may already have
 * created a replica of such a region. Before the split reads that replica's records, it stops the
 * replica or, if the replica is being destroyed, waits until it is gone. The split then restarts
 * the stopped replica; if the split does not happen, the replica is dropped. Confined to the
 * control loop.
 */
public final class SplitChildReservations {
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(10);

  private final ReplicaHost.Directory<?> directory;
  private final EventLoop loop;
  private final TreeSet<Long> expected = new TreeSet<>();

  /**
   * Stopped replicas that were created by a Raft message and that the split may restart, by region
   * id.
   */
  private final Map<Long, Replica> stopped = new TreeMap<>();

  public SplitChildReservations(ReplicaHost.Directory<?> directory, EventLoop loop) {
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
   * @return a future that completes once the split has exclusive access to the replicas of these
   *     regions
   */
  public CompletableFuture<Void> expect(List<Long> regionIds) {
    CompletableFuture<Void> quiet = new CompletableFuture<>();
    loop.execute(
        Async.completing(
            quiet,
            () -> {
              expected.addAll(regionIds);
              quiesceNext(new ArrayDeque<>(regionIds), quiet);
            }));
    return quiet;
  }

  /** Records that the split has restarted a stopped replica. Must be called on the control loop. */
  public void restarted(long regionId) {
    stopped.remove(regionId);
  }

  /**
   * Releases the regions after a split. If the split created no replicas because its parent was
   * destroyed, the stopped replicas are dropped so that a Raft message can create them again. May
   * be called from any thread.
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

  private void quiesceNext(ArrayDeque<Long> regionIds, CompletableFuture<Void> quiet) {
    for (; !regionIds.isEmpty(); regionIds.removeFirst()) {
      Optional<? extends Replica> present = directory.find(regionIds.peekFirst());
      if (present.isPresent()) {
        quiesceFirst(present.get(), regionIds, quiet);
        return;
      }
    }
    quiet.complete(null);
  }

  private void quiesceFirst(
      Replica peer, ArrayDeque<Long> regionIds, CompletableFuture<Void> quiet) {
    Runnable next = Async.completing(quiet, () -> quiesceNext(regionIds, quiet));
    quiesce(peer)
        .whenComplete(
            (busy, failure) ->
                loop.execute(
                    () -> {
                      if (failure != null) {
                        quiet.completeExceptionally(failure);
                      } else if (busy) {
                        loop.schedule(RETRY_INTERVAL, next);
                      } else {
                        regionIds.removeFirst();
                        next.run();
                      }
                    }));
  }

  /**
   * Stops the replica if it has no data.
   *
   * @return whether the split must wait: the replica is either being destroyed, and its log must be
   *     deleted before a new one is created, or it is installing a snapshot, which cannot be
   *     aborted
   */
  private CompletableFuture<Boolean> quiesce(Replica peer) {
    CompletableFuture<Boolean> mustWait = new CompletableFuture<>();
    peer.loop()
        .execute(
            Async.completing(
                mustWait,
                () -> {
                  boolean empty = peer.region() == null;
                  boolean busy =
                      peer.lifecycle().isLeaving() || (empty && peer.group().awaitsSnapshot());
                  CompletableFuture<Void> atRest = CompletableFuture.completedFuture(null);
                  if (!busy && empty) {
                    peer.lifecycle().close();
                    loop.execute(() -> stopped.put(peer.regionId(), peer));
                    // Wait for pending log writes, so that the restarted replica sees any vote that
                    // this one has cast.
                    atRest = peer.lifecycle().logWritesDrained();
                  }
                  atRest.thenRun(() -> peer.applyLoop().execute(() -> mustWait.complete(busy)));
                }));
    return mustWait;
  }
}
