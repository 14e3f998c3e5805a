package io.arrowraft.rows;

import io.arrowraft.client.data.Row;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.txn.WritableTransaction;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Executes the writes of one API call on one table in one transaction. */
final class TableWrites {
  private final TableWriter writer;
  private final TableView view;
  private final RowCodec codec;
  private final WritableTransaction transaction;
  private final RowKeys keys;

  TableWrites(TableWriter writer) {
    this.writer = writer;
    this.view = writer.view();
    this.codec = writer.codec();
    this.transaction = writer.transaction();
    this.keys = writer.keys();
  }

  /** Inserts rows and returns them with their generated keys. */
  CompletableFuture<List<Row>> insertAll(List<Row> rows) {
    return keys.of(rows, transaction.timestamp().value())
        .thenCompose(
            keyed -> {
              RowChange change = writer.change();
              for (RowKeys.Keyed row : keyed) {
                change.insert(row.key(), row.values(), row.keyIsNew());
              }
              return writer
                  .applyAtomically(change)
                  .thenApply(done -> keyed.stream().map(row -> codec.row(row.values())).toList());
            });
  }

  /**
   * Inserts a row unless its primary key or a unique index key already exists. Returns whether it
   * was inserted.
   */
  CompletableFuture<Boolean> insertIgnore(Row row) {
    return keys.of(List.of(row), transaction.timestamp().value())
        .thenCompose(
            keyed -> {
              RowKeys.Keyed only = keyed.get(0);
              return transaction
                  .batchGetForWrite(writer.uniqueKeys(only.values()))
                  .thenCompose(
                      found ->
                          found.isEmpty()
                              ? writer
                                  .applyAtomically(
                                      writer
                                          .change()
                                          .insert(only.key(), only.values(), only.keyIsNew()))
                                  .thenApply(done -> true)
                              : CompletableFuture.completedFuture(false));
            });
  }

  CompletableFuture<Void> upsert(Row row) {
    if (view.hasHiddenRowId()) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "Cannot upsert into table "
              + view.schema().tableName()
              + " because it has no primary key");
    }
    if (codec.needsGeneratedId(row)) {
      return insertAll(List.of(row)).thenApply(added -> null);
    }
    if (!view.hasInheritedValues()) {
      return upsert(codec.values(row));
    }
    // Evaluate the defaults only once, because the key may have one.
    Row whole = codec.row(codec.draft(row));
    return stored(codec.keyOf(codec.primaryKeyOf(whole)))
        .thenCompose(
            before ->
                keys.ofNewOrStored(
                    List.of(codec.replacing(whole, before.orElse(null))),
                    transaction.timestamp().value()))
        .thenCompose(keyed -> upsert(keyed.get(0).values()));
  }

  private CompletableFuture<Void> upsert(Object[] after) {
    Bytes key = codec.key(after, 0);
    boolean mustExist = view.identities().isKeyAlwaysGenerated();
    return keys.recordExplicitKey(after)
        .thenCompose(
            noted ->
                view.hasEntries() || mustExist
                    ? transaction
                        .batchGetForWrite(List.of(key))
                        .thenCompose(found -> replace(key, found, after))
                    : replace(key, Map.of(), after));
  }

  private CompletableFuture<Void> replace(Bytes key, Map<Bytes, Bytes> found, Object[] after) {
    Bytes stored = found.get(key);
    if (stored == null) {
      keys.requireExplicitKeyAllowed(after);
    }
    Object[] before = stored == null ? null : codec.decodeValues(key, stored);
    return writer.applyAtomically(writer.change().replace(key, before, after));
  }

  /** Updates the columns that the row has, or inserts it if its primary key does not exist. */
  CompletableFuture<Void> partialUpsert(Row row) {
    if (view.hasHiddenRowId() || codec.needsGeneratedId(row)) {
      return upsert(row);
    }
    return update(row)
        .thenCompose(exists -> exists ? CompletableFuture.completedFuture(null) : upsert(row));
  }

  CompletableFuture<Boolean> update(Row changes) {
    return updateAt(codec.keyOf(codec.primaryKeyOf(changes)), changes);
  }

  CompletableFuture<Boolean> updateAt(Bytes rowKey, Row changes) {
    return stored(rowKey)
        .thenCompose(
            before -> {
              if (before.isEmpty()) {
                return CompletableFuture.completedFuture(false);
              }
              Object[] after = codec.changed(before.get(), changes);
              boolean newKey = !view.hasHiddenRowId() && !codec.key(after, 0).equals(rowKey);
              if (newKey) {
                keys.requireExplicitKeyAllowed(after);
              }
              RowChange change = writer.change().update(new KeyedRow(rowKey, before.get()), after);
              return (newKey
                      ? keys.recordExplicitKey(after)
                      : CompletableFuture.completedFuture(null))
                  .thenCompose(noted -> writer.applyAtomically(change))
                  .thenApply(done -> true);
            });
  }

  CompletableFuture<Boolean> deleteAt(Bytes rowKey) {
    return stored(rowKey)
        .thenCompose(
            before ->
                before.isEmpty()
                    ? CompletableFuture.completedFuture(false)
                    : writer
                        .applyAtomically(writer.change().delete(rowKey, before.get()))
                        .thenApply(done -> true));
  }

  private CompletableFuture<Optional<Object[]>> stored(Bytes rowKey) {
    return transaction
        .batchGetForWrite(List.of(view.requireOwnKey(rowKey)))
        .thenApply(
            found ->
                Optional.ofNullable(found.get(rowKey))
                    .map(value -> codec.decodeValues(rowKey, value)));
  }

  Bytes keyOf(Object[] primaryKey) {
    return codec.keyOf(primaryKey);
  }
}
