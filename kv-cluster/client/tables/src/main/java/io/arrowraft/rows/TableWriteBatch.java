package io.arrowraft.rows;

import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.txn.KeyChange;
import io.arrowraft.kv.txn.WritableTransaction;
import io.arrowraft.table.Column;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.IndexEntries;
import io.arrowraft.table.row.TableKeys;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Changes many rows of a table one after another, with a constant number of round trips. The caller
 * {@linkplain #lock locks} the keys that it needs in one call, reads and changes rows in memory,
 * and then {@linkplain #flush flushes} the changes to the transaction.
 *
 * <p>A <em>unique key</em> is the key of a row or of its entry in a unique index. Not thread-safe:
 * each future must complete before the next call.
 */
public final class TableWriteBatch {
  private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

  private final TableView view;
  private final WritableTransaction transaction;
  private final TableWriter writer;
  private final RowIds rowIds;
  private final RowCodec codec;
  private final RowKeys keys;

  /** The values of the locked keys with the pending changes applied; null for a missing key. */
  private final Map<Bytes, Bytes> known = new HashMap<>();

  private RowChange pending;

  /** The number of pending changes that {@link #known} reflects. */
  private int applied;

  /** The number that the counter must pass because of the pending updates. */
  private long explicitNumber;

  TableWriteBatch(TableWriter writer) {
    this.writer = writer;
    this.view = writer.view();
    this.transaction = writer.transaction();
    this.rowIds = writer.rowIds();
    this.codec = writer.codec();
    this.keys = writer.keys();
    this.pending = writer.change();
  }

  public TableSchema schema() {
    return view.schema();
  }

  // New rows.

  /**
   * Validates the values of a new row and fills in the defaults.
   *
   * @param values in column order, with {@link io.arrowraft.table.ColumnValue#DEFAULT} for omitted
   *     ones
   */
  public Object[] draft(Object[] values) {
    Object[] draft = codec.draft(view.row(values));
    view.identities().requireAllowed(draft, false);
    return draft;
  }

  /**
   * Returns a number from the table's counter for each draft that needs one, and 0 for the others.
   * Adjacent drafts get consecutive numbers, which follow the explicit values of earlier drafts.
   */
  public CompletableFuture<long[]> numbers(List<Object[]> drafts) {
    long[] numbers = new long[drafts.size()];
    CompletableFuture<Void> done = DONE;
    for (int next = 0; next < numbers.length; ) {
      int from = next;
      boolean generated = keys.needsNumber(drafts.get(from));
      long greatest = 0;
      while (next < numbers.length && keys.needsNumber(drafts.get(next)) == generated) {
        greatest = Math.max(greatest, view.identities().numberOf(drafts.get(next++)));
      }
      long explicit = greatest;
      int count = next - from;
      done = explicit == 0 ? done : done.thenCompose(before -> rowIds.skip(explicit));
      if (generated) {
        done =
            done.thenCompose(
                    before ->
                        view.identities().areScarce()
                            ? rowIds.takeExactly(count)
                            : rowIds.take(count))
                .thenAccept(
                    first -> {
                      for (int i = 0; i < count; i++) {
                        numbers[from + i] = first + i;
                      }
                    });
      }
    }
    return done.thenApply(all -> numbers);
  }

  /** Computes the generated values and the key of a draft, and enforces the CHECK constraints. */
  public KeyedRow complete(Object[] draft, long number) {
    RowKeys.Keyed row = keys.keyed(draft.clone(), number, transaction.timestamp().value());
    return new KeyedRow(row.key(), row.values());
  }

  /** Returns whether a unique key includes an identity column. */
  public boolean includesIdentity(Bytes uniqueKey) {
    return positionsOf(uniqueKey).stream().anyMatch(view.identities()::contains);
  }

  /** Returns the positions of the columns that a unique key consists of. */
  public List<Integer> positionsOf(Bytes uniqueKey) {
    TableSchema schema = view.schema();
    return indexOf(uniqueKey)
        .map(IndexSchema::columnIds)
        .orElseGet(() -> schema.primaryKeyColumns().stream().map(Column::id).toList())
        .stream()
        .map(schema::indexOf)
        .toList();
  }

  /**
   * Stops using the batch of reserved numbers that {@code number} came from, because another client
   * has written explicit values from it. The next batch follows all explicit values so far.
   */
  public void abandonNumbers(long number) {
    rowIds.abandonBatchOf(number);
  }

  // Locking and reading.

  /** Returns the unique keys that a new row would occupy, starting with its primary key. */
  public List<Bytes> uniqueKeys(KeyedRow row) {
    return writer.uniqueKeys(row.values());
  }

  /**
   * Returns the unique key for values that are not null.
   *
   * @param index a unique index, or empty for the primary key
   */
  public Bytes uniqueKey(Optional<IndexSchema> index, List<?> values) {
    if (index.isEmpty()) {
      return codec.keyOf(values.toArray());
    }
    TableSchema schema = view.schema();
    List<Column> columns =
        index.get().columnIds().stream().map(id -> schema.columnById(id).orElseThrow()).toList();
    return Bytes.wrap(
        IndexEntries.distinctKey(schema, index.get(), codec.canonical(columns, values).toArray()));
  }

  /**
   * Locks unique keys and the rows that occupy them. Even without keys, the transaction can then
   * commit only while the table has this schema.
   */
  public CompletableFuture<Void> lock(Collection<Bytes> uniqueKeys) {
    return read(uniqueKeys)
        .thenCompose(
            done -> {
              List<Bytes> rows = new ArrayList<>();
              for (Bytes key : uniqueKeys) {
                Bytes row = rowKeyOf(key);
                if (row != null && !known.containsKey(row)) {
                  rows.add(row);
                }
              }
              return rows.isEmpty() ? DONE : read(rows);
            });
  }

  private CompletableFuture<Void> read(Collection<Bytes> wanted) {
    applyPending();
    List<Bytes> missing = new ArrayList<>(wanted.size());
    for (Bytes key : wanted) {
      if (!known.containsKey(key)) {
        missing.add(view.requireOwnKey(key));
      }
    }
    return writer
        .writing(() -> transaction.batchGetForUpdate(missing))
        .thenAccept(found -> missing.forEach(key -> known.put(key, found.get(key))));
  }

  /** Returns the row that occupies a unique key, which was locked since the last flush. */
  public Optional<KeyedRow> find(Bytes uniqueKey) {
    applyPending();
    Bytes key = rowKeyOf(uniqueKey);
    return Optional.ofNullable(key == null ? null : valueOf(key))
        .map(value -> new KeyedRow(key, codec.decodeValues(key, value)));
  }

  private Bytes rowKeyOf(Bytes uniqueKey) {
    Bytes value = valueOf(uniqueKey);
    if (value == null) {
      return null;
    }
    Optional<IndexSchema> index = indexOf(uniqueKey);
    return index.isEmpty()
        ? uniqueKey
        : Bytes.wrap(
            IndexEntries.rowKeyOf(
                view.written(), index.get(), uniqueKey.unsafeArray(), value.unsafeArray()));
  }

  private Bytes valueOf(Bytes key) {
    if (!known.containsKey(key)) {
      throw new IllegalStateException("Key " + key + " was not locked");
    }
    return known.get(key);
  }

  /** Returns the index of a unique key, or empty for a row key. */
  public Optional<IndexSchema> indexOf(Bytes key) {
    long tableId = view.schema().tableId();
    return TableKeys.isRowKey(tableId, key.unsafeArray())
        ? Optional.empty()
        : view.schema().indexes().stream()
            .filter(index -> TableKeys.indexRange(tableId, index.id()).contains(key))
            .findFirst();
  }

  private void applyPending() {
    for (List<KeyChange> changes = pending.changes(); applied < changes.size(); applied++) {
      KeyChange change = changes.get(applied);
      switch (change.kind()) {
        case DELETE -> known.put(change.key(), null);
        case DELETE_SAME -> known.replace(change.key(), change.value(), null);
        default -> known.put(change.key(), change.value());
      }
    }
  }

  // Writing.

  /**
   * Returns a row with new values in some columns, without writing it. Applies {@code ON UPDATE},
   * computes the generated columns and enforces the CHECK constraints.
   */
  public KeyedRow changed(KeyedRow before, int[] positions, Object[] values) {
    Object[] after = codec.changed(before.values(), positions, values, true);
    return new KeyedRow(codec.keyAfterUpdate(before.key(), after), after);
  }

  /**
   * Returns whether a change may remove a key that other rows refer to.
   *
   * @param after null for a delete
   */
  public boolean mayAffectChildren(KeyedRow before, KeyedRow after) {
    return writer.isReferenced()
        && view.removesUniqueKey(
            new RowChange.Diff(before.values(), after == null ? null : after.values(), null));
  }

  public void insert(KeyedRow row) {
    pending.insert(row.key(), row.values(), view.hasHiddenRowId());
  }

  /** Replaces a locked row, whose key may change. */
  public void update(KeyedRow before, KeyedRow after) {
    if (!after.key().equals(before.key())) {
      keys.requireExplicitKeyAllowed(after.values());
    }
    pending.update(before, after.values());
    long number = view.identities().numberOf(after.values());
    if (number != view.identities().numberOf(before.values())) {
      explicitNumber = Math.max(explicitNumber, number);
    }
  }

  /** Deletes a locked row. */
  public void delete(KeyedRow row) {
    pending.delete(row.key(), row.values());
  }

  /** Estimates the heap that the pending changes will occupy in the transaction. */
  public long pendingBytes() {
    return pending.bytes();
  }

  /** Returns and forgets the tables that cascades have reached, with the heap of their changes. */
  public Map<TableName, Long> takeCascaded() {
    Map<TableName, Long> changed = new TreeMap<>(writer.cascaded());
    writer.cascaded().clear();
    return changed;
  }

  /**
   * Writes the changes to the transaction in order, and enforces their foreign keys. After a
   * failure, the caller must roll back to a savepoint. In both cases the batch is empty afterwards,
   * and rows must be locked again before they are read.
   */
  public CompletableFuture<Void> flush() {
    RowChange change = pending;
    CompletableFuture<Void> counted = explicitNumber == 0 ? DONE : rowIds.skip(explicitNumber);
    pending = writer.change();
    known.clear();
    applied = 0;
    explicitNumber = 0;
    return change.changes().isEmpty()
        ? DONE
        : counted.thenCompose(done -> writer.writing(() -> writer.apply(change)));
  }
}
