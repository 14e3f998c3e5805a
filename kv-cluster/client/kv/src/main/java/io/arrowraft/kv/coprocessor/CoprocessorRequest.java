package io.arrowraft.kv.coprocessor;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.PassableLocks;
import java.util.Objects;

/**
 * A coprocessor request to a region.
 *
 * @param type request type, which determines how the store interprets {@code plan}
 * @param plan the serialized plan, opaque to this package
 * @param readTimestamp snapshot timestamp; later commits are not visible
 * @param passable transactions whose locks the read may bypass, from {@link
 *     CoprocessorCalls#recover}
 * @param routing selects the replicas that receive the request
 */
public record CoprocessorRequest(
    int type,
    Bytes plan,
    Timestamp readTimestamp,
    PassableLocks passable,
    ReplicaRouting routing,
    QueryTag query) {
  public CoprocessorRequest {
    Objects.requireNonNull(plan, "plan");
    Objects.requireNonNull(readTimestamp, "readTimestamp");
    Objects.requireNonNull(passable, "passable");
  }

  public CoprocessorRequest withPlan(Bytes other) {
    return new CoprocessorRequest(type, other, readTimestamp, passable, routing, query);
  }

  public CoprocessorRequest withRouting(ReplicaRouting other) {
    return new CoprocessorRequest(type, plan, readTimestamp, passable, other, query);
  }

  /** Returns a copy that a leader does not redirect to a follower. */
  public CoprocessorRequest withoutRedirect() {
    return routing.replica() == ReplicaRouting.Replica.AUTO
        ? withRouting(ReplicaRouting.LEADER)
        : this;
  }

  public CoprocessorRequest withPassable(PassableLocks other) {
    return new CoprocessorRequest(type, plan, readTimestamp, other, routing, query);
  }
}
