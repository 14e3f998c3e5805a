package io.arrowraft.server.consistency;

import java.util.Objects;

/**
 * A replica's response to a request for its hash at a log index.
 *
 * @param hash hash of the replica's data; valid only if {@code state} is {@link State#KNOWN}
 */
public record ReplicaHash(State state, long hash) {
  public enum State {
    KNOWN,
    /** The replica has not yet applied the entry or finished computing the hash. */
    PENDING,
    /** The replica is corrupt and does not serve requests. */
    DAMAGED,
    /** The replica does not exist, or it passed the index without producing a hash. */
    UNKNOWN
  }

  public ReplicaHash {
    Objects.requireNonNull(state, "state");
  }

  public static ReplicaHash of(State state) {
    return new ReplicaHash(state, 0);
  }
}
