package io.arrowraft.rows;

import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.txn.KeyChange;
import io.arrowraft.kv.txn.KeyChange.Kind;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.IndexEntries;
import io.arrowraft.table.row.IndexEntry;
import java.util.ArrayList;
import java.util.List;

/**
 * Computes the key mutations for a row change: the row itself and the index entries that each
 * index's state requires.
 *
 * <p>An unchanged entry is not rewritten, even while the index is being backfilled, because the
 * backfill reads the row in the same transaction that adds the entry.
 *
 * <p>While a unique index is being added or dropped, several rows may have the same index key. The
 * index entry points to only one of these rows, so updating or deleting any of the others must not
 * delete the entry.
 */
final class RowChange {
  private static final long CHANGE_OVERHEAD_BYTES = 200;

  private final TableSchema schema;
  private final RowCodec codec;
  private final List<KeyChange> changes = new ArrayList<>();

  private final List<Diff> rows = new ArrayList<>();
  private final boolean hiddenRowId;
  private final boolean hasParents;

  /**
   * The change of one row.
   *
   * @param before null for an insert, or if the old row was not needed
   * @param after null for a delete
   * @param newKey the key of {@code after}
   */
  record Diff(Object[] before, Object[] after, Bytes newKey) {}

  RowChange(TableView view, RowCodec codec) {
    this.hiddenRowId = view.hasHiddenRowId();
    this.schema = view.written();
    this.codec = codec;
    this.hasParents = view.hasParents();
  }

  List<KeyChange> changes() {
    return changes;
  }

  List<Diff> rows() {
    return rows;
  }

  /** Estimates the heap that the changes will occupy in a transaction. */
  long bytes() {
    long bytes = 0;
    for (KeyChange change : changes) {
      bytes += CHANGE_OVERHEAD_BYTES + change.key().length() + change.value().length();
    }
    return bytes;
  }

  /** Replaces an existing row, whose key may change. */
  RowChange update(KeyedRow before, Object[] after) {
    Bytes key = codec.keyAfterUpdate(before.key(), after);
    if (key.equals(before.key())) {
      return replace(key, before.values(), after);
    }
    // A hidden row id keeps the new key unique.
    delete(before.key(), before.values()).insert(key, after, hiddenRowId);
    rows.subList(rows.size() - 2, rows.size()).clear();
    rows.add(new Diff(before.values(), after, key));
    return this;
  }

  /** Inserts a row that must not exist yet. */
  RowChange insert(Bytes rowKey, Object[] values, boolean keyIsNew) {
    changes.add(new KeyChange(keyIsNew ? Kind.PUT : Kind.INSERT, rowKey, codec.encode(values)));
    addEntries(rowKey, null, values);
    return this;
  }

  /** Replaces an existing row. */
  RowChange replace(Bytes rowKey, Object[] before, Object[] after) {
    changes.add(new KeyChange(Kind.PUT, rowKey, codec.encode(after)));
    addEntries(rowKey, before, after);
    return this;
  }

  /** Deletes a row. */
  RowChange delete(Bytes rowKey, Object[] before) {
    changes.add(new KeyChange(Kind.DELETE, rowKey, Bytes.EMPTY));
    addEntries(rowKey, before, null);
    return this;
  }

  private void addEntries(Bytes rowKey, Object[] before, Object[] after) {
    rows.add(new Diff(before, after, rowKey));
    for (IndexSchema index : schema.indexes()) {
      if (!index.state().removes()) {
        continue;
      }
      IndexEntry old = before == null ? null : entry(index, rowKey, before);
      IndexEntry added = after == null ? null : entry(index, rowKey, after);
      if (old != null && added != null && old.key().equals(added.key())) {
        if (index.state().reads()) {
          changes.add(new KeyChange(Kind.UNCHANGED, added.key(), added.value()));
        }
        continue;
      }
      if (old != null) {
        changes.add(removal(index, old, isGuarded(index)));
      }
      if (added != null && index.state().adds()) {
        Kind kind = added.distinct() ? Kind.INSERT : Kind.PUT;
        changes.add(
            new KeyChange(kind, bytes(added.key()), bytes(added.value()), isGuarded(index)));
      }
    }
  }

  /**
   * Returns whether the lock on a row protects its entry in an index. The entries of a table with
   * foreign keys need locks of their own, because {@link ChildActions} waits for them.
   */
  private boolean isGuarded(IndexSchema index) {
    return !index.unique() && index.state().reads() && !hasParents;
  }

  private static KeyChange removal(IndexSchema index, IndexEntry old, boolean guarded) {
    boolean mayBelongToAnotherRow = old.distinct() && !index.state().reads();
    return mayBelongToAnotherRow
        ? new KeyChange(Kind.DELETE_SAME, bytes(old.key()), bytes(old.value()))
        : new KeyChange(Kind.DELETE, bytes(old.key()), Bytes.EMPTY, guarded);
  }

  private IndexEntry entry(IndexSchema index, Bytes rowKey, Object[] values) {
    return IndexEntries.of(schema, index, values, rowKey.unsafeArray());
  }

  private static Bytes bytes(Bytes bytes) {
    return Bytes.wrap(bytes.toByteArray());
  }
}
