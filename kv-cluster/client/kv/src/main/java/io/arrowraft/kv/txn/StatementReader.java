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

/**
 * Reads within a pessimistic transaction at a timestamp later than its start, and sees the
 * transaction's writes. It takes no locks, and is valid until the transaction finishes.
 */
public final class StatementReader implements TransactionalReader {
  private final PessimisticTransaction transaction;
  private final BufferedReads reads;
  private final Timestamp timestamp;

  StatementReader(PessimisticTransaction transaction, BufferedReads reads, Timestamp timestamp) {
    this.transaction = transaction;
    this.reads = reads;
    this.timestamp = timestamp;
  }

  /** Returns the transaction that the statement belongs to. */
  public WritableTransaction transaction() {
    return transaction;
  }

  @Override
  public Timestamp timestamp() {
    return timestamp;
  }

  @Override
  public CompletableFuture<Optional<Bytes>> get(Bytes key) {
    return transaction.afterWrites(() -> reads.get(key));
  }

  @Override
  public CompletableFuture<Map<Bytes, Bytes>> batchGet(Collection<Bytes> keys) {
    return transaction.afterWrites(() -> reads.batchGet(keys));
  }

  @Override
  public CompletableFuture<ScanPage> scan(ScanRange range, int limit) {
    return transaction.afterWrites(() -> reads.scan(range, limit));
  }

  @Override
  public CompletableFuture<Map<Bytes, Bytes>> overwritten(List<ScanRange> ranges) {
    return transaction.afterWrites(() -> reads.overwritten(ranges));
  }

  @Override
  public CompletableFuture<List<KeyChange>> bufferedWrites(KeyRange range) {
    return transaction.bufferedWrites(range);
  }

  @Override
  public boolean hasWritten(Bytes key) {
    return transaction.hasWritten(key);
  }
}
