package io.arrowraft.sql.expression.runtime;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.session.StatementContext;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Implements {@code SLEEP}. Unlike the other functions, it blocks its thread. */
public final class MySqlSleep {
  private MySqlSleep() {}

  /** Sleeps in a Spark task. Spark interrupts the task if the statement is cancelled. */
  public static int sleep(double seconds) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(nanos(seconds));
    return 0;
  }

  /** Sleeps in the server, until the statement is cancelled. The local executor calls this. */
  public static int sleep(double seconds, StatementContext statement) {
    CompletableFuture<Integer> timer = new CompletableFuture<>();
    try {
      return statement.awaitIdly(timer.completeOnTimeout(0, nanos(seconds), TimeUnit.NANOSECONDS));
    } finally {
      timer.cancel(false);
    }
  }

  private static long nanos(double seconds) {
    if (seconds < 0) {
      throw SqlError.INVALID_ARGUMENT.exception("SLEEP cannot wait for %s seconds.", seconds);
    }
    return (long) (seconds * 1e9);
  }
}
