package io.arrowraft.server.region;

import java.util.concurrent.CompletionException;

/**
 * Base class for request failures that are frequent enough to affect performance. It extends {@link
 * CompletionException} so that futures propagate it unwrapped. Any other exception is wrapped in a
 * new {@code CompletionException} at each branch of a future chain, and filling in that stack trace
 * costs more than rejecting a write.
 */
abstract class FrequentFailure extends CompletionException {
  private static final long serialVersionUID = 1L;

  FrequentFailure(String message) {
    super(message);
  }

  /** Omits the stack trace, which is not useful for an expected outcome. */
  @Override
  public synchronized Throwable fillInStackTrace() {
    return this;
  }
}
