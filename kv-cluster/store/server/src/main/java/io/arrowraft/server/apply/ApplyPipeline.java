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
import io.arrowraft.server.snapshot.SnapshotTransfers;
import io.arrowraft.server.split.SplitChildReservations;
import io.arrowraft.server.state.RegionSizeStats;
import io.arrowraft.server.state.Tombstones;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The part of a replica that runs on its apply loop. It applies committed entries, waits when an
 * entry depends on other replicas on the store, and writes the tombstone when the replica is
 * destroyed. It passes only immutable results to the region's event loop.
 */
public final class ApplyPipeline implements SnapshotTransfers.Pipeline {
  private static final long CATCH_UP_BYTES = 4L << 20;

  private final Replica peer;
  private final ReplicaHost<?> host;
  private final Wiring store;
  private final Listener listener;
  private final ApplyQueue queue;

  /**
   * Completes when this replica has caught up as the source of a merge; null if no catch-up has
   * started.
   */
  private CompletableFuture<MergeSource> catchingUp;

  /**
   * A source that has stopped for a merge that this replica was closed before applying; or null.
   */
  private MergeSource unusedSource;

  /** Applies the committed entries. Null while the replica has no data. */
  private RegionApplier applier;

  /** Whether the tombstone has been written. */
  private boolean destroyed;

  /** Store components shared by all pipelines. */
  public record Wiring(
      ReplicaHost<?> host,
      ConsistencyListener consistency,
      SourceCatchUp sources,
      SplitChildReservations children) {}

  /** Receives apply results on the region's event loop. */
  public interface Listener {
    /**
     * Handles the result of applying a run of entries.
     *
     * @param committed entries whose proposals still await their outcomes; empty if the proposals
     *     are already completed
     */
    void onApplied(ApplyResult result, List<CommittedEntry<Proposal>> committed);
  }

  /**
   * Creates the pipeline of a replica.
   *
   * @param start the replica's region, or empty if the replica is waiting for its first snapshot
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
   * Returns the merge that the region has prepared, if any. The thread that creates the pipeline
   * may call this before the pipeline is in use.
   */
  public Optional<MergeState> merging() {
    return Optional.ofNullable(applier).flatMap(RegionApplier::merging);
  }

  /** Queues committed entries to be applied. May be called from any thread. */
  public void committed(List<CommittedEntry<Proposal>> entries) {
    meters().queued(entries);
    long handedOver = time().nanos();
    queue.submit(
        () -> {
          meters().dequeued(time().nanos() - handedOver);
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
  public void suspend() {
    queue.suspend();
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

  /**
   * Returns how long applying has been suspended, or zero if it is not. May be called from any
   * thread.
   */
  public Duration suspendedFor() {
    return queue.suspendedFor();
  }

  /** Replaces the region's estimated size statistics with the result of a scan. */
  public void correctCounts(RegionSizeStats scanned) {
    applier.correctCounts(scanned);
  }

  @Override
  public boolean isDestroyed() {
    return destroyed || (applier != null && applier.isDestroyed());
  }

  /** Durably deletes the replica's data and writes a tombstone with the epoch of {@code last}. */
  public void destroy(Region last) {
    if (applier != null) {
      applier.destroy(last);
    } else if (Tombstones.put(host.engine(), last, peer.peerId())) {
      host.observers().publish(new RegionEvent.Destroyed(last));
    }
    destroyed = true;
  }

  /** Closes the pipeline after another replica has written this replica's tombstone. */
  public void onTombstoneWritten() {
    destroyed = true;
    close();
    releaseUnusedSource();
  }

  private void onSourceUnused(MergeSource source) {
    unusedSource = source;
    releaseUnusedSource();
  }

  /** The source has stopped for good, so it would otherwise block its range until a restart. */
  private void releaseUnusedSource() {
    if (unusedSource != null && isDestroyed()) {
      store.sources().abandoned(unusedSource.state());
      unusedSource = null;
    }
  }

  /** Stops applying entries. Must be called on the apply loop. */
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
    reportApplied(result, committed);
    result
        .awaited()
        .ifPresent(
            awaited ->
                await(awaited, committed.subList(result.outcomes().size(), committed.size())));
  }

  /**
   * Reports an apply result to the waiting proposals and the listener.
   *
   * @param committed the committed entries, starting with the ones that were applied
   */
  private void reportApplied(ApplyResult result, List<CommittedEntry<Proposal>> committed) {
    if (result.changedDataOnly()) {
      // The writes are already visible to readers, so the proposals can complete without waiting
      // for the region's event loop.
      peer.requests().completeProposals(result.outcomes(), committed);
      peer.loop().executeLazily(() -> listener.onApplied(result, List.of()));
      if (peer.group().awaitsApplied()) {
        peer.loop().execute(() -> {});
      }
    } else {
      peer.loop().execute(() -> listener.onApplied(result, committed));
    }
  }

  private void await(ApplyDependency awaited, List<CommittedEntry<Proposal>> rest) {
    queue.suspend();
    if (awaited instanceof ApplyDependency.Source source) {
      long sourceId = source.merge().getSource().getId();
      store
          .sources()
          .source(peer, source.merge())
          .whenComplete(
              (ready, failure) -> {
                if (failure == null && !host.corruptReplicas().contains(sourceId)) {
                  queue.resume(() -> resumeMerge(ready, rest), () -> onSourceUnused(ready));
                } else {
                  // Data from a corrupt source must not be merged into this region.
                  requestReplacement(
                      "merge source region "
                          + sourceId
                          + " is corrupt or unavailable on this store");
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
      // The queue is never resumed: this replica applies no further entries.
      requestReplacement(replacement.reason());
      if (catchingUp != null) {
        catchingUp.completeExceptionally(new IllegalStateException(replacement.reason()));
      }
    }
  }

  private void requestReplacement(String reason) {
    host.corruptReplicas().report(peer.regionId(), peer.peerId(), reason);
  }

  private void resumeMerge(MergeSource ready, List<CommittedEntry<Proposal>> rest) {
    if (isDestroyed()) {
      // The source region was merged into this region, whose replica has since been removed from
      // this store.
      store.sources().obsolete(ready.state());
      return;
    }
    applier.sourceIsReady(ready);
    apply(rest);
  }

  /**
   * Resumes applying at a split entry after the attempt to reserve its new regions.
   *
   * @param failure the reason the reservation failed, or null; a failure restarts this replica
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
      // Release the reservation only after the replicas created by the split are registered.
      peer.loop().execute(() -> store.children().done(children));
    }
  }

  /**
   * Applies the remaining log of a merge source, up to the entry that prepared the merge. Entries
   * that all replicas are known to have are read from the local log, and the rest from the merge
   * command. May be called from any thread.
   *
   * <p>The Raft group is closed, and missing entries are not appended to the log. If the store
   * crashes before the source is destroyed, the source's state is ahead of its log, as it is after
   * a snapshot.
   */
  public void catchUp(
      CommitMergeCommand merge, LogStore logs, CompletableFuture<MergeSource> done) {
    queue.submit(() -> catchUpStep(merge, logs, done));
  }

  private void catchUpStep(
      CommitMergeCommand merge, LogStore logs, CompletableFuture<MergeSource> done) {
    catchingUp = done;
    try {
      applyNextCatchUpBatch(merge, logs, done);
    } catch (RuntimeException failure) {
      done.completeExceptionally(failure);
      throw failure;
    }
  }

  private void applyNextCatchUpBatch(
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
    meters().queued(committed);
    queue.next(() -> catchUpStep(merge, logs, done));
    apply(committed);
  }
}
