package io.arrowraft.kv.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.keyvalue.Wire;
import io.arrowraft.proto.kvrpcpb.GetResponse;
import java.util.Optional;

/**
 * The result of a read that has no timestamp.
 *
 * @param value empty if the key does not exist. It is undefined unless {@link #isKnown}
 * @param maxTs an upper bound on the timestamps of earlier reads and lock scans of the key's
 *     region; {@link Timestamp#MAX} if the key was locked or the store knew no such bound
 */
public record LatestValue(Optional<Bytes> value, Timestamp maxTs) {
  /** A result that the caller must replace by a read at a timestamp. */
  public static final LatestValue UNKNOWN = new LatestValue(Optional.empty(), Timestamp.MAX);

  public boolean isKnown() {
    return !maxTs.equals(Timestamp.MAX);
  }

  static LatestValue of(GetResponse response) {
    if (response.hasError() || response.getMaxTs() == 0) {
      return UNKNOWN;
    }
    return new LatestValue(
        response.getNotFound() ? Optional.empty() : Optional.of(Wire.of(response.getValue())),
        new Timestamp(response.getMaxTs()));
  }
}
