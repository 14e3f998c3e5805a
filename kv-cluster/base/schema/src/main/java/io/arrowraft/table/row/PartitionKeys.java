package io.arrowraft.table.row;

import io.arrowraft.keys.Bytes;
import io.arrowraft.table.Column;
import io.arrowraft.table.Partitioning;
import io.arrowraft.table.RowValues;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.encoding.Datums;
import io.arrowraft.table.encoding.KeyBuilder;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Encodes the keys that stand for a table's partitions: the table prefix, {@code _o}, and the
 * values of the {@link Partitioning} columns. These keys never have values. An overwrite deletes
 * those of the partitions that it writes, so that two concurrent overwrites of a partition conflict
 * even if it has no rows.
 */
public final class PartitionKeys {
  private final byte[] prefix;
  private final List<Column> columns;
  private final int[] positions;

  public PartitionKeys(TableSchema table) {
    prefix =
        new KeyBuilder()
            .raw(TableKeys.tablePrefix(table.tableId()))
            .raw((byte) '_', (byte) 'o')
            .toByteArray();
    columns = Partitioning.columnsOf(table);
    positions = columns.stream().mapToInt(column -> table.indexOf(column.id())).toArray();
  }

  /**
   * Returns the key of a row's partition.
   *
   * @param row canonical values or nulls, in the order of the table's columns
   */
  public Bytes of(Object[] row) {
    KeyBuilder key = new KeyBuilder().raw(prefix);
    for (int i = 0; i < positions.length; i++) {
      TableKeys.appendDatum(key, columns.get(i).declared(), row[positions[i]]);
    }
    return key.toBytes();
  }

  boolean contains(byte[] key) {
    return Bytes.wrap(key).startsWith(Bytes.wrap(prefix));
  }

  /** Returns the canonical values or nulls of a partition, in the order of its columns. */
  public Object[] values(Bytes key) {
    ByteBuffer datums = ByteBuffer.wrap(key.unsafeArray());
    Object[] values = new Object[columns.size()];
    int at = prefix.length;
    for (int i = 0; i < values.length; i++) {
      if (!Datums.isNull(datums, at)) {
        values[i] = RowValues.readDatum(columns.get(i), datums, at, key.length());
      }
      at = Datums.skipDatum(datums, at, key.length());
    }
    return values;
  }
}
