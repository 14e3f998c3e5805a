package io.arrowraft.rows;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.kv.txn.WritableTransaction;
import io.arrowraft.rows.RangePage.Found;
import io.arrowraft.table.Column;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.error.CorruptRowException;
import io.arrowraft.table.row.IndexEntries;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reads the rows of a table through an index. Calls fail with {@link ErrorCode#UNKNOWN_INDEX} if
 * the index does not exist or is not yet readable.
 */
public final class IndexHandle {
  private final TableHandle table;
  private final String name;

  IndexHandle(TableHandle table, String name) {
    this.table = table;
    this.name = name;
  }

  public String name() {
    return name;
  }

  /**
   * Looks up a row in a unique index. Requires one non-NULL value for each index column. If a
   * transaction has written a row with these values, and its snapshot has another, the written one
   * is returned.
   *
   * @throws InvalidRequestException if the index is not unique or the values do not match its
   *     columns
   */
  public CompletableFuture<Optional<Row>> get(TransactionalReader reader, Object... values) {
    return table.reading(
        reader,
        view -> {
          IndexSchema index = index(view.schema());
          Bytes key = distinctKey(view, index, values);
          return new PairReader(reader, view.schema(), index)
              .get(List.of(key))
              .thenCompose(entries -> rows(view, index, reader, entries))
              .thenApply(
                  rows -> rows.stream().findFirst().map(row -> row.decode(view.codec()).row()));
        });
  }

  /**
   * Looks up many index keys: first all index entries, then all rows in one batch.
   *
   * @param keys for each lookup, the values of the index's leading columns; null matches NULL
   * @return for each element of {@code keys}, the matching rows in index order
   */
  public CompletableFuture<List<List<StoredRow>>> getAll(
      TransactionalReader reader, List<? extends List<?>> keys) {
    return table.reading(
        reader,
        view -> {
          IndexSchema index = index(view.schema());
          IndexLookups lookups =
              new IndexLookups(table, new PairReader(reader, view.schema(), index));
          List<List<KeyValue>> entries = new ArrayList<>(keys.size());
          for (List<?> key : keys) {
            Object[] values = key.toArray();
            entries.add(
                isDistinct(index, key)
                    ? lookups.add(distinctKey(view, index, values))
                    : lookups.add(
                        QueryRange.ofEntries(view, index, RowQuery.byIndex(name).prefix(values))));
          }
          return lookups
              .run()
              .thenCompose(all -> rows(view, index, reader, all))
              .thenApply(rows -> grouped(view, entries, rows));
        });
  }

  private static List<List<StoredRow>> grouped(
      TableView view, List<List<KeyValue>> entries, List<Found> rows) {
    RowCodec codec = view.codec();
    Map<Bytes, Map<Bytes, StoredRow>> byEntry = new HashMap<>();
    for (Found row : rows) {
      byEntry
          .computeIfAbsent(row.position(), absent -> new LinkedHashMap<>(2))
          .computeIfAbsent(row.rowKey(), absent -> row.decode(codec));
    }
    return entries.stream()
        .map(
            group ->
                group.stream()
                    .map(KeyValue::key)
                    .distinct()
                    .flatMap(key -> byEntry.getOrDefault(key, Map.of()).values().stream())
                    .toList())
        .toList();
  }

  /**
   * Same as {@link #get}, but locks the row and its index entry like {@link
   * TableHandle#getForUpdate}. If no row exists, the lock prevents other transactions from
   * inserting one with these values.
   */
  public CompletableFuture<Optional<Row>> getForUpdate(
      WritableTransaction transaction, Object... values) {
    return table.reading(
        transaction,
        view -> {
          IndexSchema index = index(view.schema());
          Bytes key = distinctKey(view, index, values);
          return table
              .forUpdate(transaction, view, key)
              .thenCompose(
                  entry ->
                      entry.isEmpty()
                          ? CompletableFuture.completedFuture(Optional.<Row>empty())
                          : rowForUpdate(view, index, transaction, new KeyValue(key, entry.get())));
        });
  }

  private CompletableFuture<Optional<Row>> rowForUpdate(
      TableView view, IndexSchema index, WritableTransaction transaction, KeyValue entry) {
    Bytes key = rowKey(view.schema(), index, entry);
    return table
        .forUpdate(transaction, view, key)
        .thenApply(stored -> stored.orElseThrow(() -> danglingEntry(view, index, key)))
        .thenApply(value -> Optional.of(view.codec().decode(key, value).row()));
  }

  /** Returns whether the values identify at most one index entry. */
  private static boolean isDistinct(IndexSchema index, List<?> values) {
    return index.unique()
        && values.size() == index.columnIds().size()
        && values.stream().allMatch(Objects::nonNull);
  }

  private Bytes distinctKey(TableView view, IndexSchema index, Object... values) {
    List<Object> wanted = canonical(view, index, Arrays.asList(values));
    if (!isDistinct(index, wanted)) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "A get on index "
              + name
              + " of table "
              + view.schema().tableName()
              + " requires a unique index and non-NULL values for all "
              + index.columnIds().size()
              + " columns. Use scan instead.");
    }
    return Bytes.wrap(IndexEntries.distinctKey(view.schema(), index, wanted.toArray()));
  }

  /** Returns the first rows that match a query, in index order. */
  CompletableFuture<RangePage> page(
      TableView view, TransactionalReader reader, RowQuery query, int limit) {
    IndexSchema index = index(view.schema());
    return new PairReader(reader, view.schema(), index)
        .scan(QueryRange.ofEntries(view, index, query), limit)
        .thenCompose(
            entries ->
                rows(view, index, reader, entries.pairs())
                    .thenApply(rows -> new RangePage(rows, entries.continuation())));
  }

  /**
   * Returns the keys and undecoded values of the rows that entries of this index refer to, in the
   * order of the entries.
   *
   * @param entries pairs that a {@link PairReader} returned for {@code reader}
   */
  public CompletableFuture<List<KeyValue>> storedRows(
      TransactionalReader reader, List<KeyValue> entries) {
    return table
        .reading(reader, view -> rows(view, index(view.schema()), reader, entries))
        .thenApply(
            rows -> rows.stream().map(row -> new KeyValue(row.rowKey(), row.value())).toList());
  }

  /** Returns the key of the index entry of each of the given rows that exists, by row key. */
  public CompletableFuture<Map<Bytes, Bytes>> entryKeys(
      TransactionalReader reader, Collection<Bytes> rowKeys) {
    return table.reading(
        reader,
        view -> {
          IndexSchema index = index(view.schema());
          RowCodec codec = view.codec();
          return reader
              .batchGet(rowKeys)
              .thenApply(
                  rows -> {
                    Map<Bytes, Bytes> keys = new HashMap<>(rows);
                    keys.replaceAll((key, row) -> entryKey(view, index, codec, key, row));
                    return keys;
                  });
        });
  }

  /** Reads the rows that index entries refer to, in the order of the entries. */
  private CompletableFuture<List<Found>> rows(
      TableView view, IndexSchema index, TransactionalReader reader, List<KeyValue> entries) {
    List<Bytes> keys = entries.stream().map(entry -> rowKey(view.schema(), index, entry)).toList();
    return reader
        .batchGet(keys)
        .thenApply(
            values -> {
              RowCodec codec = view.codec();
              List<Found> rows = new ArrayList<>(keys.size());
              for (int i = 0; i < keys.size(); i++) {
                Found row = new Found(entries.get(i).key(), keys.get(i), values.get(keys.get(i)));
                // A pessimistic transaction replaces the latest version of a row and its entries.
                // Its snapshot may still contain the entry of an older version.
                if (reader.hasWritten(row.rowKey()) && !matchesEntry(view, index, codec, row)) {
                  continue;
                }
                if (row.value() == null) {
                  throw danglingEntry(view, index, row.rowKey());
                }
                rows.add(row);
              }
              return rows;
            });
  }

  private static boolean matchesEntry(
      TableView view, IndexSchema index, RowCodec codec, Found row) {
    return row.value() != null
        && entryKey(view, index, codec, row.rowKey(), row.value()).equals(row.position());
  }

  private static Bytes entryKey(
      TableView view, IndexSchema index, RowCodec codec, Bytes rowKey, Bytes row) {
    Object[] values = codec.decodeValues(rowKey, row);
    return IndexEntries.of(view.written(), index, values, rowKey.unsafeArray()).key();
  }

  private static InvalidRequestException danglingEntry(
      TableView view, IndexSchema index, Bytes rowKey) {
    return corrupt(
        view.schema(), index, "an entry refers to row " + rowKey + ", which does not exist");
  }

  static Bytes rowKey(TableSchema schema, IndexSchema index, KeyValue entry) {
    try {
      return Bytes.wrap(
          IndexEntries.rowKeyOf(
              schema, index, entry.key().unsafeArray(), entry.value().unsafeArray()));
    } catch (CorruptRowException cause) {
      throw corrupt(
          schema, index, "cannot decode the entry at " + entry.key() + ": " + cause.getMessage());
    }
  }

  private static InvalidRequestException corrupt(
      TableSchema schema, IndexSchema index, String what) {
    return new InvalidRequestException(
        ErrorCode.CORRUPT_DATA,
        "Index " + index.name() + " of table " + schema.tableName() + " is corrupt: " + what);
  }

  private IndexSchema index(TableSchema schema) {
    return schema
        .index(name)
        .filter(IndexSchema::isSearchable)
        .orElseThrow(
            () ->
                new InvalidRequestException(
                    ErrorCode.UNKNOWN_INDEX,
                    "Table "
                        + schema.tableName()
                        + " has no index "
                        + name
                        + schema
                            .index(name)
                            .map(
                                index ->
                                    index.state().reads()
                                        ? " that can be searched: it has only prefixes. Add an index on the whole columns."
                                        : " that is readable: its state is " + index.state())
                            .orElse("")));
  }

  private static List<Object> canonical(TableView view, IndexSchema index, List<Object> values) {
    if (values.size() > index.columnIds().size()) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "Index "
              + index.name()
              + " has "
              + index.columnIds().size()
              + " columns, but "
              + values.size()
              + " values were given");
    }
    List<Column> columns =
        index.columnIds().stream().map(id -> view.schema().columnById(id).orElseThrow()).toList();
    return view.codec().canonical(columns, values);
  }
}
