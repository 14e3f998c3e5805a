package io.arrowraft.backup.log;

import java.io.IOException;

/** Thrown when another process has become the owner of a log backup. */
public final class LogTakenOverException extends IOException {
  private static final long serialVersionUID = 1L;

  public LogTakenOverException(String location) {
    super("Another process has taken over the log backup in " + location + ", so this one stops.");
  }
}
