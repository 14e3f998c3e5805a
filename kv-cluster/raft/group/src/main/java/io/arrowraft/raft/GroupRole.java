package io.arrowraft.raft;

import io.arrowraft.raft.core.RaftRole;
import java.util.Objects;

/**
 * A replica's role, term and known leader.
 *
 * @param leaderPeer the leader of the term, or 0 if unknown
 */
public record GroupRole(RaftRole role, long term, long leaderPeer) {
  public GroupRole {
    Objects.requireNonNull(role, "role");
  }

  public boolean isLeader() {
    return role == RaftRole.LEADER;
  }
}
