package io.arrowraft.catalog.change;

import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.keyvalue.ChangePage;
import io.arrowraft.kv.keyvalue.ChangeRange;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.runtime.Async;
import io.arrowraft.table.row.TableKeys;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Verifies that no row of a table was written after {@link SchemaChange.Swap#unchangedSince}. The
 * check runs while the table is closed to writes and after all transactions with the previous
 * schema have ended, so no write can commit between the check and the replacement of the rows.
 *
 * <p>Each round checks one page and stores its position in a {@link BackfillPart}. The check of a
 * large table therefore makes progress even if the job changes its owner.
 */
final class UnchangedCheck {
  private UnchangedCheck() {}

  /**
   * Returns the timestamp to check from, or empty if the job needs no check or has already passed
   * it.
   */
  static Optional<Timestamp> pending(Job job) {
    return job.change() instanceof SchemaChange.Swap swap && !job.fill().complete()
        ? swap.unchangedSince()
        : Optional.empty();
  }

  static CompletableFuture<CheckedPage> nextPage(Transactions transactions, Job job, Bytes start) {
    Timestamp since = pending(job).orElseThrow();
    KeyRange rows = TableKeys.tableRange(job.tableId());
    return transactions
        .timestamp()
        .thenCompose(
            now -> transactions.changes(ChangeRange.of(start, rows.end(), since, now).newestOnes()))
        .thenApply(UnchangedCheck::result)
        .exceptionallyCompose(
            failure ->
                Async.cause(failure) instanceof ArrowraftException known
                        && known.code() == ErrorCode.TIMESTAMP_TOO_OLD
                    ? CompletableFuture.failedFuture(SchemaChangeException.of(known.getMessage()))
                    : CompletableFuture.failedFuture(failure));
  }

  private static CheckedPage result(ChangePage page) {
    if (!page.changes().isEmpty()) {
      throw SchemaChangeException.of("the table was modified after it was read");
    }
    return new CheckedPage(0, page.rest().map(ChangeRange::start));
  }
}
