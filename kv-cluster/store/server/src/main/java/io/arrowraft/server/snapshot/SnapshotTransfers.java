package io.arrowraft.server.snapshot;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.ApplyState;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.proto.store.SnapshotManifest;
import io.arrowraft.raft.core.Message;
import io.arrowraft.raft.core.RaftSnapshot;
import io.arrowraft.raft.transport.RaftEnvelope;
import io.arrowraft.raft.transport.SnapshotSink;
import io.arrowraft.raft.transport.SnapshotSource;
import io.arrowraft.runtime.Invariant;
import io.arrowraft.runtime.InvariantViolation;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.server.region.RegionErrors;
import io.arrowraft.server.region.RegionEvent;
import io.arrowraft.server.replica.PeerChanges;
import io.arrowraft.server.replica.Replica;
import io.arrowraft.server.replica.ReplicaHost;
import io.arrowraft.storage.engine.EngineException;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the outgoing and incoming snapshots of the replicas on one region loop. Confined to that
 * loop.
 */
public final class SnapshotTransfers {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotTransfers.class);

  /** How long a snapshot may wait to be sent or installed before it is discarded. */
  private static final Duration IDLE_MAX = Duration.ofSeconds(30);

  private final ReplicaHost<?> host;
  private final SnapshotRanges ranges;
  private final SnapshotInstaller installer;
  private final SnapshotBudget budget;
  private final Map<Long, Frozen> frozen = new LinkedHashMap<>();
  private final Map<Long, Staged> staged = new LinkedHashMap<>();
  private long nextId;

  /** A replica that can be restored from a snapshot. */
  public interface Restorable extends Replica {
    /** Returns the replica's apply pipeline. May be called from any thread. */
    Pipeline pipeline();

    /** Called on the region's loop after the apply loop has installed a snapshot. */
    void onSnapshotInstalled(Region installed, ApplyState applied);
  }

  /**
   * A replica's queue of work on its apply loop. Methods must be called on that loop unless noted
   * otherwise.
   */
  public interface Pipeline {
    /** Runs a task after all previously committed entries. May be called from any thread. */
    void run(Runnable task);

    /**
     * Suspends the pipeline while the current task continues asynchronously. Must be called from
     * that task.
     */
    void suspend();

    /**
     * Resumes the pipeline after {@link #suspend}, starting with {@code task}. May be called from
     * any thread.
     */
    void resume(Runnable task);

    /** Returns the region as of the applied index; empty while the replica has no data. */
    Optional<Region> region();

    /** Resets the pipeline to the state of a snapshot. */
    void restore(Region region, ApplyState applied);

    /**
     * Returns whether the replica has been removed from the region. Anything staged under the
     * region's id afterwards belongs to a later replica.
     */
    boolean isDestroyed();
  }

  private record Frozen(FrozenRegion region, long sinceNanos) {}

  private record Staged(Restorable peer, SnapshotStaging content, long sinceNanos) {}

  /**
   * Creates the snapshot manager of one loop.
   *
   * @param budget the store-wide snapshot budget
   * @param firstId the first snapshot id that this loop assigns
   */
  public SnapshotTransfers(
      ReplicaHost<?> host, SnapshotRanges ranges, SnapshotBudget budget, long firstId) {
    this.host = host;
    this.ranges = ranges;
    this.budget = budget;
    this.nextId = firstId;
    this.installer = new SnapshotInstaller(host.engine());
  }

  // Outgoing snapshots.

  /**
   * Takes a snapshot of the region's current state. Returns empty if none is available at or above
   * {@code indexMin}, or if too many are being sent.
   */
  public Optional<RaftSnapshot> freeze(Restorable peer, long indexMin) {
    if (!budget.beginSending()) {
      return Optional.empty();
    }
    long id = nextId++;
    Optional<FrozenRegion> opened;
    try {
      opened = FrozenRegion.open(host.engine(), peer.regionId(), id, budget.limits().chunkBytes());
    } catch (EngineException unreadable) {
      budget.endSending();
      throw unreadable;
    }
    if (opened.isEmpty()) {
      budget.endSending();
      return Optional.empty();
    }
    if (opened.get().manifest().getIndex() < indexMin) {
      opened.get().close();
      budget.endSending();
      return Optional.empty();
    }
    frozen.put(id, new Frozen(opened.get(), now()));
    return Optional.of(opened.get().descriptor());
  }

  /**
   * Opens the data of a snapshot returned by {@link #freeze}. Reads fail if the snapshot has
   * expired.
   */
  public SnapshotSource open(Restorable peer, RaftSnapshot snapshot) {
    Frozen found = frozen.remove(FrozenRegion.manifestOf(snapshot).getId());
    if (found == null) {
      return new ExpiredSource();
    }
    host.meters().onSnapshotSent();
    return new OutgoingSnapshot(
        found.region(),
        host.workers(),
        peer.loop(),
        budget,
        unreadable ->
            peer.lifecycle()
                .reportCorruption("failed to read it for a snapshot: " + unreadable.getMessage()));
  }

  /**
   * Stands in for a snapshot that expired before it was sent, for example because of a stalled
   * disk.
   */
  private static final class ExpiredSource implements SnapshotSource {
    @Override
    public CompletionStage<Optional<byte[]>> next() {
      return CompletableFuture.failedFuture(
          RegionErrors.staleCommand("the snapshot expired before it was sent"));
    }

    @Override
    public void close() {}
  }

  // Incoming snapshots.

  /**
   * Returns the sink for an incoming snapshot's data, or empty to reject it. May be called from any
   * thread.
   */
  public Optional<SnapshotSink> receive(Restorable peer, RaftEnvelope envelope) {
    if (!(envelope.message() instanceof Message.InstallSnapshot install)
        || install.to() != peer.peerId()
        || host.corruptReplicas().contains(peer.regionId())) {
      return Optional.empty();
    }
    SnapshotManifest manifest;
    try {
      manifest = FrozenRegion.manifestOf(install.snapshot());
    } catch (InvariantViolation malformed) {
      // Malformed bytes from the network do not indicate a fault in this store.
      throw new RpcException(
          RpcStatus.INVALID_ARGUMENT,
          "The snapshot's manifest is malformed: " + malformed.getMessage(),
          malformed);
    }
    if (manifest.getRegion().getId() != peer.regionId()) {
      return Optional.empty();
    }
    if (!budget.hasSpaceFor(manifest.getCounts().getBytes())) {
      throw new RpcException(
          RpcStatus.RESOURCE_EXHAUSTED,
          "Not enough disk space for the snapshot of region "
              + peer.regionId()
              + " ("
              + manifest.getCounts().getBytes()
              + " bytes): the disk is nearly full.");
    }
    if (!budget.beginReceiving()) {
      throw new RpcException(
          RpcStatus.RESOURCE_EXHAUSTED,
          "This store is already receiving " + budget.limits().receivedMax() + " snapshots.");
    }
    // Discard data left by an earlier stream whose Raft message was lost.
    peer.loop().execute(() -> discardStaged(peer));
    return Optional.of(
        new IncomingSnapshot(
            host.engine(),
            ranges,
            peer.applyLoop(),
            manifest,
            budget,
            peer.pipeline()::isDestroyed,
            content -> keep(peer, content)));
  }

  /**
   * Hands a staged snapshot to the region's event loop and completes once the snapshot is
   * registered there. Without this wait, the snapshot's Raft message, which reaches the loop by
   * another path, could arrive first.
   */
  private CompletionStage<Void> keep(Restorable peer, SnapshotStaging content) {
    CompletableFuture<Void> kept = new CompletableFuture<>();
    peer.loop()
        .execute(
            () -> {
              if (peer.isClosed()) {
                discard(peer, content);
              } else {
                staged.put(peer.regionId(), new Staged(peer, content, now()));
              }
              kept.complete(null);
            });
    return kept;
  }

  private void discardStaged(Restorable peer) {
    Staged waiting = staged.get(peer.regionId());
    // A snapshot that Raft has accepted must be installed, however slow the disk is.
    if (waiting != null && !waiting.peer().group().awaitsSnapshot()) {
      staged.remove(peer.regionId());
      discard(waiting.peer(), waiting.content());
    }
  }

  /** Returns whether the data of this snapshot is staged. */
  public boolean admits(Restorable peer, RaftSnapshot snapshot) {
    Staged content = staged.get(peer.regionId());
    return content != null
        && content.content().manifest().equals(FrozenRegion.manifestOf(snapshot));
  }

  /**
   * Replaces the replica's state with the snapshot, and runs {@code installed} once that is
   * durable.
   */
  public void install(Restorable peer, RaftSnapshot snapshot, Runnable installed) {
    Invariant.check(
        admits(peer, snapshot), "the snapshot's data is not staged", "region", peer.regionId());
    SnapshotStaging content = staged.remove(peer.regionId()).content();
    SnapshotManifest manifest = content.manifest();
    peer.pipeline()
        .run(
            () -> {
              // Wait for pending entries first: one of them may merge a region that the snapshot
              // would otherwise replace.
              peer.pipeline().suspend();
              ranges
                  .clear(manifest)
                  .thenAccept(
                      covered ->
                          peer.pipeline()
                              .resume(() -> replaceAll(peer, content, covered, installed)));
            });
  }

  /** Begins the installation. Runs on the replica's apply loop. */
  private void replaceAll(
      Restorable peer, SnapshotStaging content, List<RegionState> covered, Runnable installed) {
    if (peer.pipeline().isDestroyed()) {
      // Destroying the replica removed the staged chunks. The replicas stopped for this snapshot
      // were merged into a region that is no longer on this store.
      ranges.abandonCovered(covered);
      return;
    }
    SnapshotManifest manifest = content.manifest();
    Optional<Region> replaced = peer.pipeline().region();
    // Raise the GC safe point first: the snapshot lacks the versions that its sender has
    // garbage-collected.
    host.safePoint().raise(manifest.getSafePoint(), host.engine());
    RegionState applying = installer.begin(content, peer.peerId(), replaced, covered);
    covered.forEach(end -> host.observers().publish(new RegionEvent.Destroyed(end.getRegion())));
    ranges.cleared(manifest, covered);
    SnapshotInstaller.Installation installation = installer.install(applying);
    // From now on, destroying the replica must remove the installed range, not the old one.
    if (replaced.isPresent()) {
      peer.pipeline().restore(manifest.getRegion(), installation.applied());
    }
    proceed(peer, installation, manifest, installed);
  }

  /**
   * Runs the installation one step at a time, so that other regions on the apply loop can progress.
   */
  private void proceed(
      Restorable peer,
      SnapshotInstaller.Installation installation,
      SnapshotManifest manifest,
      Runnable installed) {
    if (peer.pipeline().isDestroyed()) {
      // The tombstone has removed the partially installed data.
      return;
    }
    if (installation.step()) {
      // If the store stops between steps, the next start installs the snapshot.
      peer.pipeline().suspend();
      peer.pipeline().resume(() -> proceed(peer, installation, manifest, installed));
      return;
    }
    ApplyState applied = installation.complete();
    Region region = manifest.getRegion();
    boolean created = peer.pipeline().region().isEmpty();
    peer.pipeline().restore(region, applied);
    publish(peer, region, applied, created);
    LOG.atInfo()
        .addKeyValue("region", region.getId())
        .addKeyValue("index", manifest.getIndex())
        .log("Installed a snapshot");
    peer.loop()
        .execute(
            () -> {
              peer.onSnapshotInstalled(region, applied);
              installed.run();
            });
  }

  private void publish(Restorable peer, Region region, ApplyState applied, boolean created) {
    long index = applied.getAppliedIndex();
    if (created) {
      PeerChanges.byId(region, peer.peerId())
          .ifPresent(
              self -> host.observers().publish(new RegionEvent.Created(region, self, index)));
    }
    host.observers().publish(new RegionEvent.SnapshotInstalled(region, index));
  }

  /** Discards the staged snapshot and range reservation of a replica that is being removed. */
  public void forget(long regionId) {
    Staged waiting = staged.remove(regionId);
    if (waiting != null) {
      discard(waiting.peer(), waiting.content());
    }
  }

  /** Discards snapshots that have waited too long for their next step. */
  public void sweep() {
    long oldest = now() - IDLE_MAX.toNanos();
    Iterator<Frozen> out = frozen.values().iterator();
    while (out.hasNext()) {
      Frozen each = out.next();
      if (each.sinceNanos() - oldest < 0) {
        out.remove();
        each.region().close();
        budget.endSending();
      }
    }
    Iterator<Staged> in = staged.values().iterator();
    while (in.hasNext()) {
      Staged each = in.next();
      // A snapshot that Raft has accepted must be installed, however slow the disk is.
      if (each.sinceNanos() - oldest < 0 && !each.peer().group().awaitsSnapshot()) {
        in.remove();
        discard(each.peer(), each.content());
      }
    }
  }

  private void discard(Restorable peer, SnapshotStaging content) {
    peer.applyLoop()
        .execute(
            () -> {
              if (!peer.pipeline().isDestroyed()) {
                content.discard();
                ranges.release(peer.regionId());
              }
            });
  }

  /** Releases all engine snapshots, so that the engine can be closed. */
  public void close() {
    frozen
        .values()
        .forEach(
            each -> {
              each.region().close();
              budget.endSending();
            });
    frozen.clear();
  }

  private long now() {
    return host.environment().time().nanos();
  }
}
