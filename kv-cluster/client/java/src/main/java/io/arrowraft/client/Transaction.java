package io.arrowraft.client;

import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.OutcomeUnknownException;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.client.options.TransactionOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.kv.txn.WritableTransaction;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An optimistic or pessimistic transaction over any tables and transactional keys. It sees its own
 * writes, and other clients see them only after the commit. Use it from one thread at a time.
 *
 * <p>{@link Database#run} commits and retries a transaction for you. A transaction from {@link
 * Database#begin()} is rolled back when it is closed without a commit:
 *
 * <pre>{@code
 * try (Transaction tx = db.begin(TransactionOptions.pessimistic())) {
 *   items.insert(tx, item);
 *   tx.commit();
 * }
 * }</pre>
 *
 * <p>A call that fails with {@link InvalidRequestException} has no effect, and the transaction can
 * continue. An interrupt during a call rolls the transaction back.
 */
public final class Transaction extends ReadContext implements AutoCloseable {
  private static final Bytes CATALOG_PREFIX = MetaKeys.all();
  private static final Bytes TABLE_PREFIX = Bytes.wrap(new byte[] {'t', (byte) 0x80});

  private final WritableTransaction transaction;

  /** Whether a retry loop commits and rolls back this transaction. */
  private final boolean managed;

  private final boolean readCommitted;

  /** The reader of the running {@link #statement}; null outside a statement. */
  private @Nullable TransactionalReader statementReader;

  Transaction(
      Database database,
      WritableTransaction transaction,
      TransactionOptions options,
      boolean managed) {
    super(database);
    this.transaction = transaction;
    this.managed = managed;
    this.readCommitted = options.isReadCommitted();
    options.lockTimeout().ifPresent(transaction::setLockTimeout);
  }

  @Override
  public Timestamp timestamp() {
    return transaction.timestamp();
  }

  /**
   * Reads and locks a key, even if it does not exist. A pessimistic transaction waits for the lock
   * and returns the latest value. An optimistic transaction returns the value at its start, and its
   * commit fails if another transaction has written the key since.
   */
  public Optional<Bytes> getForUpdate(Bytes key) {
    return await(() -> transaction.getForUpdate(key));
  }

  /**
   * Stores a value.
   *
   * @throws InvalidRequestException {@link ErrorCode#INVALID_ARGUMENT} if the key is reserved, as
   *     do {@link #insert} and {@link #delete}. The catalog uses the keys that start with {@code
   *     m/arrowraft/}, and tables use the keys that start with {@code t} and the byte 0x80
   */
  public void put(Bytes key, Bytes value) {
    requireUnreserved(key);
    await(() -> transaction.put(key, value));
  }

  /**
   * Stores a value under a key that must not exist.
   *
   * @throws InvalidRequestException {@link ErrorCode#KEY_EXISTS} if the key exists. An optimistic
   *     transaction detects a committed key only at its commit
   */
  public void insert(Bytes key, Bytes value) {
    requireUnreserved(key);
    await(() -> transaction.insert(key, value));
  }

  /** Deletes a key. Succeeds even if the key does not exist. */
  public void delete(Bytes key) {
    requireUnreserved(key);
    await(() -> transaction.delete(key));
  }

  /**
   * Runs several calls as one statement. All their reads use one timestamp, which under READ
   * COMMITTED is a new one. If {@code body} throws, its writes are discarded, its locks are kept,
   * and the transaction can continue unless it was aborted. Statements nest, and savepoints that
   * {@code body} creates are released when it returns.
   */
  public <R extends @Nullable Object> R statement(Supplier<R> body) {
    return statement(reader(), body);
  }

  /** Same as {@link #statement(Supplier)}, without a result. */
  public void statement(Runnable body) {
    statement(returningTrue(body));
  }

  /**
   * Same as {@link #statement(Supplier)}, but in any pessimistic transaction the reads see the
   * latest committed data, like the reads of SQL's {@code UPDATE} and {@code INSERT ... SELECT}.
   * They take no locks; use {@link RowScan#forUpdate()} for the rows that the statement changes.
   */
  public <R extends @Nullable Object> R statementForUpdate(Supplier<R> body) {
    return statement(await(transaction::latest), body);
  }

  /** Same as {@link #statementForUpdate(Supplier)}, without a result. */
  public void statementForUpdate(Runnable body) {
    statementForUpdate(returningTrue(body));
  }

  private static Supplier<Boolean> returningTrue(Runnable body) {
    return () -> {
      body.run();
      return true;
    };
  }

  private <R extends @Nullable Object> R statement(TransactionalReader reader, Supplier<R> body) {
    TransactionalReader outer = statementReader;
    statementReader = reader;
    try {
      return atomically(body);
    } finally {
      statementReader = outer;
    }
  }

  /** Runs {@code body}, and discards its writes if it throws. */
  <R extends @Nullable Object> R atomically(Supplier<R> body) {
    Savepoint before = savepoint();
    try {
      return body.get();
    } catch (Throwable failure) {
      if (isOpen()) {
        rollbackTo(before);
      }
      throw failure;
    } finally {
      if (isOpen()) {
        release(before);
      }
    }
  }

  /**
   * Sets how long later calls of a pessimistic transaction wait for a lock. A call that times out
   * fails with {@link ErrorCode#LOCK_WAIT_TIMEOUT} and has no effect, and the transaction can
   * continue.
   *
   * @param timeout up to 24 hours; with zero, calls fail with {@link ErrorCode#LOCK_NOT_AVAILABLE}
   */
  public void setLockTimeout(Duration timeout) {
    transaction.setLockTimeout(timeout);
  }

  /** Marks the current state of the transaction's writes. Savepoints nest. */
  public Savepoint savepoint() {
    return new Savepoint(transaction.savepoint());
  }

  /**
   * Discards the writes made since a savepoint, and releases the later savepoints. The savepoint
   * itself remains valid, and locks are kept.
   */
  public void rollbackTo(Savepoint savepoint) {
    transaction.rollbackTo(savepoint.position);
  }

  /** Releases a savepoint and all later ones. The writes made since then are kept. */
  public void release(Savepoint savepoint) {
    transaction.release(savepoint.position);
  }

  /**
   * Commits all writes atomically.
   *
   * @return the commit timestamp, or the start timestamp if nothing was written
   * @throws TransactionAbortedException if the transaction did not commit, but a retry may succeed
   * @throws OutcomeUnknownException if the transaction may or may not have committed. {@link
   *     #outcome} finds out. After any other exception, nothing has changed
   */
  public Timestamp commit() {
    requireUnmanaged("commit", "Return from the body");
    return database.waits().write(transaction::commit);
  }

  /**
   * Determines the result of a {@link #commit} that failed with {@link OutcomeUnknownException}. If
   * the transaction has not committed, this call ensures that it never will.
   *
   * @return the commit timestamp, or empty if the transaction did not commit
   */
  public Optional<Timestamp> outcome() {
    return database.waits().write(transaction::outcome);
  }

  /** Discards the writes and releases the locks. Has no effect on a finished transaction. */
  public void rollback() {
    requireUnmanaged("roll back", "Throw an exception from the body");
    CompletableFuture<Void> released = transaction.rollback();
    // The locks of an interrupted thread are released in the background.
    if (!Thread.currentThread().isInterrupted()) {
      database.waits().read(() -> released);
    }
  }

  /** Returns whether the transaction has been neither committed nor rolled back. */
  public boolean isOpen() {
    return transaction.isOpen();
  }

  /** Rolls back a transaction from {@link Database#begin()}, unless it has been committed. */
  @Override
  public void close() {
    if (!managed && isOpen()) {
      rollback();
    }
  }

  @Override
  TransactionalReader reader() {
    if (statementReader != null) {
      return statementReader;
    }
    return readCommitted ? await(transaction::latest) : transaction;
  }

  WritableTransaction writer() {
    return transaction;
  }

  @Override
  <R> R await(Supplier<CompletableFuture<R>> operation) {
    database.waits().requireMayBlock();
    CompletableFuture<R> running = operation.get();
    try {
      return database.client().awaitRead(running);
    } catch (RuntimeException failure) {
      if (!running.isDone() || Thread.currentThread().isInterrupted()) {
        // The abandoned call may still take effect, so the transaction must never commit.
        transaction.rollback();
      }
      throw failure;
    }
  }

  private static void requireUnreserved(Bytes key) {
    if (key.startsWith(CATALOG_PREFIX) || key.startsWith(TABLE_PREFIX)) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          ("Key %s cannot be written directly, because keys that start with \"m/arrowraft/\", or"
                  + " with \"t\" and the byte 0x80, are reserved for the catalog and for tables."
                  + " Use another prefix, or Database.catalog and Database.table.")
              .formatted(key));
    }
  }

  private void requireUnmanaged(String action, String alternative) {
    if (managed) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "Cannot %s a transaction of Database.run or Database.call. %s, or use Database.begin."
              .formatted(action, alternative));
    }
  }

  @Override
  public String toString() {
    return "Transaction " + timestamp();
  }

  /** A state of one transaction's writes, to which that transaction can roll back. */
  public static final class Savepoint {
    private final io.arrowraft.kv.txn.Savepoint position;

    private Savepoint(io.arrowraft.kv.txn.Savepoint position) {
      this.position = position;
    }
  }
}
