package io.arrowraft.client.coprocessor;

import io.arrowraft.client.txn.PassableLocks;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import java.util.Objects;

/**
 * Coprocessor request to a region.
 *
 * @param type kind of request, which tells the store what {@code plan} is
 * @param plan opaque here
 * @param readTimestamp what was committed after it is not seen
 * @param passable whose locks the read may pass, from {@link CoprocessorCalls#recover}
 * @param routing which replicas are asked
 */
public record CoprocessorRequest(
    int type, Bytes plan, Timestamp readTimestamp, PassableLocks passable, ReplicaRouting routing) {
  public CoprocessorRequest {
    Objects.requireNonNull(plan, "plan");
    Objects.requireNonNull(readTimestamp, "readTimestamp");
    Objects.requireNonNull(passable, "passable");
  }

  public CoprocessorRequest withRouting(ReplicaRouting other) {
    return new CoprocessorRequest(type, plan, readTimestamp, passable, other);
  }

  public CoprocessorRequest withPassable(PassableLocks other) {
    return new CoprocessorRequest(type, plan, readTimestamp, other, routing);
  }
}
