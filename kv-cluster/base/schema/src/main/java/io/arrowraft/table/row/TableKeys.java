package io.arrowraft.table.row;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.PrimaryKey;
import io.arrowraft.table.RowValues;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.TextType;
import io.arrowraft.table.collation.Collation;
import io.arrowraft.table.encoding.Datums;
import io.arrowraft.table.encoding.KeyBuilder;
import io.arrowraft.table.error.CorruptRowException;
import io.arrowraft.table.error.SchemaException;
import io.arrowraft.table.error.ValueException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Encodes the keys and key ranges of rows and index entries. */
public final class TableKeys {
  /** The length of the key prefix: {@code t}, the table ID, and {@code _r} or {@code _i}. */
  public static final int PREFIX_LENGTH = 11;

  /** Length of a key whose handle is an integer. */
  public static final int INT_HANDLE_KEY_LENGTH = PREFIX_LENGTH + 8;

  private static final byte[] ROW_SEPARATOR = {'_', 'r'};
  private static final byte[] INDEX_SEPARATOR = {'_', 'i'};
  private static final byte[] LOG_SEPARATOR = {'_', 'a'};

  private static final int SEPARATOR_POSITION = PREFIX_LENGTH - 2;
  private static final byte REMOVAL = 'x';

  private TableKeys() {}

  private static KeyBuilder rowPrefixInto(KeyBuilder builder, long tableId) {
    return builder.reset().raw((byte) 't').rawInt(tableId).raw(ROW_SEPARATOR);
  }

  /** Returns the common prefix of a table's row keys. */
  public static byte[] rowPrefix(long tableId) {
    return rowPrefixInto(new KeyBuilder(), tableId).toByteArray();
  }

  /** Returns the common prefix of all keys of a table, including rows and indexes. */
  public static byte[] tablePrefix(long tableId) {
    return new KeyBuilder().raw((byte) 't').rawInt(tableId).toByteArray();
  }

  /**
   * Returns the key prefix of a table's bulk import log, which exists only while the table is being
   * loaded as a staging table.
   */
  public static byte[] importLogPrefix(long tableId) {
    return new KeyBuilder().raw((byte) 't').rawInt(tableId).raw(LOG_SEPARATOR).toByteArray();
  }

  /** Returns the common prefix of an index's entries. */
  public static byte[] indexPrefix(long tableId, long indexId) {
    return new KeyBuilder()
        .raw((byte) 't')
        .rawInt(tableId)
        .raw(INDEX_SEPARATOR)
        .rawInt(indexId)
        .toByteArray();
  }

  /** Returns the key of a row with an integer handle or a hidden row ID. */
  public static byte[] rowKey(long tableId, long handle) {
    return rowPrefixInto(new KeyBuilder(), tableId).rawInt(handle).toByteArray();
  }

  /**
   * Returns the key of a row.
   *
   * @param primaryKeyValues canonical values of {@link TableSchema#keyColumns}
   * @param hiddenRowId used only if the table has no primary key
   */
  public static byte[] rowKey(TableSchema schema, Object[] primaryKeyValues, long hiddenRowId) {
    return rowKey(schema, schema.keyColumns(), primaryKeyValues, hiddenRowId);
  }

  /**
   * Returns the key of a row, for callers that encode many rows and cache the primary key columns.
   *
   * @param columns the result of {@link TableSchema#keyColumns}
   */
  public static byte[] rowKey(
      TableSchema schema, List<Column> columns, Object[] primaryKeyValues, long hiddenRowId) {
    KeyBuilder builder = rowPrefixInto(new KeyBuilder(), schema.tableId());
    if (schema.primaryKey() instanceof PrimaryKey.HiddenRowId) {
      for (int i = 0; i < columns.size(); i++) {
        appendDatum(builder, columns.get(i).declared(), primaryKeyValues[i]);
      }
      return (columns.isEmpty() ? builder.rawInt(hiddenRowId) : builder.intDatum(hiddenRowId))
          .toByteArray();
    }
    if (columns.size() != primaryKeyValues.length) {
      throw new ValueException(
          "The primary key of "
              + schema.tableName()
              + " has "
              + columns.size()
              + " columns, but "
              + primaryKeyValues.length
              + " values were given.");
    }
    if (schema.primaryKey() instanceof PrimaryKey.IntegerHandle) {
      return builder
          .rawInt(((Number) required(columns.get(0), primaryKeyValues[0])).longValue())
          .toByteArray();
    }
    for (int i = 0; i < primaryKeyValues.length; i++) {
      appendDatum(
          builder, columns.get(i).declared(), required(columns.get(i), primaryKeyValues[i]));
    }
    return builder.toByteArray();
  }

  private static Object required(Column column, Object value) {
    if (value == null) {
      throw new ValueException("Primary key column " + column.name() + " must not be NULL.");
    }
    return value;
  }

  /**
   * Appends a canonical value, or NULL, as a datum of a column's declared type. A collated string
   * is replaced with its sort key.
   */
  public static void appendDatum(KeyBuilder builder, DataType type, Object canonical) {
    if (canonical == null) {
      builder.nullDatum();
      return;
    }
    if (type instanceof DataType.Unsigned unsigned) {
      builder.unsignedDatum(unsigned.bitsOf(canonical));
      return;
    }
    Optional<Collation> collation = TextType.collationOf(type);
    if (collation.isPresent()) {
      builder.bytesDatum(collation.get().sortKey(RowValues.bytesOf(canonical)));
      return;
    }
    if (type instanceof DataType.Domain domain) {
      appendDatum(builder, domain.storedType(), domain.toStored(canonical));
      return;
    }
    switch (type.kind()) {
      case BOOLEAN -> builder.intDatum((Boolean) canonical ? 1 : 0);
      case TINYINT, SMALLINT, INTEGER, BIGINT -> builder.intDatum(((Number) canonical).longValue());
      case FLOAT, DOUBLE -> builder.doubleDatum(((Number) canonical).doubleValue());
      case DECIMAL -> RowValues.decimalDatum(builder, (DataType.Decimal) type, canonical);
      case STRING, JSON, BINARY -> builder.bytesDatum(RowValues.bytesOf(canonical));
      case DATE, TIMESTAMP, TIMESTAMP_NTZ ->
          builder.unsignedDatum(RowValues.packedTimeOf(type, canonical));
      case ARRAY, MAP, STRUCT, VARIANT ->
          throw new SchemaException("A value of type " + type.sql() + " cannot be part of a key.");
    }
  }

  /**
   * Returns the key of an index entry. The key ends with the row's handle, unless the index is
   * unique and no value is NULL, in which case the handle is stored in the entry's value.
   *
   * @param values canonical values or nulls, in the order of the index's columns
   * @param rowKey the key of the row that the entry points to
   */
  public static byte[] indexKey(
      TableSchema schema, IndexSchema index, Object[] values, byte[] rowKey) {
    KeyBuilder builder = new KeyBuilder();
    builder.raw(indexPrefix(schema.tableId(), index.id()));
    boolean handleInKey = !index.unique();
    for (int i = 0; i < values.length; i++) {
      Column column = schema.columnById(index.columnIds().get(i)).orElseThrow();
      int length = index.storesPrefixes() ? index.prefixLength(i) : 0;
      appendDatum(builder, column.declared(), prefix(values[i], length));
      handleInKey |= values[i] == null;
    }
    if (handleInKey) {
      if (schema.primaryKey().isComposite()) {
        builder.raw(Arrays.copyOfRange(rowKey, PREFIX_LENGTH, rowKey.length));
      } else {
        builder.intDatum(Datums.rawInt(ByteBuffer.wrap(rowKey), PREFIX_LENGTH));
      }
    }
    return builder.toByteArray();
  }

  private static Object prefix(Object value, int length) {
    if (length > 0
        && value instanceof String text
        && text.codePointCount(0, text.length()) > length) {
      return text.substring(0, text.offsetByCodePoints(0, length));
    }
    return length > 0 && value instanceof byte[] bytes
        ? Arrays.copyOf(bytes, Math.min(length, bytes.length))
        : value;
  }

  /**
   * Returns the key that a transaction locks while it removes a row key or a unique index key that
   * foreign keys refer to. It never has a value. Other changes of the row do not lock it.
   */
  public static Bytes removalLock(Bytes uniqueKey) {
    byte[] key = uniqueKey.toByteArray();
    key[SEPARATOR_POSITION] = REMOVAL;
    return Bytes.wrap(key);
  }

  /** Reverses {@link #removalLock}, and returns any other key unchanged. */
  static byte[] lockedBy(byte[] key) {
    if (key.length <= PREFIX_LENGTH || key[SEPARATOR_POSITION] != REMOVAL) {
      return key;
    }
    byte[] unique = key.clone();
    unique[SEPARATOR_POSITION] = ROW_SEPARATOR[0];
    return unique;
  }

  /** Returns the key range of all rows of a table. */
  public static KeyRange tableRange(long tableId) {
    return KeyRange.prefix(rowPrefix(tableId));
  }

  /** Returns the key range of all entries of an index. */
  public static KeyRange indexRange(long tableId, long indexId) {
    return KeyRange.prefix(indexPrefix(tableId, indexId));
  }

  /**
   * Returns the key range of the rows with integer handles from {@code first} to {@code last}, both
   * inclusive.
   */
  public static KeyRange handleRange(long tableId, long first, long last) {
    KeyRange all = tableRange(tableId);
    Bytes start = first == Long.MIN_VALUE ? all.start() : Bytes.wrap(rowKey(tableId, first));
    Bytes end = last == Long.MAX_VALUE ? all.end() : Bytes.wrap(rowKey(tableId, last + 1));
    return new KeyRange(start, end);
  }

  /** Returns whether the key is a row key of the table. */
  public static boolean isRowKey(long tableId, byte[] key) {
    byte[] prefix = rowPrefix(tableId);
    return key.length > prefix.length
        && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
  }

  /** Returns the ID of the table that a key belongs to, or empty if it is not a table key. */
  public static OptionalLong tableIdOf(byte[] key) {
    if (key.length < 9 || key[0] != 't') {
      return OptionalLong.empty();
    }
    return OptionalLong.of(Datums.rawInt(ByteBuffer.wrap(key), 1));
  }

  /** Returns the hidden row ID of a row key of a table without a primary key. */
  public static long rowIdOf(byte[] rowKey) {
    return Datums.rawInt(ByteBuffer.wrap(rowKey), rowKey.length - Long.BYTES);
  }

  /** Returns the integer handle of a row key. */
  public static long handleOf(byte[] rowKey) {
    if (rowKey.length != INT_HANDLE_KEY_LENGTH) {
      throw new CorruptRowException(
          "A row key with an integer handle must have "
              + INT_HANDLE_KEY_LENGTH
              + " bytes, but has "
              + rowKey.length);
    }
    return Datums.rawInt(ByteBuffer.wrap(rowKey), PREFIX_LENGTH);
  }
}
