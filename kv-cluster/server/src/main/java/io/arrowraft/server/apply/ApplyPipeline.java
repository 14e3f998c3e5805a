package io.arrowraft.server.apply;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.ApplyState;
import io.arrowraft.proto.store.CommitMergeCommand;
import io.arrowraft.proto.store.MergeState;
import io.arrowraft.raft.CommittedEntry;
import io.arrowraft.raft.core.Entry;
import io.arrowraft.raft.log.LogStore;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.server.consistency.ConsistencyListener;
import io.arrowraft.server.merge.MergeSource;
import io.arrowraft.server.merge.SourceCatchUp;
import io.arrowraft.server.region.RegionEvent;
import io.arrowraft.server.replica.ApplyMeters;
import io.arrowraft.server.replica.Proposal;
import io.arrowraft.server.replica.Replica;
import io.arrowraft.server.replica.ReplicaHost;
import io.arrowraft.server.snapshot.SnapshotTraffic;
import io.arrowraft.server.split.ExpectedChildren;
import io.arrowraft.server.state.Counts;
import io.arrowraft.server.state.Tombstones;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The half of a replica that its apply loop owns: applies what the group commits, waits where an
 * entry concerns other replicas of the store, and writes the replica's end. The region's loop hears
 * of it by immutable results alone.
 */
public final class ApplyPipeline implements SnapshotTraffic.Pipeline {
  private static final long CATCH_UP_BYTES = 4L << 20;

  private final Replica peer;
  private final ReplicaHost<?> host;
  private final Wiring store;
  private final Listener listener;
  private final ApplyQueue queue;

  /** The merge whose source this replica is being brought to the end for; null if none is. */
  private CompletableFuture<MergeSource> catchingUp;

  /** Null while the replica has no data. */
  private RegionApplier applier;

  /** The tombstone is written. */
  private boolean destroyed;

  /** The parts of a store that all its pipelines share. */
  public record Wiring(
      ReplicaHost<?> host,
      ConsistencyListener consistency,
      SourceCatchUp sources,
      ExpectedChildren children) {}

  /** Receiver of what applying did. On the region's loop. */
  public interface Listener {
    /**
     * @param committed whose proposals wait for their outcomes; empty if they have been told
     */
    void onApplied(ApplyResult result, List<CommittedEntry<Proposal>> committed);
  }

  /**
   * @param start the replica's region, or empty while it waits for its first snapshot
   */
  public ApplyPipeline(
      Wiring store, Replica peer, Listener listener, Optional<Region> start, ApplyState applied) {
    this.peer = peer;
    this.host = store.host();
    this.store = store;
    this.listener = listener;
    this.queue = new ApplyQueue(peer.applyLoop(), host.environment().time());
    this.applier = start.map(region -> newApplier(region, applied)).orElse(null);
  }

  private RegionApplier newApplier(Region region, ApplyState applied) {
    return new RegionApplier(
        new RegionApplier.Wiring(
            host.engine(),
            host.observers(),
            host.storeId(),
            host.safePoint(),
            store.consistency(),
            host.environment().faults()),
        peer.peerId(),
        region,
        applied);
  }

  /**
   * The merge that the region is prepared for; whoever makes the pipeline may ask before it is
   * used.
   */
  public Optional<MergeState> merging() {
    return Optional.ofNullable(applier).flatMap(RegionApplier::merging);
  }

  /** Any thread. */
  public void committed(List<CommittedEntry<Proposal>> entries) {
    meters().handedOver(entries);
    long handedOver = time().nanos();
    queue.submit(
        () -> {
          meters().takenUp(time().nanos() - handedOver);
          apply(entries);
        });
  }

  private ApplyMeters meters() {
    return host.meters().apply();
  }

  private TimeSource time() {
    return host.environment().time();
  }

  @Override
  public void run(Runnable task) {
    queue.submit(task);
  }

  @Override
  public void hold() {
    queue.hold();
  }

  @Override
  public void resume(Runnable task) {
    queue.resume(task);
  }

  @Override
  public Optional<Region> region() {
    return Optional.ofNullable(applier).map(RegionApplier::region);
  }

  @Override
  public void restore(Region region, ApplyState applied) {
    if (applier == null) {
      applier = newApplier(region, applied);
    } else {
      applier.reset(region, applied);
    }
  }

  /** Returns how long applying has been suspended; zero if it is not. Any thread. */
  public Duration suspendedFor() {
    return queue.heldFor();
  }

  /** Replaces the estimates by what a scan found. */
  public void correctCounts(Counts scanned) {
    applier.correctCounts(scanned);
  }

  @Override
  public boolean isDestroyed() {
    return destroyed || (applier != null && applier.isDestroyed());
  }

  /** Removes the replica's data and leaves a tombstone with the epoch of {@code last}, durably. */
  public void destroy(Region last) {
    if (applier != null) {
      applier.destroy(last);
    } else if (Tombstones.put(host.engine(), last, peer.peerId())) {
      host.observers().publish(new RegionEvent.Destroyed(last));
    }
    destroyed = true;
  }

  /** Another replica has written the tombstone. */
  public void onBuried() {
    destroyed = true;
    close();
  }

  /** Nothing is applied any more. On the apply loop. */
  public void close() {
    queue.close();
  }

  private void apply(List<CommittedEntry<Proposal>> committed) {
    List<Entry> entries = new ArrayList<>(committed.size());
    for (CommittedEntry<Proposal> each : committed) {
      entries.add(each.entry());
    }
    long begin = time().nanos();
    ApplyResult result = applier.apply(entries);
    meters().applied(committed.subList(0, result.outcomes().size()), time().nanos() - begin);
    tellApplied(result, committed);
    result
        .awaited()
        .ifPresent(
            awaited ->
                await(awaited, committed.subList(result.outcomes().size(), committed.size())));
  }

  /**
   * Tells what applying did.
   *
   * @param committed begins with the entries that were applied
   */
  private void tellApplied(ApplyResult result, List<CommittedEntry<Proposal>> committed) {
    if (result.changedDataOnly()) {
      // Whoever reads from now on sees it, so nothing on the region's loop need come first.
      peer.requests().settle(result.outcomes(), committed);
      peer.loop().executeLazily(() -> listener.onApplied(result, List.of()));
      if (peer.group().awaitsApplied()) {
        peer.loop().execute(() -> {});
      }
    } else {
      peer.loop().execute(() -> listener.onApplied(result, committed));
    }
  }

  private void await(ApplyDependency awaited, List<CommittedEntry<Proposal>> rest) {
    queue.hold();
    if (awaited instanceof ApplyDependency.Source source) {
      long sourceId = source.merge().getSource().getId();
      store
          .sources()
          .source(peer, source.merge())
          .whenComplete(
              (ready, failure) -> {
                if (failure == null && !host.damaged().contains(sourceId)) {
                  queue.resume(() -> absorb(ready, rest));
                } else {
                  // What a damaged source holds must not become part of this region.
                  replace("region " + sourceId + ", which it takes in, is no use here");
                }
              });
    } else if (awaited instanceof ApplyDependency.Children children) {
      store
          .children()
          .expect(children.regionIds())
          .whenComplete(
              (none, failure) ->
                  queue.resume(
                      () -> split(children.regionIds(), rest, failure),
                      () -> store.children().done(children.regionIds())));
    } else if (awaited instanceof ApplyDependency.Replacement replacement) {
      // Nothing goes on here.
      replace(replacement.reason());
      if (catchingUp != null) {
        catchingUp.completeExceptionally(new IllegalStateException(replacement.reason()));
      }
    }
  }

  private void replace(String reason) {
    host.damaged().report(peer.regionId(), peer.peerId(), reason);
  }

  private void absorb(MergeSource ready, List<CommittedEntry<Proposal>> rest) {
    if (isDestroyed()) {
      // The source has become part of a region that has left this store.
      store.sources().obsolete(ready.state());
      return;
    }
    applier.sourceIsReady(ready);
    apply(rest);
  }

  /**
   * @param failure why the children could not be reserved, or null; it restarts this replica
   */
  private void split(List<Long> children, List<CommittedEntry<Proposal>> rest, Throwable failure) {
    try {
      if (failure != null) {
        throw new IllegalStateException("cannot reserve the new regions of a split", failure);
      }
      if (!isDestroyed()) {
        applier.childrenAreReserved();
        apply(rest);
      }
    } finally {
      // After the replicas that the split has made are known.
      peer.loop().execute(() -> store.children().done(children));
    }
  }

  /**
   * Applies the rest of a source's log up to the entry that prepared its merge: from its own log
   * what all replicas are known to have, then what the merge carries. The group is closed, and the
   * log does not get what it lacks: if a crash comes before the source's end, its state is ahead of
   * its log, as after a snapshot. Any thread.
   */
  public void catchUp(
      CommitMergeCommand merge, LogStore logs, CompletableFuture<MergeSource> done) {
    queue.submit(() -> catchUpStep(merge, logs, done));
  }

  private void catchUpStep(
      CommitMergeCommand merge, LogStore logs, CompletableFuture<MergeSource> done) {
    catchingUp = done;
    try {
      catchUpFurther(merge, logs, done);
    } catch (RuntimeException failure) {
      done.completeExceptionally(failure);
      throw failure;
    }
  }

  private void catchUpFurther(
      CommitMergeCommand merge, LogStore logs, CompletableFuture<MergeSource> done) {

    long applied = applier.appliedIndex();
    if (applied >= merge.getCommit()) {
      done.complete(applier.asMergeSource());
      return;
    }
    List<Entry> entries =
        applied + 1 < merge.getMinIndex()
            ? logs.entries(peer.regionId(), applied + 1, merge.getMinIndex(), CATCH_UP_BYTES)
            : applier.missing(merge);
    List<CommittedEntry<Proposal>> committed = new ArrayList<>(entries.size());
    for (Entry entry : entries) {
      committed.add(new CommittedEntry<>(entry, Optional.empty()));
    }
    meters().handedOver(committed);
    queue.next(() -> catchUpStep(merge, logs, done));
    apply(committed);
  }
}
