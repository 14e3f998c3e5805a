package io.arrowraft.table.row;

import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnSource;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.ValueWriter;
import io.arrowraft.table.encoding.DecimalLayout;
import io.arrowraft.table.encoding.PackedTime;
import io.arrowraft.table.encoding.RowLayout;
import io.arrowraft.table.error.ValueException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Encodes rows in format version 2. Columns may be set in any order, but each only once; {@link
 * #toByteArray} sorts them. To reuse a writer, call {@link #reset} before each row.
 */
public final class RowWriter {
  private static final int SMALL_ID_MAX = 255;
  private static final int SMALL_DATA_MAX = 65_535;

  private int count;
  private int nullCount;
  private long[] ids = new long[16];
  private int[] starts = new int[16];
  private int[] ends = new int[16];
  private long[] nullIds = new long[16];
  private final ValueWriter values = new ValueWriter();

  /**
   * For each column of {@code storedOf}, whether it is stored in the row value. Cached across rows.
   */
  private boolean[] stored;

  private TableSchema storedOf;

  public RowWriter reset() {
    count = 0;
    nullCount = 0;
    values.reset();
    return this;
  }

  /** Starts a column's value, which the caller appends to the returned buffer. */
  private ValueWriter begin(long id) {
    if (count == ids.length) {
      ids = Arrays.copyOf(ids, count * 2);
      starts = Arrays.copyOf(starts, count * 2);
      ends = Arrays.copyOf(ends, count * 2);
    }
    ids[count] = id;
    starts[count] = values.length();
    return values;
  }

  private RowWriter finish() {
    ends[count++] = values.length();
    return this;
  }

  public RowWriter setNull(long id) {
    if (nullCount == nullIds.length) {
      nullIds = Arrays.copyOf(nullIds, nullCount * 2);
    }
    nullIds[nullCount++] = id;
    return this;
  }

  /** Sets an integer column, or a BOOLEAN column as 0 or 1. */
  public RowWriter setLong(long id, long value) {
    begin(id).signed(value);
    return finish();
  }

  /** Sets a FLOAT or DOUBLE column. */
  public RowWriter setDouble(long id, double value) {
    begin(id).floating(value);
    return finish();
  }

  /** Sets a DECIMAL column from its unscaled value. */
  public RowWriter setDecimal(long id, long unscaled, DecimalLayout layout) {
    begin(id).decimal(unscaled, layout);
    return finish();
  }

  /** Sets a STRING or JSON column. */
  public RowWriter setString(long id, String value) {
    return setBytes(id, value.getBytes(StandardCharsets.UTF_8));
  }

  /** Sets a BINARY column, or a STRING column from its UTF-8 bytes. */
  public RowWriter setBytes(long id, byte[] value) {
    begin(id).bytes(value);
    return finish();
  }

  /** Sets a DATE column from days since 1970-01-01. */
  public RowWriter setDate(long id, long epochDay) {
    begin(id).unsigned(PackedTime.ofEpochDay(epochDay));
    return finish();
  }

  /** Sets a TIMESTAMP or TIMESTAMP_NTZ column from microseconds since 1970-01-01 00:00:00. */
  public RowWriter setTimestamp(long id, long micros) {
    begin(id).unsigned(PackedTime.ofMicros(micros));
    return finish();
  }

  /** Sets a column to a canonical value or NULL. */
  public RowWriter set(Column column, Object canonical) {
    if (canonical == null) {
      return setNull(column.id());
    }
    begin(column.id()).value(column.declared(), canonical);
    return finish();
  }

  /**
   * Encodes the row value for a whole row, omitting the columns that are stored only in the key.
   *
   * @param row canonical values or nulls, in the order of the schema's columns
   * @throws ValueException if a non-nullable column is NULL
   */
  public byte[] write(TableSchema schema, Object[] row) {
    if (row.length != schema.columns().size()) {
      throw new ValueException(
          "Table "
              + schema.tableName()
              + " has "
              + schema.columns().size()
              + " columns, but the row has "
              + row.length
              + " values.");
    }
    reset();
    if (!schema.equals(storedOf)) {
      plan(schema);
    }
    for (int i = 0; i < row.length; i++) {
      Column column = schema.columns().get(i);
      if (row[i] == null && !column.nullable()) {
        throw new ValueException("Column " + column.name() + " must not be NULL.");
      }
      if (stored[i]) {
        set(column, row[i]);
      }
    }
    return toByteArray();
  }

  private void plan(TableSchema schema) {
    boolean[] planned = new boolean[schema.columns().size()];
    for (int i = 0; i < planned.length; i++) {
      planned[i] = schema.sourceOf(schema.columns().get(i)) instanceof ColumnSource.Value;
    }
    stored = planned;
    storedOf = schema;
  }

  /** Encodes the columns that have been set. */
  public byte[] toByteArray() {
    sort();
    int length = values.length();
    boolean large =
        length > SMALL_DATA_MAX
            || (count > 0 && ids[count - 1] > SMALL_ID_MAX)
            || (nullCount > 0 && nullIds[nullCount - 1] > SMALL_ID_MAX);
    int idWidth = large ? 4 : 1;
    int offsetWidth = large ? 4 : 2;
    byte[] row =
        new byte
            [RowLayout.HEADER_LENGTH
                + (count + nullCount) * idWidth
                + count * offsetWidth
                + length];
    row[0] = RowLayout.VERSION;
    row[1] = (byte) (large ? RowLayout.FLAG_LARGE : 0);
    put(row, 2, count, 2);
    put(row, 4, nullCount, 2);
    int at = RowLayout.HEADER_LENGTH;
    for (int i = 0; i < count; i++) {
      at = put(row, at, ids[i], idWidth);
    }
    for (int i = 0; i < nullCount; i++) {
      at = put(row, at, nullIds[i], idWidth);
    }
    int offset = 0;
    for (int i = 0; i < count; i++) {
      offset += ends[i] - starts[i];
      at = put(row, at, offset, offsetWidth);
    }
    for (int i = 0; i < count; i++) {
      values.copy(starts[i], ends[i], row, at);
      at += ends[i] - starts[i];
    }
    return row;
  }

  private static int put(byte[] row, int at, long value, int width) {
    for (int i = 0; i < width; i++) {
      row[at + i] = (byte) (value >>> (8 * i));
    }
    return at + width;
  }

  /**
   * Sorts the columns by ID. Uses insertion sort, which takes a single pass in the common case that
   * they are already sorted.
   */
  private void sort() {
    for (int i = 1; i < count; i++) {
      for (int j = i; j > 0 && ids[j - 1] >= ids[j]; j--) {
        if (ids[j - 1] == ids[j]) {
          throw new IllegalStateException("Column ID " + ids[j] + " was set twice");
        }
        swap(ids, j);
        swap(starts, j);
        swap(ends, j);
      }
    }
    Arrays.sort(nullIds, 0, nullCount);
  }

  private static void swap(long[] array, int j) {
    long kept = array[j];
    array[j] = array[j - 1];
    array[j - 1] = kept;
  }

  private static void swap(int[] array, int j) {
    int kept = array[j];
    array[j] = array[j - 1];
    array[j - 1] = kept;
  }
}
