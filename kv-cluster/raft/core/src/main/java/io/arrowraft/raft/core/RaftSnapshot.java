package io.arrowraft.raft.core;

import java.util.Arrays;
import java.util.Objects;

/**
 * Describes a snapshot of the state after applying {@code index}. {@code data} is a small,
 * application-defined descriptor. The snapshot's contents are transferred separately from the Raft
 * message.
 */
public record RaftSnapshot(long index, long term, Membership membership, byte[] data) {
  public RaftSnapshot {
    Objects.requireNonNull(membership, "membership");
    Objects.requireNonNull(data, "data");
    if (index < 1 || term < 1) {
      throw new IllegalArgumentException(
          "A snapshot's index and term must be positive: " + index + ", " + term);
    }
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof RaftSnapshot that
        && index == that.index
        && term == that.term
        && membership.equals(that.membership)
        && Arrays.equals(data, that.data);
  }

  @Override
  public int hashCode() {
    return Objects.hash(index, term, membership) * 31 + Arrays.hashCode(data);
  }

  @Override
  public String toString() {
    return "snapshot " + term + "/" + index + " " + membership;
  }
}
