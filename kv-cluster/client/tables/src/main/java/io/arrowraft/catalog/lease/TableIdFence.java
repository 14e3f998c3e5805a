package io.arrowraft.catalog.lease;

import io.arrowraft.catalog.proto.CatalogProtos;
import io.arrowraft.catalog.record.CatalogRecords;
import io.arrowraft.catalog.record.SchemaRecords;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.CommitFence;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.codec.ConstraintCodec;
import java.util.concurrent.CompletableFuture;

/**
 * Lets a distributed transaction commit only while a table name still refers to the table that the
 * transaction wrote to. The check is needed because dropping a table, unlike other schema changes,
 * does not wait for the transaction's locks.
 */
public final class TableIdFence implements CommitFence {
  private final Transactions transactions;
  private final TableName name;
  private final long tableId;
  private volatile long newestCommitTs;

  /** Restores a fence from the result of {@link CommitFence#guard}. */
  public TableIdFence(Transactions transactions, Bytes guard) {
    CatalogProtos.NamedTableId table =
        CatalogRecords.decode(
            "a commit guard", guard, CatalogProtos.NamedTableId.parser(), in -> in);
    this.transactions = transactions;
    this.tableId = table.getTableId();
    this.name = ConstraintCodec.fromProto(table.getName());
  }

  static Bytes guardOf(TableSchema table) {
    return CatalogRecords.encode(
        CatalogProtos.NamedTableId.newBuilder()
            .setTableId(table.tableId())
            .setName(ConstraintCodec.toProto(table.tableName()))
            .build());
  }

  @Override
  public long newestCommitTs() {
    return newestCommitTs;
  }

  @Override
  public CompletableFuture<Void> extend() {
    return transactions.timestamp().thenCompose(this::checkAt);
  }

  private CompletableFuture<Void> checkAt(Timestamp now) {
    return SchemaRecords.find(transactions.snapshotAt(now), name)
        .thenAccept(
            found -> {
              if (found.isEmpty() || found.get().tableId() != tableId) {
                throw new TransactionAbortedException(
                    ErrorCode.SCHEMA_CHANGED,
                    "Table " + name + " was dropped, renamed or replaced before the commit");
              }
              newestCommitTs = SchemaLease.endOf(now).value();
            });
  }

  @Override
  public void beforeCommit() {
    // Nothing to check: this fence tracks no operations.
  }

  @Override
  public InvalidRequestException explain(InvalidRequestException keyExists) {
    return keyExists;
  }
}
