package io.arrowraft.raft.core;

import java.util.Objects;

/**
 * The state from which a node starts.
 *
 * @param membership the membership as of the node's initial applied index
 */
public record InitialState(HardState hardState, Membership membership) {
  public InitialState {
    Objects.requireNonNull(hardState, "hardState");
    Objects.requireNonNull(membership, "membership");
  }
}
