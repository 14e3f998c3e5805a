package io.arrowraft.backup.job;

/**
 * Selects the processes that move the data of a backup or restore.
 *
 * @param shared whether all stores can access the location, and therefore write and read the files.
 *     This requires the role administrator. Otherwise all data passes through the caller
 * @param sendCredentials whether the stores use the caller's S3 credentials instead of their own
 * @param bytesPerSecond the maximum rate at which each store, or the caller, processes keys and
 *     values or verifies files; 0 for no limit
 */
public record BackupTransfer(boolean shared, boolean sendCredentials, long bytesPerSecond) {
  public static final BackupTransfer LOCAL = new BackupTransfer(false, true, 0);

  public BackupTransfer {
    if (bytesPerSecond < 0) {
      throw new IllegalArgumentException(
          "The rate limit must not be negative, but is " + bytesPerSecond + ".");
    }
  }
}
