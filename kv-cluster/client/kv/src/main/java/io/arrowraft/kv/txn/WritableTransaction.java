package io.arrowraft.kv.txn;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.options.LockWaitPolicy;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * An optimistic or pessimistic transaction. Its plain reads use the start timestamp and see its own
 * writes. A call that is rejected either throws or returns a failed future, and buffers nothing.
 */
public sealed interface WritableTransaction extends TransactionalReader
    permits OptimisticTransaction, PessimisticTransaction {
  /**
   * Returns a reader for one statement, which sees the data that this transaction's writes are
   * based on, together with those writes. A pessimistic transaction fetches a new timestamp, so the
   * reader sees every commit acknowledged so far. An optimistic transaction returns itself.
   */
  CompletableFuture<TransactionalReader> latest();

  /** Same as {@link #batchGetForUpdate(Collection)}, for one key. */
  default CompletableFuture<Optional<Bytes>> getForUpdate(Bytes key) {
    return batchGetForUpdate(List.of(key)).thenApply(found -> Optional.ofNullable(found.get(key)));
  }

  /** Same as {@link #batchGetForUpdate(Collection, LockWaitPolicy)}, waiting for locked keys. */
  default CompletableFuture<Map<Bytes, Bytes>> batchGetForUpdate(Collection<Bytes> keys) {
    return batchGetForUpdate(keys, LockWaitPolicy.WAIT);
  }

  /**
   * Reads and locks keys, including those that do not exist. A pessimistic transaction reads their
   * latest values. An optimistic transaction reads at its start timestamp, and its commit fails if
   * another transaction has written one of the keys since.
   *
   * @param wait an optimistic transaction accepts only {@link LockWaitPolicy#WAIT}
   * @return the values in key order, without the keys that do not exist or were skipped
   */
  CompletableFuture<Map<Bytes, Bytes>> batchGetForUpdate(
      Collection<Bytes> keys, LockWaitPolicy wait);

  /**
   * Reads the values that the caller is about to overwrite. Same as {@link
   * #batchGetForUpdate(Collection)}, except that an optimistic transaction leaves conflict
   * detection to the writes that follow.
   */
  CompletableFuture<Map<Bytes, Bytes>> batchGetForWrite(Collection<Bytes> keys);

  /** Stores a value. */
  default CompletableFuture<Void> put(Bytes key, Bytes value) {
    return write(List.of(new KeyChange(KeyChange.Kind.PUT, key, value)));
  }

  /**
   * Stores a value under a key that must not exist. Otherwise the call fails with {@link
   * ErrorCode#KEY_EXISTS}; an optimistic transaction detects a committed value only at commit.
   */
  default CompletableFuture<Void> insert(Bytes key, Bytes value) {
    return write(List.of(new KeyChange(KeyChange.Kind.INSERT, key, value)));
  }

  /** Deletes a key. Succeeds even if the key does not exist. */
  default CompletableFuture<Void> delete(Bytes key) {
    return write(List.of(new KeyChange(KeyChange.Kind.DELETE, key, Bytes.EMPTY)));
  }

  /**
   * Applies writes in order: all of them, or none if one is rejected. A pessimistic transaction
   * locks the keys first. An optimistic transaction has applied the writes when the call returns,
   * unless one is a conditional delete.
   */
  CompletableFuture<Void> write(List<KeyChange> changes);

  /**
   * Sets how long later calls wait for a lock, unless a call has its own timeout. The default is
   * the client's operation timeout. Has no effect on an optimistic transaction.
   */
  void setLockTimeout(Duration timeout);

  /**
   * Creates a savepoint, in constant time. Savepoints nest. They cover only buffered writes: a part
   * of a distributed transaction is finished once it is flushed, and then rejects {@link
   * #rollbackTo}.
   */
  Savepoint savepoint();

  /**
   * Discards the writes made since a savepoint, including the existence checks of inserts, and
   * releases the later savepoints. The savepoint itself remains valid. Keys that were locked since
   * then stay locked, because the application may still depend on the values it read.
   */
  void rollbackTo(Savepoint savepoint);

  /** Releases a savepoint and all later ones. The writes made since then are kept. */
  void release(Savepoint savepoint);

  /**
   * Returns the transaction's commit fence for a subject, creating it if necessary. The fence
   * applies until the transaction finishes.
   *
   * @param subject the object that the fence protects; there is one fence per subject
   * @param factory creates the fence if the subject has none
   */
  <F extends CommitFence> F fence(Object subject, Class<F> type, Supplier<F> factory);

  /**
   * Returns the transaction's commit check for a subject, creating it if necessary. It is not
   * removed by a rollback to a savepoint.
   */
  <C extends CommitCheck> C check(Object subject, Class<C> type, Supplier<C> factory);

  /** Returns whether the transaction has been neither committed nor rolled back. */
  boolean isOpen();

  /**
   * Commits the writes atomically.
   *
   * @return the commit timestamp; see the implementations for the possible failures
   */
  CompletableFuture<Timestamp> commit();

  /**
   * Determines the result of a commit whose outcome is unknown. See {@link
   * OptimisticTransaction#outcome}.
   */
  CompletableFuture<Optional<Timestamp>> outcome();

  /**
   * Rolls back the transaction. Idempotent, and has no effect after a commit.
   *
   * @return a future that completes when the locks have been released, or have been left to expire
   *     because their stores are unavailable. It never fails
   */
  CompletableFuture<Void> rollback();
}
