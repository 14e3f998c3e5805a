package io.arrowraft.client;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.TransactionalReader;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A consistent view of the data: a {@link Snapshot} or a {@link Transaction}. Pass it to the read
 * methods of a {@link Table}, or read transactional keys from it directly.
 */
public abstract sealed class ReadContext permits Snapshot, Transaction {
  final Database database;

  ReadContext(Database database) {
    this.database = database;
  }

  /** Returns the timestamp of the snapshot, or the start timestamp of the transaction. */
  public abstract Timestamp timestamp();

  /** Returns the value of a key, or empty if the key does not exist. */
  public final Optional<Bytes> get(Bytes key) {
    TransactionalReader reader = reader();
    return await(() -> reader.get(key));
  }

  /** Returns the values of the given keys, in key order. Keys that do not exist are omitted. */
  public final Map<Bytes, Bytes> getAll(Collection<Bytes> keys) {
    TransactionalReader reader = reader();
    return await(() -> reader.batchGet(keys));
  }

  /**
   * Returns a scan of a range of keys.
   *
   * @param start the first key, inclusive; {@link Bytes#EMPTY} for no lower bound
   * @param end the last key, exclusive; {@link Bytes#EMPTY} for no upper bound
   */
  public final Scan<KeyValue> scan(Bytes start, Bytes end) {
    return new Scan<>(
        () -> {
          TransactionalReader reader = reader();
          return Cursor.ofKeys(start, end, (range, rows) -> await(() -> reader.scan(range, rows)));
        });
  }

  /** Returns a scan of the keys that start with {@code prefix}. */
  public final Scan<KeyValue> scanPrefix(Bytes prefix) {
    return scan(prefix, KeyRange.prefixEnd(prefix.toByteArray()));
  }

  /** Returns the reader for one statement, such as a look-up or all batches of a scan. */
  abstract TransactionalReader reader();

  /** Runs an operation on this context's reader, and waits for it. */
  abstract <R> R await(Supplier<CompletableFuture<R>> operation);

  /** Rejects a table of another connection, whose id may mean something else in this cluster. */
  final void requireOf(Database owner) {
    if (owner != database) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "The table and the transaction or snapshot belong to different connections. Obtain both"
              + " from the same Database.");
    }
  }
}
