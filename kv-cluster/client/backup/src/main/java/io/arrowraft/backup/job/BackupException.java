package io.arrowraft.backup.job;

/**
 * Thrown when a backup or restore cannot proceed. The message describes the problem and how to fix
 * it.
 */
public final class BackupException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public BackupException(String message) {
    super(message);
  }

  public BackupException(String message, Throwable cause) {
    super(message, cause);
  }
}
