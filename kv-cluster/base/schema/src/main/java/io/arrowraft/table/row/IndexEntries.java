package io.arrowraft.table.row;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.table.Column;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.RowValues;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.encoding.Datums;
import io.arrowraft.table.encoding.KeyBuilder;
import io.arrowraft.table.error.CorruptRowException;
import io.arrowraft.table.error.ValueException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Encodes index entries from rows, and decodes the row key from an entry.
 *
 * <p>An entry is distinct if its index is unique and no indexed value is NULL. An entry's key
 * contains the indexed values, followed by the row handle unless the entry is distinct. A distinct
 * entry stores the handle in its value: eight bytes for an integer handle, or TiDB's index value
 * version 1 for a composite handle. Of a collated string, an entry has only the sort key, so its
 * value must be read from the row. No entry contains TiDB's "restored data".
 */
public final class IndexEntries {
  private static final byte VERSION_FLAG = 125;
  private static final byte VERSION = 1;
  private static final byte COMMON_HANDLE_FLAG = 127;
  private static final int COMMON_HANDLE_AT = 6;
  private static final byte[] EMPTY_VALUE = {'0'};
  private static final byte[] EMPTY_COMMON_HANDLE_VALUE = {0, VERSION_FLAG, VERSION};

  private IndexEntries() {}

  /**
   * Returns a row's entry in the index.
   *
   * @param row canonical values or nulls, in the order of the schema's columns
   */
  public static IndexEntry of(TableSchema schema, IndexSchema index, Object[] row, byte[] rowKey) {
    Object[] values = new Object[index.columnIds().size()];
    boolean distinct = index.unique();
    for (int i = 0; i < values.length; i++) {
      values[i] = row[schema.indexOf(index.columnIds().get(i))];
      distinct &= values[i] != null;
    }
    return new IndexEntry(
        index,
        Bytes.wrap(TableKeys.indexKey(schema, index, values, rowKey)),
        Bytes.wrap(value(schema, distinct, rowKey)),
        distinct);
  }

  private static byte[] value(TableSchema schema, boolean distinct, byte[] rowKey) {
    if (!schema.primaryKey().isComposite()) {
      return distinct
          ? ByteBuffer.allocate(Long.BYTES).putLong(TableKeys.handleOf(rowKey)).array()
          : EMPTY_VALUE;
    }
    if (!distinct) {
      return EMPTY_COMMON_HANDLE_VALUE;
    }
    int length = rowKey.length - TableKeys.PREFIX_LENGTH;
    return ByteBuffer.allocate(COMMON_HANDLE_AT + length)
        .put(EMPTY_COMMON_HANDLE_VALUE)
        .put(COMMON_HANDLE_FLAG)
        .putShort((short) length)
        .put(rowKey, TableKeys.PREFIX_LENGTH, length)
        .array();
  }

  /**
   * Returns a row's entries in all indexes that writers maintain, including delete-only indexes.
   *
   * @param row canonical values or nulls, in the order of the schema's columns
   */
  public static List<IndexEntry> all(TableSchema schema, Object[] row, byte[] rowKey) {
    List<IndexEntry> entries = new ArrayList<>();
    for (IndexSchema index : schema.indexes()) {
      if (index.state().removes()) {
        entries.add(of(schema, index, row, rowKey));
      }
    }
    return entries;
  }

  /** Returns the key of the unique index entry with these values, which must not be NULL. */
  public static byte[] distinctKey(TableSchema schema, IndexSchema index, Object[] values) {
    return TableKeys.indexKey(schema, index, values, new byte[0]);
  }

  /** Returns the key of the row that an entry points to. */
  public static byte[] rowKeyOf(TableSchema schema, IndexSchema index, byte[] key, byte[] value) {
    ByteBuffer buffer = ByteBuffer.wrap(key);
    int at = TableKeys.PREFIX_LENGTH + Long.BYTES;
    boolean distinct = index.unique();
    for (int i = 0; i < index.columnIds().size(); i++) {
      distinct &= at < key.length && key[at] != Datums.NULL_FLAG;
      at = Datums.skipDatum(buffer, at, key.length);
    }
    boolean common = schema.primaryKey().isComposite();
    if (!distinct) {
      return common
          ? commonRowKey(schema, Arrays.copyOfRange(key, at, key.length))
          : TableKeys.rowKey(schema.tableId(), Datums.intDatum(buffer, at, key.length));
    }
    if (!common) {
      return TableKeys.rowKey(schema.tableId(), integerHandle(value));
    }
    if (!hasCommonHandle(value)) {
      throw new CorruptRowException("An entry of index " + index.name() + " has no row handle");
    }
    return commonRowKey(schema, commonHandle(value));
  }

  /** Returns the columns whose values an entry contains: the index's, then the row key's. */
  public static List<Column> storedColumns(TableSchema schema, IndexSchema index) {
    List<Column> columns = new ArrayList<>();
    index.columnIds().forEach(id -> columns.add(schema.columnById(id).orElseThrow()));
    columns.addAll(schema.keyColumns());
    return columns;
  }

  /**
   * Decodes an entry to canonical values or nulls. Collated columns are always null.
   *
   * @param columns the result of {@link #storedColumns}
   */
  public static Object[] storedValues(
      TableSchema schema, IndexSchema index, List<Column> columns, byte[] key, byte[] value) {
    Object[] values = new Object[columns.size()];
    byte[] source = key;
    int at = TableKeys.PREFIX_LENGTH + Long.BYTES;
    for (int i = 0; i < values.length; i++) {
      if (i == index.columnIds().size()) {
        source = rowKeyOf(schema, index, key, value);
        at = TableKeys.PREFIX_LENGTH;
        if (!schema.primaryKey().isComposite()) {
          values[i] = RowValues.ofLong(columns.get(i).type(), TableKeys.handleOf(source));
          break;
        }
      }
      ByteBuffer buffer = ByteBuffer.wrap(source);
      int next = Datums.skipDatum(buffer, at, source.length);
      if (source[at] != Datums.NULL_FLAG && columns.get(i).collation().isEmpty()) {
        values[i] = RowValues.readDatum(columns.get(i), buffer, at, source.length);
      }
      at = next;
    }
    return values;
  }

  private static byte[] commonRowKey(TableSchema schema, byte[] handle) {
    return new KeyBuilder().raw(TableKeys.rowPrefix(schema.tableId())).raw(handle).toByteArray();
  }

  /**
   * Extracts the row handle from the value of a unique index entry. Returns it as key datums, the
   * encoding that non-unique entries append to their key.
   */
  public static byte[] handleDatums(byte[] value) {
    return hasCommonHandle(value)
        ? commonHandle(value)
        : new KeyBuilder().intDatum(integerHandle(value)).toByteArray();
  }

  private static boolean hasCommonHandle(byte[] value) {
    return value.length > Long.BYTES
        && value[1] == VERSION_FLAG
        && value[3] == COMMON_HANDLE_FLAG
        && value.length >= commonHandleEnd(value);
  }

  private static int commonHandleEnd(byte[] value) {
    return COMMON_HANDLE_AT + (ByteBuffer.wrap(value).getShort(4) & 0xFFFF);
  }

  private static byte[] commonHandle(byte[] value) {
    return Arrays.copyOfRange(value, COMMON_HANDLE_AT, commonHandleEnd(value));
  }

  /**
   * Decodes an integer handle. If the value contains additional data, TiDB stores the handle at its
   * end.
   */
  private static long integerHandle(byte[] value) {
    int tail = value.length > Long.BYTES + 1 ? value[0] & 0xFF : Long.BYTES;
    if (value.length < tail || tail < Long.BYTES) {
      throw new CorruptRowException(
          "An index entry has a value of "
              + value.length
              + " bytes, which is not a valid integer handle");
    }
    return ByteBuffer.wrap(value).getLong(value.length - tail);
  }

  /**
   * Returns the key range of the entries whose leading columns have these values, which may include
   * NULL.
   */
  public static KeyRange rangeOf(TableSchema schema, IndexSchema index, List<?> firstValues) {
    return KeyRange.prefix(start(schema, index, firstValues).toByteArray());
  }

  /**
   * Returns the key range of the entries whose leading columns equal {@code firstValues} and whose
   * next column is within the bounds. Entries in which that column is NULL are excluded.
   *
   * @param low the lower bound, or null if unbounded
   * @param high the upper bound, or null if unbounded
   */
  public static KeyRange rangeOf(
      TableSchema schema, IndexSchema index, List<?> firstValues, Bound low, Bound high) {
    byte[] common = start(schema, index, firstValues).toByteArray();
    Column next = columnOf(schema, index, firstValues.size());
    Bytes from;
    if (low == null) {
      from =
          Bytes.wrap(new KeyBuilder().raw(common).raw((byte) (Datums.NULL_FLAG + 1)).toByteArray());
    } else {
      byte[] bound = bounded(common, next, low);
      from = low.inclusive() ? Bytes.wrap(bound) : KeyRange.prefixEnd(bound);
    }
    Bytes to;
    if (high == null) {
      to = KeyRange.prefixEnd(common);
    } else {
      byte[] bound = bounded(common, next, high);
      to = high.inclusive() ? KeyRange.prefixEnd(bound) : Bytes.wrap(bound);
    }
    return new KeyRange(from, to);
  }

  /** A bound of a range. The value is canonical and not NULL. */
  public record Bound(Object value, boolean inclusive) {}

  private static byte[] bounded(byte[] common, Column column, Bound bound) {
    KeyBuilder builder = new KeyBuilder().raw(common);
    TableKeys.appendDatum(builder, column.declared(), bound.value());
    return builder.toByteArray();
  }

  private static KeyBuilder start(TableSchema schema, IndexSchema index, List<?> firstValues) {
    KeyBuilder builder = new KeyBuilder();
    builder.raw(TableKeys.indexPrefix(schema.tableId(), index.id()));
    for (int i = 0; i < firstValues.size(); i++) {
      TableKeys.appendDatum(builder, columnOf(schema, index, i).declared(), firstValues.get(i));
    }
    return builder;
  }

  /** Returns the column at a position in the index. */
  public static Column columnOf(TableSchema schema, IndexSchema index, int position) {
    if (position >= index.columnIds().size()) {
      throw new ValueException(
          "Index "
              + index.name()
              + " has only "
              + index.columnIds().size()
              + " columns, but more values or bounds were given.");
    }
    return schema.columnById(index.columnIds().get(position)).orElseThrow();
  }
}
