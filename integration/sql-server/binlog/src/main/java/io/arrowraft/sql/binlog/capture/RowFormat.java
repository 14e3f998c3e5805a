package io.arrowraft.sql.binlog.capture;

import io.arrowraft.keys.Bytes;
import io.arrowraft.sql.binlog.event.BinlogEvent;
import io.arrowraft.sql.binlog.event.EventBuffer;
import io.arrowraft.sql.binlog.event.EventEncoder;
import io.arrowraft.sql.binlog.event.EventType;
import io.arrowraft.sql.binlog.json.BinaryJsonEncoder;
import io.arrowraft.sql.catalog.metadata.PortableTable;
import io.arrowraft.table.Column;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.error.CorruptRowException;
import io.arrowraft.table.error.ValueException;
import io.arrowraft.table.row.RowReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Encodes the rows of one version of a table's schema. Not thread-safe. */
final class RowFormat {
  /** Cascaded changes are in the log as rows, and rows are not in the order of their statements. */
  private static final int NO_FOREIGN_KEY_CHECKS = 2;

  private static final int END_OF_STATEMENT = 1;
  private static final int TABLE_ID_BYTES = 6;

  private final TableSchema schema;
  private final EventBuffer out;
  private final RowReader reader;
  private final List<ColumnFormat> columns = new ArrayList<>();
  private final int[] uniquePositions;
  private final byte[] allColumns;
  private final BinlogEvent tableMap;

  /** The buffers and the formats of a writer, which has one format for each table. */
  static final class Cache {
    private static final int TABLES_MAX = 10_000;

    private final EventBuffer out = new EventBuffer();
    private final BinaryJsonEncoder json = new BinaryJsonEncoder();
    private final Map<TableSchema, RowFormat> formats = new IdentityHashMap<>();

    RowFormat of(TableSchema schema) {
      if (formats.size() > TABLES_MAX) {
        formats.clear();
      }
      return formats.computeIfAbsent(schema, absent -> new RowFormat(schema, out, json));
    }
  }

  private RowFormat(TableSchema schema, EventBuffer out, BinaryJsonEncoder json) {
    this.schema = schema;
    this.out = out;
    this.reader = new RowReader(schema);
    for (Column column : schema.columns()) {
      columns.add(ColumnFormat.of(column, PortableTable.column(schema, column), json));
    }
    this.uniquePositions =
        schema.indexes().stream()
            .filter(index -> index.unique() && index.state().reads())
            .flatMap(index -> index.columnIds().stream())
            .mapToInt(schema::indexOf)
            .toArray();
    this.allColumns = bitmap(position -> true);
    this.tableMap = describe();
  }

  private BinlogEvent describe() {
    out.begin();
    columns.forEach(column -> out.bytes(column.metadata().unsafeArray()));
    byte[] metadata = out.take();
    out.begin().integer(schema.tableId(), TABLE_ID_BYTES).int2(1);
    for (String name : List.of(schema.namespace(), schema.name())) {
      byte[] utf8 = name.getBytes(StandardCharsets.UTF_8);
      out.int1(EventEncoder.nameLength(utf8)).bytes(utf8).zeros(1);
    }
    out.lengthEncoded(columns.size());
    columns.forEach(column -> out.int1(column.type()));
    out.lengthEncoded(metadata)
        .bytes(bitmap(position -> schema.columns().get(position).nullable()));
    return new BinlogEvent(EventType.TABLE_MAP, 0, out.take());
  }

  private byte[] bitmap(IntPredicate isSet) {
    byte[] bits = new byte[(columns.size() + 7) / 8];
    for (int i = 0; i < columns.size(); i++) {
      bits[i / 8] = (byte) (bits[i / 8] | (isSet.test(i) ? 1 << (i % 8) : 0));
    }
    return bits;
  }

  TableSchema schema() {
    return schema;
  }

  BinlogEvent tableMap() {
    return tableMap;
  }

  /** Returns the event for consecutive images. An update has two for each row. */
  BinlogEvent rows(int type, byte[] images) {
    out.begin()
        .integer(schema.tableId(), TABLE_ID_BYTES)
        .int2(END_OF_STATEMENT | NO_FOREIGN_KEY_CHECKS);
    // The length of the extra data includes its own two bytes.
    out.int2(2).lengthEncoded(columns.size()).bytes(allColumns);
    if (type == EventType.UPDATE_ROWS) {
      out.bytes(allColumns);
    }
    return new BinlogEvent(type, 0, out.bytes(images).take());
  }

  /** The values of a row, and their encoding. */
  record Image(List<Object> values, Bytes bytes) {}

  /** Encodes a stored row. Throws {@link ValueException} if MySQL cannot store it. */
  Image image(Bytes key, Bytes stored) {
    Object[] values = reader.read(key.unsafeArray(), stored.unsafeArray());
    out.begin().bytes(bitmap(position -> values[position] == null));
    for (int i = 0; i < values.length; i++) {
      try {
        if (values[i] != null) {
          columns.get(i).encoder().accept(values[i], out);
        }
      } catch (ValueException unfit) {
        throw new ValueException(
            "in column " + schema.columns().get(i).name() + ", " + unfit.getMessage(), unfit);
      }
    }
    return new Image(Arrays.asList(values), Bytes.wrap(out.take()));
  }

  boolean changesUniqueKey(Image before, Image after) {
    return IntStream.of(uniquePositions)
        .anyMatch(at -> !Objects.deepEquals(before.values().get(at), after.values().get(at)));
  }

  /** Describes the gap for a row that could not be encoded. It shows no values. */
  static String omission(TableSchema table, RuntimeException failure) {
    return "rows of " + table.tableName() + " are omitted: " + reason(failure);
  }

  /** Describes a failure to encode a row or a definition. It shows no values. */
  static String reason(RuntimeException failure) {
    if (failure instanceof CorruptRowException) {
      return "a stored row is corrupt";
    }
    return failure instanceof ValueException
        ? Objects.requireNonNull(failure.getMessage())
        : "the encoding failed with " + failure.getClass().getName();
  }
}
