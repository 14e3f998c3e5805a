package io.arrowraft.kv.keyvalue;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import java.util.Objects;
import java.util.Optional;

/**
 * A committed change to one key.
 *
 * @param start start timestamp of the transaction
 * @param commit commit timestamp, from which the change is visible
 * @param value the new value; empty if the key was deleted
 * @param previous the replaced value; empty if there was none or it was not requested
 */
public record CommittedChange(
    Bytes key, Timestamp start, Timestamp commit, Optional<Bytes> value, Optional<Bytes> previous) {
  public CommittedChange {
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(start, "start");
    Objects.requireNonNull(commit, "commit");
    Objects.requireNonNull(value, "value");
    Objects.requireNonNull(previous, "previous");
  }
}
