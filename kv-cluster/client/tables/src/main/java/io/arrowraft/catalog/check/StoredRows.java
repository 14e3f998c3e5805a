package io.arrowraft.catalog.check;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.error.CorruptRowException;
import io.arrowraft.table.row.IndexEntries;
import io.arrowraft.table.row.IndexEntry;
import io.arrowraft.table.row.RowReader;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A batch of stored rows, and the index entries that they require. */
public final class StoredRows {
  private final TableSchema schema;
  private final Map<Bytes, Object[]> rows = new HashMap<>();
  private final Set<Bytes> unreadable = new HashSet<>();

  /**
   * Decodes rows.
   *
   * @param schema the schema as written
   */
  StoredRows(TableSchema schema, Map<Bytes, Bytes> stored) {
    this.schema = schema;
    RowReader reader = new RowReader(schema);
    stored.forEach(
        (key, value) -> {
          try {
            rows.put(key, reader.read(key.unsafeArray(), value.unsafeArray()));
          } catch (CorruptRowException corrupt) {
            unreadable.add(key);
          }
        });
  }

  /** Returns the key of the row that an entry points to, or an empty key if it is undecodable. */
  public static Bytes rowKeyOf(TableSchema schema, IndexSchema index, Bytes key, Bytes value) {
    try {
      return Bytes.wrap(
          IndexEntries.rowKeyOf(schema, index, key.unsafeArray(), value.unsafeArray()));
    } catch (CorruptRowException corrupt) {
      return Bytes.EMPTY;
    }
  }

  /** Reads the rows with the given keys. Empty keys are skipped. */
  public static StoredRows read(
      AsyncClient client, TransactionalReader reader, TableSchema schema, Collection<Bytes> keys) {
    List<Bytes> valid = keys.stream().filter(key -> !key.isEmpty()).toList();
    return new StoredRows(
        schema, valid.isEmpty() ? Map.of() : client.await(reader.batchGet(valid)));
  }

  public boolean isUnreadable(Bytes rowKey) {
    return unreadable.contains(rowKey);
  }

  /** Returns the entry that a row requires, or empty if the row is absent or unreadable. */
  public Optional<IndexEntry> entry(IndexSchema index, Bytes rowKey) {
    return Optional.ofNullable(rows.get(rowKey))
        .map(row -> IndexEntries.of(schema, index, row, rowKey.unsafeArray()));
  }

  /** Returns the entry that a row requires, if it has the given key. */
  public Optional<IndexEntry> entryAt(IndexSchema index, Bytes rowKey, Bytes entryKey) {
    return entry(index, rowKey).filter(entry -> entry.key().equals(entryKey));
  }
}
