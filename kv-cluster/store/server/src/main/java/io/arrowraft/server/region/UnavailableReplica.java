package io.arrowraft.server.region;

import java.util.Locale;

/**
 * A replica on this store that is not applying its Raft log. Reported in the status output and in
 * metrics.
 *
 * @param reason a description for operators
 */
public record UnavailableReplica(long regionId, State state, String reason) {
  /** The states of an unavailable replica. */
  public enum State {
    /** A task failed. The replica is closed and is reopened from disk after a backoff. */
    RESTARTING,
    /** The replica's data or log is corrupt, and the replica is waiting to be replaced. */
    DAMAGED,
    /**
     * The replica has been blocked for more than a minute by a split, merge or snapshot, or its
     * next log entry cannot be interpreted.
     */
    STALLED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
