package io.arrowraft.kv.coprocessor;

import io.arrowraft.kv.region.Region;
import io.arrowraft.kv.region.ReplicaSelector;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.runtime.Durations;
import java.io.Serializable;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/**
 * Selects which replicas execute coprocessor plans. The choice never affects the result, because a
 * non-leader replica first catches up with the leader.
 *
 * @param freshnessBound how long a replica may take to catch up before it is considered lagging
 */
public record ReplicaRouting(Replica replica, Duration freshnessBound) implements Serializable {
  private static final Duration BOUND_DEFAULT = Duration.ofSeconds(1);

  public static final ReplicaRouting AUTO = of(Replica.AUTO);
  public static final ReplicaRouting LEADER = of(Replica.LEADER);
  public static final ReplicaRouting STALE = of(Replica.STALE);

  /** The type of replica to send requests to. */
  public enum Replica {
    /**
     * A columnar learner, else a replica in the client's zone, else the leader. For a client
     * without a zone, a leader without column chunks redirects a scan to a follower that has them.
     */
    AUTO,
    /** Always the leader. */
    LEADER,
    /** A follower, falling back to the leader if no follower is available. */
    FOLLOWER,
    /**
     * Only a columnar learner. The read fails instead of adding load to the replicas that serve
     * transactions.
     */
    LEARNER,
    /**
     * A replica in the client's zone, preferably a columnar learner, else the leader. It does not
     * catch up if it has closed the read's timestamp.
     */
    STALE
  }

  public ReplicaRouting {
    Objects.requireNonNull(replica, "replica");
    if (freshnessBound.toMillis() < 1) {
      throw new IllegalArgumentException(
          "freshnessBound must be at least 1 ms, but was " + Durations.format(freshnessBound));
    }
  }

  /** Returns a routing with a freshness bound of one second. */
  public static ReplicaRouting of(Replica replica) {
    return new ReplicaRouting(replica, BOUND_DEFAULT);
  }

  /** Returns whether the labels of the region's stores must be looked up before {@link #select}. */
  boolean needsLabels(Region region, ReplicaSelector replicas) {
    return switch (replica) {
      case LEADER -> false;
      // The placement driver, which has the labels, may be in another zone.
      case STALE -> region.peers().stream().noneMatch(replicas::isNear);
      case AUTO, FOLLOWER, LEARNER -> true;
    };
  }

  /** Selects a replica. Returns empty only if a columnar learner is required and there is none. */
  Optional<Peer> select(Region region, ReplicaSelector replicas) {
    return switch (replica) {
      case LEADER -> Optional.of(region.leader());
      case FOLLOWER -> Optional.of(replicas.follower(region));
      case LEARNER -> replicas.columnarLearner(region);
      case AUTO, STALE ->
          replicas
              .columnarLearner(region)
              .filter(replicas::isHealthy)
              .filter(learner -> replica == Replica.AUTO || replicas.isNear(learner))
              .or(() -> Optional.of(replicas.nearestVoter(region)));
    };
  }
}
