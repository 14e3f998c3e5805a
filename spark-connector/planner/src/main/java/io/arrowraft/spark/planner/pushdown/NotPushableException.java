package io.arrowraft.spark.planner.pushdown;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * Signals that part of a query cannot be pushed down to the stores. EXPLAIN shows the message as
 * the reason.
 */
public final class NotPushableException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public NotPushableException(String reason) {
    super(reason, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
  }

  public static void unless(boolean pushable, String reason) {
    if (!pushable) {
      throw new NotPushableException(reason);
    }
  }

  /**
   * Runs a translation and returns empty if it is not pushable. Used for Spark's pushdown
   * interfaces, which accept no reason.
   */
  public static <T> Optional<T> attempt(Supplier<T> translation) {
    try {
      return Optional.of(translation.get());
    } catch (NotPushableException rejected) {
      return Optional.empty();
    }
  }
}
