package io.arrowraft.rows;

import io.arrowraft.client.data.Row;
import io.arrowraft.kv.txn.TransactionMode;
import io.arrowraft.kv.txn.Transactions;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Table writes that each run in a separate transaction. After a conflict the whole transaction,
 * including its reads, is retried. Thread-safe.
 */
public final class AutoCommit {
  private final TableHandle table;
  private final Transactions transactions;

  AutoCommit(TableHandle table, Transactions transactions) {
    this.table = table;
    this.transactions = transactions;
  }

  /** Inserts a row. See {@link TableHandle#insert}. */
  public CompletableFuture<Row> insert(Row row) {
    return insertAll(List.of(row)).thenApply(added -> added.get(0));
  }

  /** Inserts rows atomically and returns them with their generated keys. */
  public CompletableFuture<List<Row>> insertAll(List<Row> rows) {
    return transactions.retrying(
        TransactionMode.AUTO_COMMIT, transaction -> table.insertReturning(transaction, rows));
  }

  /**
   * Inserts a row unless its primary key or a unique index key already exists. Returns whether it
   * was inserted.
   */
  public CompletableFuture<Boolean> insertIgnore(Row row) {
    return transactions.retrying(
        TransactionMode.AUTO_COMMIT, transaction -> table.insertIgnore(transaction, row));
  }

  /** Inserts a row, replacing any existing row with the same primary key. */
  public CompletableFuture<Void> upsert(Row row) {
    return transactions.retrying(
        TransactionMode.AUTO_COMMIT, transaction -> table.upsert(transaction, row));
  }

  /** Updates the given columns of a row. Returns whether the row exists. */
  public CompletableFuture<Boolean> update(Row changes) {
    return transactions.retrying(
        TransactionMode.AUTO_COMMIT, transaction -> table.update(transaction, changes));
  }

  /** Deletes a row. Returns whether the row existed. */
  public CompletableFuture<Boolean> delete(Object... primaryKey) {
    return transactions.retrying(
        TransactionMode.AUTO_COMMIT, transaction -> table.delete(transaction, primaryKey));
  }
}
