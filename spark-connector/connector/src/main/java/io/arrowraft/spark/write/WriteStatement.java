package io.arrowraft.spark.write;

import io.arrowraft.spark.planner.cluster.QueryTimestamp;
import io.arrowraft.spark.write.transaction.RowTransaction;

/**
 * The state of a write statement: its read timestamp and how it is committed. If Spark has opened a
 * transaction, the prewritten rows are committed when that transaction commits; otherwise the write
 * commits itself. Thread-safe.
 */
public final class WriteStatement {
  private enum State {
    AUTO_COMMIT,
    OPEN,
    ENDED
  }

  private final QueryTimestamp timestamp;
  private State state;

  /** The prewritten transaction that is waiting for {@link #commit}, or null if there is none. */
  private RowTransaction staged;

  private WriteStatement(QueryTimestamp timestamp, State state) {
    this.timestamp = timestamp;
    this.state = state;
  }

  /** Creates a statement that commits as soon as its tasks have finished. */
  public static WriteStatement autoCommit(QueryTimestamp timestamp) {
    return new WriteStatement(timestamp, State.AUTO_COMMIT);
  }

  /**
   * Creates a statement that ends with {@link #commit} or {@link #abort}. It holds no resources
   * until it writes.
   */
  public static WriteStatement inTransaction(QueryTimestamp timestamp) {
    return new WriteStatement(timestamp, State.OPEN);
  }

  public QueryTimestamp timestamp() {
    return timestamp;
  }

  /** Returns whether the statement belongs to a Spark transaction that is still open. */
  public synchronized boolean isOpen() {
    return state == State.OPEN;
  }

  /**
   * Accepts a transaction whose write sets are all complete. An auto-commit statement commits it
   * immediately. Otherwise it is kept until {@code commit()}.
   */
  synchronized void written(RowTransaction rows) {
    if (state == State.AUTO_COMMIT) {
      rows.commit();
      return;
    }
    requireOpen();
    if (staged != null) {
      throw new IllegalStateException(
          "The transaction already has a write, and supports only one.");
    }
    staged = rows;
  }

  /** Makes the written rows visible. If this fails, call {@link #abort} to remove them. */
  public synchronized void commit() {
    requireOpen();
    if (staged != null) {
      staged.commit();
    }
    state = State.ENDED;
  }

  /** Rolls back the written rows. Does nothing if the statement has already ended. */
  public synchronized void abort() {
    if (state == State.OPEN) {
      state = State.ENDED;
      if (staged != null) {
        staged.rollback();
      }
    }
  }

  private void requireOpen() {
    if (state != State.OPEN) {
      throw new IllegalStateException("The transaction has already been committed or aborted.");
    }
  }
}
