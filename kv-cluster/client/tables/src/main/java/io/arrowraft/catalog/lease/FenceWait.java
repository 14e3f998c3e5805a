package io.arrowraft.catalog.lease;

import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.runtime.Async;
import io.arrowraft.table.row.TableKeys;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;

/**
 * Waits, between the steps of a schema change, until no transaction can commit with the superseded
 * schema.
 */
public final class FenceWait {
  private final Transactions transactions;
  private final SchemaLeases leases;

  public FenceWait(Transactions transactions, SchemaLeases leases) {
    this.transactions = transactions;
    this.leases = leases;
  }

  /**
   * Revokes the leases on the schema from before a change, and waits until no transaction can
   * commit with it. The wait is short unless a lease is in use.
   *
   * @param changed the commit timestamp of the change, or any later timestamp
   */
  public CompletableFuture<Void> await(long tableId, Timestamp changed) {
    return await(List.of(tableId), changed);
  }

  /**
   * Same as {@link #await(long, Timestamp)}, for tables that foreign keys connect. A transaction
   * may depend on the schema of one, and have its locks in another.
   */
  public CompletableFuture<Void> await(Collection<Long> tableIds, Timestamp changed) {
    CompletableFuture<Timestamp> end = CompletableFuture.completedFuture(Timestamp.ZERO);
    for (long id : tableIds) {
      end = end.thenCombine(leases.revoke(id, changed), BinaryOperator.maxBy(Timestamp::compareTo));
    }
    return end.thenCompose(
        last -> Async.forEach(tableIds, id -> drain(id, last, SchemaLease.endOf(changed))));
  }

  /**
   * Waits until the placement driver's time has passed {@code end}, the end of the last lease on
   * the superseded schema. A transaction that uses that schema has then either written all its
   * locks or will be rejected, and resolving the locks decides its outcome. Scanning for the locks
   * also prevents the stores from assigning a late commit a timestamp below {@code end}.
   *
   * @param latest no transaction that starts after this timestamp uses the superseded schema
   */
  private CompletableFuture<Void> drain(long tableId, Timestamp end, Timestamp latest) {
    KeyRange keys = KeyRange.prefix(TableKeys.tablePrefix(tableId));
    return transactions
        .after(end)
        .thenCompose(
            now ->
                transactions.resolveLocks(
                    keys.start(), keys.end(), now.compareTo(latest) < 0 ? now : latest));
  }
}
