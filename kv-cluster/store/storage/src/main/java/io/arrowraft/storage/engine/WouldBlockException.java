package io.arrowraft.storage.engine;

/**
 * Thrown by a {@linkplain EngineSnapshot#nonBlocking non-blocking view} instead of reading the disk
 * or doing much work. It is frequent, so it has no stack trace.
 */
public final class WouldBlockException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public WouldBlockException() {
    super("The read needs the disk or too much time", null, false, false);
  }
}
