package io.arrowraft.catalog.lease;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.CommitFence;
import io.arrowraft.kv.txn.WritableTransaction;
import io.arrowraft.runtime.Durations;
import java.util.concurrent.CompletableFuture;

/**
 * Requires a transaction that changes no table rows, such as an index backfill batch, to commit
 * within the lease of the schema that it read. After the lease expires, the table may have been
 * dropped and its space reclaimed.
 */
public final class LeaseFence implements CommitFence {
  private final Timestamp end;

  private LeaseFence(Timestamp start) {
    this.end = SchemaLease.endOf(start);
  }

  public static void bind(WritableTransaction transaction) {
    transaction.fence(
        LeaseFence.class, LeaseFence.class, () -> new LeaseFence(transaction.timestamp()));
  }

  @Override
  public long newestCommitTs() {
    return end.value();
  }

  @Override
  public CompletableFuture<Void> extend() {
    return CompletableFuture.failedFuture(
        new TransactionAbortedException(
            ErrorCode.SCHEMA_CHANGED,
            "A schema change step exceeded the schema lease of "
                + Durations.format(SchemaLease.LENGTH)));
  }

  @Override
  public void beforeCommit() {
    // Nothing to check: the caller commits only after it has written all keys.
  }

  @Override
  public InvalidRequestException explain(InvalidRequestException keyExists) {
    return keyExists;
  }
}
