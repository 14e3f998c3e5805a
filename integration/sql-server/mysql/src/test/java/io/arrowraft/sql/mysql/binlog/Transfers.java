package io.arrowraft.sql.mysql.binlog;

import static io.arrowraft.sql.mysql.MySqlFixture.run;
import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;

/** Moves money between accounts on another thread, and records each transfer in a second table. */
final class Transfers implements AutoCloseable {
  /** Limits the rate, so that consumers can keep up on a small machine. */
  private static final long INTERVAL_MILLIS = 20;

  private final ReentrantLock turn = new ReentrantLock(true);
  private final AtomicInteger done = new AtomicInteger();
  private final ExecutorService thread = Executors.newSingleThreadExecutor();
  private final Future<?> work;
  private final CountDownLatch closed = new CountDownLatch(1);

  /** Creates the tables. Each transfer is followed by some statements that may fail. */
  Transfers(LoggedDatabase db, String... others) throws SQLException {
    run(
        db.sql,
        "CREATE TABLE accounts (id INT PRIMARY KEY, balance INT)",
        "CREATE TABLE transfers (id INT PRIMARY KEY, payer INT)",
        "INSERT INTO accounts VALUES (0, 0), (1, 0), (2, 0), (3, 0), (4, 0)");
    work =
        thread.submit(
            () -> {
              try (Connection connection = db.connect()) {
                while (!closed.await(INTERVAL_MILLIS, TimeUnit.MILLISECONDS)) {
                  whilePaused(() -> transfer(connection, done.get(), others));
                }
              }
              return null;
            });
  }

  private int transfer(Connection connection, int id, String... others) throws SQLException {
    run(
        connection,
        "BEGIN",
        "UPDATE accounts SET balance = balance - 1 WHERE id = " + id % 5,
        "UPDATE accounts SET balance = balance + 1 WHERE id = " + id % 3,
        "INSERT INTO transfers VALUES (%d, %d)".formatted(id, id % 5),
        "COMMIT");
    try {
      run(connection, others);
    } catch (SQLException rejected) {
      assertThat(rejected.getErrorCode()).as(rejected.getMessage()).isNotEqualTo(1105);
    }
    return done.incrementAndGet();
  }

  void whilePaused(Callable<?> action) throws Exception {
    turn.lock();
    try {
      action.call();
    } finally {
      turn.unlock();
    }
  }

  void awaitMore() throws Exception {
    int target = done.get() + 30;
    await("more transfers have committed").until(() -> done.get() >= target || work.isDone());
  }

  @Override
  public void close() throws ExecutionException {
    closed.countDown();
    thread.shutdown();
    try {
      work.get();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
