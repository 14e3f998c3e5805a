package io.arrowraft.sql.replicate.apply;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.keyvalue.ScanRange;
import io.arrowraft.kv.txn.KeyChange;
import io.arrowraft.rows.QueryRange;
import io.arrowraft.rows.RowCodec;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.TableView;
import io.arrowraft.sql.replicate.schema.TableException;
import io.arrowraft.table.Column;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.IndexEntries;
import io.arrowraft.table.row.IndexEntry;
import io.arrowraft.table.row.TableKeys;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiPredicate;

/** Reads and writes the rows of one table, with their index entries. */
public final class ReplicaRows {
  private final TableSchema schema;
  private final PendingWrites writes;
  private final TableView view;
  private final RowCodec codec;
  private final List<Column> keyColumns;
  private final int[] keyPositions;

  public ReplicaRows(TableSchema schema, PendingWrites writes) {
    this.schema = schema;
    this.writes = writes;
    this.view = new TableView(schema);
    this.codec = view.codec();
    this.keyColumns = schema.keyColumns();
    this.keyPositions =
        keyColumns.stream().mapToInt(column -> schema.indexOf(column.id())).toArray();
  }

  TableSchema schema() {
    return schema;
  }

  boolean hasPrimaryKey() {
    return !view.hasHiddenRowId();
  }

  /** Returns the key of a row that has a primary key. */
  Bytes keyOf(Object[] row) {
    Object[] key = new Object[keyPositions.length];
    Arrays.setAll(key, i -> row[keyPositions[i]]);
    return Bytes.wrap(TableKeys.rowKey(schema, keyColumns, key, 0));
  }

  /** Returns a hash that is equal for equal rows, and practically never for others. */
  public ByteBuffer digest(Object[] row) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      digest.update(hasPrimaryKey() ? keyOf(row).unsafeArray() : new byte[0]);
      return ByteBuffer.wrap(digest.digest(codec.encode(row).unsafeArray()));
    } catch (NoSuchAlgorithmException missing) {
      throw new IllegalStateException(missing);
    }
  }

  /** Returns null if the row does not exist. */
  Object[] get(Bytes key) {
    Bytes value = writes.get(key);
    return value == null ? null : codec.decodeValues(key, value);
  }

  /** Passes the rows to an action until it returns false. */
  public void scan(BiPredicate<Bytes, Object[]> action) {
    writes.scan(
        TableKeys.tableRange(schema.tableId()),
        page ->
            page.entrySet().stream()
                .allMatch(
                    pair ->
                        action.test(
                            pair.getKey(), codec.decodeValues(pair.getKey(), pair.getValue()))));
  }

  /** Same as {@link #scan}, for the rows that have values in the first columns of a key. */
  void find(List<Long> columnIds, List<Object> values, BiPredicate<Bytes, Object[]> action) {
    boolean primary =
        Collections.indexOfSubList(keyColumns.stream().map(Column::id).toList(), columnIds) == 0;
    Optional<IndexSchema> index =
        primary
            ? Optional.empty()
            : Optional.of(
                schema.indexes().stream()
                    .filter(
                        each ->
                            each.isSearchable()
                                && Collections.indexOfSubList(each.columnIds(), columnIds) == 0)
                    .findFirst()
                    .orElseThrow(
                        () ->
                            new TableException(
                                "table %s has no index for a foreign key", schema.name())));
    KeyRange range =
        index
            .map(found -> IndexEntries.rangeOf(schema, found, values))
            .orElseGet(
                () -> {
                  ScanRange rows = QueryRange.ofRows(view, RowQuery.all().prefix(values.toArray()));
                  return new KeyRange(rows.start(), rows.end());
                });
    writes.scan(
        range,
        page -> {
          List<Bytes> keys = new ArrayList<>();
          page.forEach(
              (key, value) ->
                  keys.add(
                      index
                          .map(
                              found ->
                                  Bytes.wrap(
                                      IndexEntries.rowKeyOf(
                                          schema, found, key.unsafeArray(), value.unsafeArray())))
                          .orElse(key)));
          writes.prefetch(keys);
          // The action may have deleted a later row of the page.
          return keys.stream()
              .allMatch(key -> writes.get(key) == null || action.test(key, get(key)));
        });
  }

  /**
   * Replaces a row, and returns its new key.
   *
   * @param key null for an insert, as is {@code before}
   * @param after null for a delete
   */
  Bytes change(Bytes key, Object[] before, Object[] after) {
    long number = after == null ? 0 : view.identities().numberOf(after);
    Bytes newKey = after == null ? null : hasPrimaryKey() ? keyOf(after) : key;
    if (after != null && newKey == null) {
      long rowId = writes.lastNumber(schema.tableId()) + 1;
      newKey = Bytes.wrap(TableKeys.rowKey(schema.tableId(), rowId));
      number = Math.max(number, rowId);
    }
    if (number > (before == null ? 0 : view.identities().numberOf(before))) {
      writes.useNumber(schema.tableId(), number);
    }
    boolean moves = !Objects.equals(key, newKey);
    if (key != null && moves) {
      writes.write(KeyChange.Kind.DELETE, key, Bytes.EMPTY);
    }
    if (after != null) {
      writes.write(moves ? KeyChange.Kind.INSERT : KeyChange.Kind.PUT, newKey, codec.encode(after));
    }
    for (IndexSchema index : schema.indexes()) {
      IndexEntry old =
          before == null ? null : IndexEntries.of(schema, index, before, key.unsafeArray());
      IndexEntry added =
          after == null ? null : IndexEntries.of(schema, index, after, newKey.unsafeArray());
      if (old != null && !old.equals(added)) {
        writes.write(KeyChange.Kind.DELETE, old.key(), Bytes.EMPTY);
      }
      if (added != null && !added.equals(old)) {
        add(added);
      }
    }
    return newKey;
  }

  private void add(IndexEntry entry) {
    writes.write(
        entry.distinct() ? KeyChange.Kind.INSERT : KeyChange.Kind.PUT, entry.key(), entry.value());
  }

  /** Writes the entries of new indexes. Calls {@code commit} whenever the writes are full. */
  public void backfill(List<IndexSchema> indexes, Runnable commit) {
    scan(
        (key, row) -> {
          indexes.forEach(index -> add(IndexEntries.of(schema, index, row, key.unsafeArray())));
          if (writes.isFull()) {
            commit.run();
          }
          return true;
        });
    commit.run();
  }
}
