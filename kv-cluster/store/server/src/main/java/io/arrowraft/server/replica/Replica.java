package io.arrowraft.server.replica;

import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.pdpb.ChangePeer;
import io.arrowraft.raft.RaftGroup;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.server.state.RegionSizeStats;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;

/**
 * The interface to a region's local replica that is shared by splits, merges, snapshots,
 * consistency checks and heartbeats. Each feature extends it with the few additional methods that
 * it needs. Methods must be called on the region's event loop unless noted otherwise.
 */
public interface Replica {
  // Methods that may be called from any thread.

  long regionId();

  long peerId();

  /** Returns the region's event loop. A task that fails on it affects only this replica. */
  EventLoop loop();

  /** Returns the replica's apply loop. A task that fails on it affects only this replica. */
  EventLoop applyLoop();

  /** Returns the last published view, or empty if the replica has no data or has stopped. */
  Optional<RegionView> view();

  RegionRequests requests();

  Lifecycle lifecycle();

  // Methods that must be called on the region's event loop.

  /**
   * Runs a task immediately on the calling thread. If the task fails, only this replica is
   * affected.
   */
  void guard(Runnable task);

  /** Returns the Raft group, or null until the replica's first task has opened it. */
  RaftGroup<Proposal> group();

  /** Returns the region, or null if the replica has no data. */
  Region region();

  /** Returns this replica's entry in the region's peer list. */
  Peer self();

  long appliedIndex();

  /**
   * Returns whether an entry of the current term has been applied, which implies that all entries
   * of earlier terms have been.
   */
  boolean hasAppliedInTerm();

  RegionSizeStats counts();

  ReplicaTraffic traffic();

  /**
   * Returns whether a merge into another region is proposed or prepared, in which case requests are
   * rejected.
   */
  boolean isMerging();

  /**
   * Proposes a membership change as the leader. A change that is not currently possible is logged
   * and dropped.
   */
  void changePeers(List<ChangePeer> changes);

  /**
   * Starts a leader transfer to the most up-to-date voter that {@code wanted} accepts.
   *
   * @return the successor's peer id, or 0 if this replica is not the leader or no voter can take
   *     over
   */
  long transferLeadership(LongPredicate wanted);

  /** Returns the region, or a region with only its id set if the replica has no data. */
  default Region lastKnown() {
    return region() != null ? region() : Region.newBuilder().setId(regionId()).build();
  }

  /**
   * Returns the peer with the given id, or empty if there is none or the replica has no region yet.
   */
  default Optional<Peer> peerById(long id) {
    return region() == null ? Optional.empty() : PeerChanges.byId(region(), id);
  }

  default boolean isLeader() {
    return group().role().isLeader();
  }

  default boolean isClosed() {
    return lifecycle().isClosed();
  }

  default boolean isCorrupt() {
    return lifecycle().isCorrupt();
  }

  /** Returns whether the replica has data and a Raft group, and has not stopped. */
  default boolean isServing() {
    return !isClosed() && !isCorrupt() && group() != null && region() != null;
  }

  /**
   * Stops or destroys a replica. Methods must be called on the region's event loop unless noted
   * otherwise.
   */
  interface Lifecycle {
    boolean isClosed();

    boolean isCorrupt();

    /**
     * Returns whether unsafe recovery has fenced the replica. It may have the last copy of a range,
     * even if it is no longer a member or its region was merged, so only unsafe recovery removes
     * it. May be called from any thread.
     */
    boolean isFenced();

    /** Returns whether the replica is being removed from the store. */
    boolean isLeaving();

    /** Stops the replica and keeps its data and log. */
    void close();

    /**
     * Returns a future that completes on the event loop once the replica is closed and has no
     * pending log writes.
     */
    CompletableFuture<Void> logWritesDrained();

    /**
     * Permanently removes the replica, deleting its data, records and log. Does nothing if the
     * replica is closed or {@linkplain #isFenced fenced}.
     */
    void destroy(Region last);

    /**
     * Stops the replica because an incoming snapshot shows that its region was merged into another.
     */
    void stopAsMerged();

    /**
     * Finishes destroying the replica after the replica that took over its range has durably
     * written its tombstone.
     */
    void onTombstoneWritten();

    /** Deletes the log, after the data and records have been deleted. Idempotent. */
    void finishDestroy();

    /** Marks the replica as corrupt and stops it. May be called from any thread. */
    void reportCorruption(String reason);
  }
}
