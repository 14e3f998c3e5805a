package io.arrowraft.raft.core;

import java.util.List;

/**
 * A point-in-time view of a node's state, for its owner and for diagnostics.
 *
 * @param leaderId the current leader, or 0 if unknown
 * @param transferTo the target of a leadership transfer in progress, or 0 if none
 * @param peers replication progress in ascending order of peer ID; empty unless this node is the
 *     leader
 */
public record RaftStatus(
    long peerId,
    long term,
    RaftRole role,
    long leaderId,
    long committed,
    long applied,
    long firstIndex,
    long lastIndex,
    Membership membership,
    long transferTo,
    List<PeerStatus> peers) {
  public RaftStatus {
    peers = List.copyOf(peers);
  }

  public enum PeerMode {
    /** The leader sends one message at a time to find the index at which the logs match. */
    PROBE,
    /** Messages are pipelined. */
    REPLICATE,
    /** A snapshot is in flight, and no entries are sent. */
    SNAPSHOT
  }

  /**
   * The replication status of one peer.
   *
   * @param match the highest index known to be durable on the peer
   * @param next the next index to send
   * @param active whether the peer has responded within the last election timeout
   */
  public record PeerStatus(long peer, PeerMode mode, long match, long next, boolean active) {}
}
