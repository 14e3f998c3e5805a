package io.arrowraft.server.peer;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.server.split.SplitApply;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Receives a replica's lifecycle events on behalf of its store. May be called from any event loop.
 */
interface PeerEvents {
  /**
   * Starts the local replicas that a split has created.
   *
   * @param campaign whether this store led the parent region, in which case the new replicas
   *     campaign immediately
   * @return a stage that completes when they have started
   */
  CompletionStage<Void> replicasCreated(List<SplitApply.NewReplica> replicas, boolean campaign);

  /**
   * Called when a change to a region's range, epoch or peers has been written to the log and the
   * engine.
   */
  void regionChanged(Region region);

  /**
   * Like {@link #regionChanged}, after a snapshot is installed. Also releases the snapshot's range
   * reservation.
   */
  void snapshotInstalled(Region region);

  /**
   * Called on the replica's event loop when it closes. Its Raft group receives no further messages.
   */
  void closing(RegionPeer peer);

  /**
   * Called when a task of the replica has failed, leaving its in-memory state unreliable. The
   * replica must be restarted from its on-disk state. May be called from any thread.
   */
  void failed(RegionPeer peer, RuntimeException cause);

  /** Called when the replica's data and log have been deleted. May be called from any thread. */
  void destroyed(RegionPeer peer);

  /**
   * Called when {@code sources} have been merged into {@code region} and their local tombstones are
   * durable.
   */
  void absorbed(Region region, List<RegionState> sources);

  /** Requests an immediate heartbeat because this leader's state has changed. */
  void reportNow(RegionPeer peer);

  /** Called on the replica's event loop when it becomes leader. */
  void leads(RegionPeer peer);
}
