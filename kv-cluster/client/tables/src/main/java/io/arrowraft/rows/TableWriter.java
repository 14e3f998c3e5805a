package io.arrowraft.rows;

import io.arrowraft.catalog.lease.SchemaFence;
import io.arrowraft.function.stored.WriteContext;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.txn.KeyChange;
import io.arrowraft.kv.txn.Savepoint;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.kv.txn.WritableTransaction;
import io.arrowraft.table.TableName;
import io.arrowraft.table.row.IndexEntries;
import io.arrowraft.table.row.IndexEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;

/**
 * The write path of one table in one transaction, which the SQL server, the Java API and Spark
 * share. Its {@link #codec} applies defaults, {@code ON UPDATE}, generated columns and checks to
 * each row. A {@link RowChange} adds the index entries. {@link #apply} then writes the keys, and
 * enforces the foreign keys. Not thread-safe.
 */
final class TableWriter {
  private final OpenTables tables;
  private final TableView view;
  private final WritableTransaction transaction;
  private final WriteOptions options;
  private final SchemaFence fence;
  private final RowIds rowIds;
  private final RowCodec codec;
  private final RowKeys keys;

  /** The estimated heap of the changes that cascades have made, by table. */
  private final Map<TableName, Long> cascaded;

  /** The number of cascades that lead to this table. */
  private final int depth;

  /** The transaction must have pinned the schema of {@code view}. */
  TableWriter(
      OpenTables tables, TableView view, WritableTransaction transaction, WriteOptions options) {
    this(tables, view, transaction, options, new ConcurrentSkipListMap<>(), 0);
  }

  private TableWriter(
      OpenTables tables,
      TableView view,
      WritableTransaction transaction,
      WriteOptions options,
      Map<TableName, Long> cascaded,
      int depth) {
    this.tables = tables;
    this.view = view;
    this.transaction = transaction;
    this.options = options;
    this.cascaded = cascaded;
    this.depth = depth;
    this.fence = tables.cacheOf(view.schema().tableName()).fence(transaction);
    this.rowIds = tables.rowIdsOf(view.schema());
    WriteContext start = rowIds.contextAt(transaction.timestamp());
    this.codec =
        view.codec(
            new WriteContext(options.now().orElse(start.now()), start.uuids(), options.zone()));
    this.keys = new RowKeys(view, codec, rowIds);
  }

  /** Returns the writer of a table that a foreign key connects, or empty if it does not exist. */
  CompletableFuture<Optional<TableWriter>> related(TableName name) {
    return tables
        .find(transaction, name)
        .thenApply(
            found ->
                found.map(
                    other ->
                        new TableWriter(tables, other, transaction, options, cascaded, depth + 1)));
  }

  TableView view() {
    return view;
  }

  TableName name() {
    return view.schema().tableName();
  }

  WritableTransaction transaction() {
    return transaction;
  }

  Transactions transactions() {
    return tables.transactions();
  }

  SchemaFence fence() {
    return fence;
  }

  RowIds rowIds() {
    return rowIds;
  }

  RowCodec codec() {
    return codec;
  }

  RowKeys keys() {
    return keys;
  }

  WriteOptions options() {
    return options;
  }

  int depth() {
    return depth;
  }

  Map<TableName, Long> cascaded() {
    return cascaded;
  }

  /** Runs an operation after which the transaction can commit only while this schema is valid. */
  <T> CompletableFuture<T> writing(Supplier<CompletableFuture<T>> work) {
    return fence.writing(view.schema(), work);
  }

  private boolean checksForeignKeys() {
    return options.foreignKeys() != WriteOptions.ForeignKeys.UNCHECKED;
  }

  /** Returns whether a foreign key may refer to this table. */
  boolean isReferenced() {
    return checksForeignKeys() && (view.refersToItself() || !fence.children().isEmpty());
  }

  /** Returns whether {@link #apply} can fail after it has written the rows. */
  boolean hasForeignKeys() {
    return isReferenced() || (checksForeignKeys() && view.hasParents());
  }

  /** Returns whether replacing or deleting a row requires reading its old value. */
  boolean needsRowBefore() {
    return view.needsRowBefore() || isReferenced();
  }

  /** Returns the unique keys that a row occupies, starting with its primary key. */
  List<Bytes> uniqueKeys(Object[] values) {
    Bytes rowKey = codec.key(values, 0);
    List<Bytes> unique = new ArrayList<>(view.hasHiddenRowId() ? List.of() : List.of(rowKey));
    for (IndexEntry entry : IndexEntries.all(view.written(), values, rowKey.unsafeArray())) {
      if (entry.distinct() && entry.index().state().adds()) {
        unique.add(entry.key());
      }
    }
    return unique;
  }

  RowChange change() {
    return new RowChange(view, codec);
  }

  CompletableFuture<Void> apply(RowChange change) {
    return apply(change, change.changes());
  }

  /**
   * Writes a change and enforces its foreign keys. If that fails, the caller must undo the writes.
   *
   * @param writes the keys of the change, possibly with other kinds of writes
   */
  CompletableFuture<Void> apply(RowChange change, List<KeyChange> writes) {
    List<RowChange.Diff> removals = change.rows().stream().filter(view::removesUniqueKey).toList();
    if (checksForeignKeys() && !removals.isEmpty()) {
      fence.dependOnChildren();
    }
    CompletableFuture<Void> written = transaction.write(writes);
    return !hasForeignKeys()
        ? written
        : written
            .thenCompose(done -> new ChildActions(this, /* locksOnly= */ false).apply(removals))
            .thenCompose(done -> new ParentChecks(this).require(change.rows()));
  }

  /** See {@link TableHandle#excludeChildren}. */
  CompletableFuture<Void> excludeChildren(Map<Bytes, Bytes> rows) {
    return new ChildActions(this, /* locksOnly= */ true)
        .apply(
            rows.entrySet().stream()
                .map(
                    row ->
                        new RowChange.Diff(
                            codec.decodeValues(row.getKey(), row.getValue()), null, null))
                .toList());
  }

  /** Same as {@link #apply(RowChange)}, but undoes the writes if it fails. */
  CompletableFuture<Void> applyAtomically(RowChange change) {
    if (!hasForeignKeys()) {
      return apply(change);
    }
    Savepoint before = transaction.savepoint();
    return CompletableFuture.completedFuture(change)
        .thenCompose(this::apply)
        .whenComplete(
            (done, failure) -> {
              if (transaction.isOpen()) {
                if (failure != null) {
                  transaction.rollbackTo(before);
                }
                transaction.release(before);
              }
            });
  }
}
