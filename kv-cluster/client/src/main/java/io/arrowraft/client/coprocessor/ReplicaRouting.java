package io.arrowraft.client.coprocessor;

import java.io.Serializable;
import java.time.Duration;
import java.util.Objects;

/**
 * Choice of the replicas that execute plans. It never changes an answer: a replica that does not
 * lead first catches up with the leader.
 *
 * @param freshnessBound how long that may take before the replica counts as behind
 */
public record ReplicaRouting(Replica replica, Duration freshnessBound) implements Serializable {
  private static final Duration BOUND_DEFAULT = Duration.ofSeconds(1);

  public static final ReplicaRouting AUTO = of(Replica.AUTO);
  public static final ReplicaRouting LEADER = of(Replica.LEADER);

  /** Kind of replica that is asked. */
  public enum Replica {
    /** A columnar learner; the leader where there is none, or it is down or behind. */
    AUTO,
    /** Always the leader. */
    LEADER,
    /** A voter that does not lead; the leader where none serves. */
    FOLLOWER,
    /** A columnar learner and nobody else: the read rather fails than disturbs transactions. */
    LEARNER
  }

  public ReplicaRouting {
    Objects.requireNonNull(replica, "replica");
    if (freshnessBound.toMillis() < 1) {
      throw new IllegalArgumentException(
          "freshnessBound must be at least 1 ms, is " + freshnessBound);
    }
  }

  /** With a bound of one second. */
  public static ReplicaRouting of(Replica replica) {
    return new ReplicaRouting(replica, BOUND_DEFAULT);
  }
}
