package io.arrowraft.kv.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.keyvalue.ScanPage;
import io.arrowraft.kv.keyvalue.ScanRange;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Reads transactional data as of one timestamp. */
public sealed interface TransactionalReader
    permits CommitChecks.Latest, SnapshotReader, StatementReader, WritableTransaction {
  /** Returns the read timestamp. Later commits are not visible. */
  Timestamp timestamp();

  /** Returns the value of a key, or empty if the key does not exist. */
  CompletableFuture<Optional<Bytes>> get(Bytes key);

  /** Returns the values of the given keys, in key order. Keys that do not exist are omitted. */
  CompletableFuture<Map<Bytes, Bytes>> batchGet(Collection<Bytes> keys);

  /**
   * Scans a key range in ascending order.
   *
   * @param start start key, inclusive; empty to start at the first key
   * @param end end key, exclusive; empty for no upper bound
   * @param limit maximum number of pairs; if it exceeds the client's scan limit, a shorter page is
   *     returned with a continuation key
   */
  default CompletableFuture<ScanPage> scan(Bytes start, Bytes end, int limit) {
    return scan(ScanRange.of(start, end), limit);
  }

  /**
   * Returns the first pairs of a range in its scan order, up to {@code limit} or the client's scan
   * limit.
   */
  CompletableFuture<ScanPage> scan(ScanRange range, int limit);

  /**
   * Returns the transaction's own writes that determine the reads in a range, as puts and deletes
   * in key order. Later writes do not change the result.
   */
  default CompletableFuture<List<KeyChange>> bufferedWrites(KeyRange range) {
    return CompletableFuture.completedFuture(List.of());
  }

  /** Returns whether a read of the key is served from the transaction's own writes. */
  default boolean hasWritten(Bytes key) {
    return false;
  }

  /**
   * Returns the pairs of the snapshot, within ranges, that a pessimistic transaction's writes hide.
   * Only such a transaction can replace a version that is newer than its snapshot.
   */
  default CompletableFuture<Map<Bytes, Bytes>> overwritten(List<ScanRange> ranges) {
    return CompletableFuture.completedFuture(Map.of());
  }
}
