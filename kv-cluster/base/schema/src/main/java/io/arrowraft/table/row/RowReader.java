package io.arrowraft.table.row;

import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnSource;
import io.arrowraft.table.RowValues;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.encoding.Datums;
import io.arrowraft.table.encoding.RowLayout;
import io.arrowraft.table.error.CorruptRowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Decodes whole rows into canonical Java values, for clients. A column that is missing from a
 * stored row is read as the default that the column had when it was added, or as NULL if it had
 * none. Not thread-safe.
 */
public final class RowReader {
  private final TableSchema schema;
  private final RowLayout layout = new RowLayout();
  private ByteBuffer keyBuffer;
  private ByteBuffer valueBuffer;

  public RowReader(TableSchema schema) {
    this.schema = schema;
  }

  /** Returns the row's values in the order of the schema's columns. */
  public Object[] read(byte[] key, byte[] value) {
    load(key, value);
    Object[] row = new Object[schema.columns().size()];
    for (int i = 0; i < row.length; i++) {
      row[i] = value(i);
    }
    return row;
  }

  /** Selects the row from which {@link #value} and {@link #utf8} decode single columns. */
  public void load(byte[] key, byte[] value) {
    if (!TableKeys.isRowKey(schema.tableId(), key)) {
      throw new CorruptRowException("The key is not a row key of table " + schema.tableName());
    }
    keyBuffer = ByteBuffer.wrap(key);
    valueBuffer = ByteBuffer.wrap(value).order(ByteOrder.LITTLE_ENDIAN);
    layout.parse(valueBuffer, 0, value.length);
  }

  /** Returns the value of the column at a position of the schema, or null for NULL. */
  public Object value(int position) {
    Column column = schema.columns().get(position);
    ColumnSource source = schema.sourceOf(column);
    if (source instanceof ColumnSource.Handle) {
      return RowValues.ofLong(column.type(), TableKeys.handleOf(keyBuffer.array()));
    }
    return source instanceof ColumnSource.HandlePart part
        ? readPart(column, keyBuffer, keyBuffer.capacity(), part.position())
        : readValue(column, valueBuffer);
  }

  /** Like {@link #value} for a STRING or JSON column, but returns the bytes without decoding. */
  public byte[] utf8(int position) {
    int slot = layout.find(schema.columns().get(position).id());
    if (slot >= 0) {
      return RowValues.copy(valueBuffer, layout.valueStart(slot), layout.valueEnd(slot));
    }
    Object value = value(position);
    return value == null ? null : RowValues.bytesOf(value);
  }

  private static Object readPart(Column column, ByteBuffer key, int end, int position) {
    int at = TableKeys.PREFIX_LENGTH;
    for (int i = 0; i < position; i++) {
      at = Datums.skipDatum(key, at, end);
    }
    return RowValues.readDatum(column, key, at, end);
  }

  private Object readValue(Column column, ByteBuffer value) {
    int slot = layout.find(column.id());
    if (slot == RowLayout.NULL) {
      return null;
    }
    if (slot == RowLayout.ABSENT) {
      return column.originDefault().orElse(null);
    }
    return RowValues.read(column, value, layout.valueStart(slot), layout.valueEnd(slot));
  }
}
