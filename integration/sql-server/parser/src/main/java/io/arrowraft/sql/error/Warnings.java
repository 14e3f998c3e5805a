package io.arrowraft.sql.error;

import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Passes the warnings of expressions to the statement that runs on the calling thread. Catalyst
 * evaluates an expression without a context.
 */
public final class Warnings {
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

  /** Adds a warning. It is discarded if the thread runs no statement. */
  public static void add(SqlError error, String message) {
    BiConsumer<SqlError, String> receiver = RECEIVER.get();
    if (receiver != null) {
      receiver.accept(error, message);
    }
  }
}
