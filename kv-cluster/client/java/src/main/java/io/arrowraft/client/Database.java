package io.arrowraft.client;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.OutcomeUnknownException;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.client.options.TransactionOptions;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.ClusterTime;
import io.arrowraft.kv.txn.TransactionMode;
import io.arrowraft.kv.txn.WritableTransaction;
import io.arrowraft.rows.TableHandle;
import java.time.Instant;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A connection to a cluster, created by {@link Arrowraft#connect(String)}. It owns threads and
 * sockets, so create one per application, share it between threads, and close it at the end.
 */
public final class Database implements AutoCloseable {
  private final AsyncClient client;
  private final Waits waits;

  /** Set while a thread runs a retried transaction. */
  private final ThreadLocal<Boolean> inBody = new ThreadLocal<>();

  Database(AsyncClient client) {
    this.client = client;
    this.waits = new Waits(client);
  }

  /** Returns the API for creating, altering, listing and dropping tables. */
  public Catalog catalog() {
    return new Catalog(this);
  }

  /** Returns the API for raw keys, which bypass transactions. */
  public RawKeys raw() {
    return new RawKeys(this);
  }

  /**
   * Opens a table whose rows are accessed by column name.
   *
   * @param name the table's name, in the form {@code namespace.table}
   * @throws InvalidRequestException {@link ErrorCode#UNKNOWN_TABLE} if the table does not exist
   */
  public Table<Row> table(String name) {
    return table(name, Row.class);
  }

  /**
   * Opens a table whose rows map to a record class. {@link Table} describes the mapping.
   *
   * @param name the table's name, in the form {@code namespace.table}
   * @throws InvalidRequestException {@link ErrorCode#UNKNOWN_TABLE} if the table does not exist, or
   *     {@link ErrorCode#RECORD_MISMATCH} with a list of all components that do not match it
   */
  public <T> Table<T> table(String name, Class<T> rowClass) {
    TableHandle handle = waits.read(() -> client.tables().open(name));
    return new Table<>(this, handle, rowClass);
  }

  /**
   * Runs {@code body} in an optimistic transaction and commits it. If the body throws, the
   * transaction is rolled back and the exception propagates.
   *
   * <p>After a {@link TransactionAbortedException}, such as a write conflict, the body runs again
   * in a new transaction, until the operation timeout expires. It should therefore have no side
   * effects outside the transaction.
   *
   * <p>Calls cannot be nested. A table write in the body that omits the transaction is rejected.
   *
   * @throws OutcomeUnknownException if the commit may or may not have succeeded
   */
  public void run(Consumer<Transaction> body) {
    run(TransactionOptions.optimistic(), body);
  }

  /** Same as {@link #run(Consumer)}, with the given kind of transaction. */
  public void run(TransactionOptions options, Consumer<Transaction> body) {
    call(
        options,
        transaction -> {
          body.accept(transaction);
          return true;
        });
  }

  /** Same as {@link #run(Consumer)}, and returns the result of the attempt that committed. */
  public <R extends @Nullable Object> R call(Function<Transaction, R> body) {
    return call(TransactionOptions.optimistic(), body);
  }

  /** Same as {@link #call(Function)}, with the given kind of transaction. */
  public <R extends @Nullable Object> R call(
      TransactionOptions options, Function<Transaction, R> body) {
    waits.requireMayBlock();
    if (inBody.get() != null) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "Cannot commit another transaction inside Database.run or Database.call, because each"
              + " retry would repeat it. Pass the enclosing transaction to the write as its first"
              + " argument, or use Database.begin for an independent transaction.");
    }
    TransactionMode<?> mode =
        options.isPessimistic() ? TransactionMode.PESSIMISTIC : TransactionMode.OPTIMISTIC;
    AtomicBoolean committing = new AtomicBoolean();
    inBody.set(true);
    try {
      return client.transact(
          mode,
          (WritableTransaction attempt) -> {
            committing.set(false);
            R result = body.apply(new Transaction(this, attempt, options, true));
            waits.requireMayBlock();
            committing.set(true);
            return result;
          });
    } catch (CancellationException interrupted) {
      throw committing.get() ? Waits.outcomeUnknown(interrupted) : interrupted;
    } finally {
      inBody.remove();
    }
  }

  /**
   * Begins an optimistic transaction that the caller commits and closes. Prefer {@link #run}, which
   * also retries after a conflict.
   */
  public Transaction begin() {
    return begin(TransactionOptions.optimistic());
  }

  /** Same as {@link #begin()}, with the given kind of transaction. */
  public Transaction begin(TransactionOptions options) {
    WritableTransaction begun =
        options.isPessimistic() ? waits.read(client::beginPessimistic) : waits.read(client::begin);
    return new Transaction(this, begun, options, false);
  }

  /** Returns a snapshot that contains every commit acknowledged so far. */
  public Snapshot snapshot() {
    return new Snapshot(this, waits.read(client::snapshot));
  }

  /**
   * Returns a snapshot of the data as of a timestamp, such as one that {@link Transaction#commit}
   * returned. Its reads fail with {@link ErrorCode#TIMESTAMP_TOO_OLD} once garbage collection has
   * passed the timestamp.
   *
   * @throws InvalidRequestException if the timestamp is in the future
   */
  public Snapshot snapshotAt(Timestamp timestamp) {
    Timestamp now = waits.read(client::timestamp);
    if (timestamp.isAfter(now)) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "Cannot read at %s, because the cluster's time is %s. Use snapshot() to read the current data."
              .formatted(
                  Instant.ofEpochMilli(timestamp.physicalMillis()),
                  Instant.ofEpochMilli(now.physicalMillis())));
    }
    return new Snapshot(this, client.snapshotAt(timestamp));
  }

  /**
   * Same as {@link #snapshotAt(Timestamp)}, with every commit that was acknowledged up to a time on
   * the placement driver's clock.
   *
   * @throws InvalidRequestException if the time is in the future, or in a period in which the
   *     cluster's timestamps were ahead of its clock, such as the seconds after a leader change
   */
  public Snapshot snapshotAt(Instant time) {
    ClusterTime clock = new ClusterTime(client.transactions());
    return snapshotAt(waits.read(() -> clock.timestampAt(time.toEpochMilli())));
  }

  /**
   * Rejects new calls, waits for running ones for up to the close timeout, and releases the threads
   * and sockets. Transactions that are still open are rolled back. Idempotent.
   */
  @Override
  public void close() {
    // An interrupted thread usually closes its resources on the way out, and must release locks.
    boolean interrupted = Thread.interrupted();
    try {
      client.close();
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  AsyncClient client() {
    return client;
  }

  Waits waits() {
    return waits;
  }
}
