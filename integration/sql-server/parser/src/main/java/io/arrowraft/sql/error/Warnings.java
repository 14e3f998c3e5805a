package io.arrowraft.sql.error;

import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Passes the warnings of expressions to the statement that runs on the calling thread. Catalyst
 * evaluates an expression without a context. A Spark task has no statement, and discards them.
 *
 * <p>The severity of a condition is a constant of the plan, so that it is the same on every route.
 */
public final class Warnings {
  /** The severity of a condition that is not reported. */
  public static final int IGNORE = 0;

  /** The severity of a warning. */
  public static final int WARN = 1;

  /** The severity of a condition that makes the statement fail. */
  public static final int FAIL = 2;

  private static final ThreadLocal<BiConsumer<SqlError, String>> RECEIVER = new ThreadLocal<>();

  private Warnings() {}

  /** Runs an action, and passes its warnings to a receiver. */
  public static <T> T collect(BiConsumer<SqlError, String> receiver, Supplier<T> action) {
    BiConsumer<SqlError, String> outer = RECEIVER.get();
    RECEIVER.set(receiver);
    try {
      return action.get();
    } finally {
      RECEIVER.set(outer);
    }
  }

  /** Reports a condition. If this returns, the caller continues with a substitute value. */
  public static void report(int severity, SqlError error, String message) {
    if (severity == FAIL) {
      throw new SqlException(error, message, null);
    }
    BiConsumer<SqlError, String> receiver = RECEIVER.get();
    if (severity == WARN && receiver != null) {
      receiver.accept(error, message);
    }
  }
}
