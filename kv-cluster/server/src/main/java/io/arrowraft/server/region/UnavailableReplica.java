package io.arrowraft.server.region;

import java.util.Locale;

/**
 * A replica on this store that does not apply its log, as the status output and metrics report it.
 *
 * @param reason a description for operators
 */
public record UnavailableReplica(long regionId, State state, String reason) {
  /** The states of an unavailable replica. */
  public enum State {
    /** A task failed. The replica is closed and is reopened from disk after a backoff. */
    RESTARTING,
    /** Its data or log is corrupt. The replica waits to be replaced. */
    DAMAGED,
    /**
     * It has waited for more than a minute for a split, a merge or a snapshot to proceed, or its
     * next entry cannot be interpreted.
     */
    STALLED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
