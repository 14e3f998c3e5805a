package io.arrowraft.cli.process;

import io.arrowraft.pd.client.PdException;
import io.arrowraft.storage.engine.EngineException;

/**
 * The exit code and message of a process that cannot continue, for its supervisor and for the user.
 *
 * @param code 3 for an internal error, 4 for a disk failure, 5 for a full disk, 6 for data
 *     corruption, 7 if the store was removed from the cluster (not a failure, but it must not be
 *     restarted), or 8 if the data directory has lost synced data and the node must be replaced
 * @param text describes what happened, the affected directory and the remedy
 */
public record FatalExit(int code, String text) {
  private static final int CAUSES_MAX = 16;

  public static final int INTERNAL_ERROR = 3;
  public static final int DISK_FAILED = 4;
  public static final int DISK_FULL = 5;
  public static final int DATA_CORRUPT = 6;
  public static final int STORE_REMOVED = 7;
  public static final int DATA_LOST = 8;

  /**
   * Returns whether an exit code indicates a problem with the arguments or the environment, such as
   * a port in use or another cluster's directory, which a restart would not fix.
   */
  static boolean isConfigurationError(int code) {
    return code == 1 || code == 2;
  }

  /** Maps a failure to its exit code and message. */
  public static FatalExit of(String component, Throwable failure) {
    PdException pdError = cause(failure, PdException.class);
    if (pdError != null && pdError.code() == PdException.Code.STORE_REMOVED) {
      return removed(pdError);
    }
    EngineException engine = cause(failure, EngineException.class);
    if (engine == null) {
      return new FatalExit(INTERNAL_ERROR, "Fatal error in " + component + ": " + failure);
    }
    int code =
        switch (engine.kind()) {
          case IO -> DISK_FAILED;
          case DISK_FULL -> DISK_FULL;
          case CORRUPTION -> DATA_CORRUPT;
          case DATA_LOST -> DATA_LOST;
          case CLOSED, IN_USE, FOREIGN_DIRECTORY, BUSY, STAGING -> INTERNAL_ERROR;
        };
    String remedy = engine.kind().remedy();
    return new FatalExit(
        code,
        (code == DATA_LOST ? "" : "Stopped because of a disk error (" + component + "): ")
            + engine.getMessage()
            + (remedy.isEmpty() ? "" : ". Remedy: " + remedy));
  }

  /**
   * Returns the exit code and message for a store that was drained and removed from the cluster.
   */
  public static FatalExit removed(PdException pdError) {
    return new FatalExit(STORE_REMOVED, "Stopped permanently: " + pdError.getMessage());
  }

  private static <T extends Throwable> T cause(Throwable failure, Class<T> kind) {
    Throwable current = failure;
    for (int i = 0; i < CAUSES_MAX && current != null; i++) {
      if (kind.isInstance(current)) {
        return kind.cast(current);
      }
      current = current.getCause();
    }
    return null;
  }
}
