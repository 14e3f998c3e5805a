package io.arrowraft.table.row;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.table.Column;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.Partitioning;
import io.arrowraft.table.PrimaryKey;
import io.arrowraft.table.RowValues;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.encoding.Datums;
import io.arrowraft.table.error.CorruptRowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Formats table keys for display. */
public final class TableKeyFormatter {
  private TableKeyFormatter() {}

  /**
   * Describes a key, for example as {@code primary key (7)} or {@code index by_mail, key (a@b.c)}.
   * An entry of a non-unique index is described by the primary key of its row.
   */
  public static String of(TableSchema table, byte[] stored) {
    TableSchema schema = table.asWritten();
    byte[] key = TableKeys.lockedBy(stored);
    try {
      ByteBuffer buffer = ByteBuffer.wrap(key);
      if (TableKeys.isRowKey(schema.tableId(), key)) {
        return "primary key " + primaryKey(schema, buffer, key.length);
      }
      if (new PartitionKeys(schema).contains(key)) {
        return "partition "
            + datums(Partitioning.columnsOf(schema), buffer, TableKeys.PREFIX_LENGTH, key.length);
      }
      for (IndexSchema index : schema.indexes()) {
        Bytes prefix = Bytes.wrap(TableKeys.indexPrefix(schema.tableId(), index.id()));
        if (KeyRange.prefix(prefix.toByteArray()).contains(Bytes.copyOf(key))) {
          if (!index.unique()) {
            return of(schema, IndexEntries.rowKeyOf(schema, index, key, new byte[0]));
          }
          return "index " + index.name() + ", key " + indexValues(schema, index, key);
        }
      }
    } catch (CorruptRowException corrupt) {
      return "a corrupt key: " + corrupt.getMessage();
    }
    return "a key outside the table";
  }

  /** Formats the primary key values in a row key, such as {@code (7)}. */
  public static String primaryKey(TableSchema schema, byte[] rowKey) {
    return primaryKey(schema, ByteBuffer.wrap(rowKey), rowKey.length);
  }

  /** Formats the indexed values in the key of an index entry, such as {@code (a@b.c)}. */
  public static String indexValues(TableSchema schema, IndexSchema index, byte[] key) {
    List<Column> columns =
        index.columnIds().stream()
            .map(id -> schema.asWritten().columnById(id).orElseThrow())
            .toList();
    int from = TableKeys.indexPrefix(schema.tableId(), index.id()).length;
    return datums(columns, ByteBuffer.wrap(key), from, key.length);
  }

  private static String primaryKey(TableSchema schema, ByteBuffer key, int end) {
    if (schema.primaryKey() instanceof PrimaryKey.HiddenRowId
        && schema.primaryKey().isComposite()) {
      return datums(schema.keyColumns(), key, TableKeys.PREFIX_LENGTH, end)
          + ", row ID "
          + TableKeys.rowIdOf(key.array());
    }
    return schema.primaryKey() instanceof PrimaryKey.CommonHandle
        ? datums(schema.primaryKeyColumns(), key, TableKeys.PREFIX_LENGTH, end)
        : "(" + TableKeys.handleOf(key.array()) + ")";
  }

  private static String datums(List<Column> columns, ByteBuffer key, int from, int end) {
    List<String> texts = new ArrayList<>();
    int at = from;
    for (Column column : columns) {
      if (at < end && key.get(at) == Datums.NULL_FLAG) {
        texts.add("NULL");
      } else if (column.collation().isPresent()) {
        texts.add(column.collation().get().describe(Datums.bytesDatum(key, at, end)));
      } else {
        Object value = RowValues.readDatum(column, key, at, end);
        texts.add(
            value instanceof byte[] bytes ? Bytes.wrap(bytes).toString() : String.valueOf(value));
      }
      at = Datums.skipDatum(key, at, end);
    }
    return "(" + String.join(", ", texts) + ")";
  }
}
