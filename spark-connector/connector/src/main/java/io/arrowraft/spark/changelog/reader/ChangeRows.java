package io.arrowraft.spark.changelog.reader;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.keyvalue.CommittedChange;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.pushdown.HiddenColumn;
import io.arrowraft.spark.planner.pushdown.NativeColumn;
import io.arrowraft.spark.planner.types.CatalystValues;
import io.arrowraft.spark.planner.types.MappedColumn;
import io.arrowraft.spark.planner.types.TableMapping;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnSource;
import io.arrowraft.table.PrimaryKey;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.TextType;
import io.arrowraft.table.row.RowReader;
import io.arrowraft.table.row.TableKeys;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * Converts changes to Spark rows: the table's columns followed by the change type and commit
 * metadata. An update of {@code (1, 'a')} becomes {@code (1, 'a', update_preimage, ...), (1, 'b',
 * update_postimage, ...)}.
 */
public final class ChangeRows {
  /** Column that identifies a row in a table without a primary key. */
  public static final String ROW_ID = "_row_id";

  public static final String CHANGE_TYPE = "_change_type";
  public static final String COMMIT_VERSION = "_commit_version";
  public static final String COMMIT_TIMESTAMP = "_commit_timestamp";

  /** The metadata columns that are added to the table's columns. */
  public static final List<String> METADATA_COLUMNS =
      List.of(ROW_ID, CHANGE_TYPE, COMMIT_VERSION, COMMIT_TIMESTAMP);

  private static final UTF8String INSERT = UTF8String.fromString("insert");
  private static final UTF8String DELETE = UTF8String.fromString("delete");
  private static final UTF8String PREIMAGE = UTF8String.fromString("update_preimage");
  private static final UTF8String POSTIMAGE = UTF8String.fromString("update_postimage");

  private final RowReader reader;
  private final String[] names;
  private final Map<String, ColumnSource> hidden;
  private final StructField[] fields;

  /** The positions of the key columns whose collation Spark does not see. */
  private final List<Integer> collatedKey;

  /** Position of each requested column in a table row, or -1 for a metadata column. */
  private final int[] positions;

  private final List<UnaryOperator<Object>> converters;

  /**
   * Creates a converter.
   *
   * @param requested a subset of the fields of {@link #schema} and the metadata columns of the
   *     table, in any order
   */
  public ChangeRows(TableMapping mapping, StructType requested) {
    TableSchema table = mapping.table();
    reader = new RowReader(table);
    collatedKey =
        table.primaryKeyColumns().stream()
            .filter(column -> TextType.mysqlCollationOf(column.declared()).isPresent())
            .map(column -> table.indexOf(column.id()))
            .toList();
    names = requested.fieldNames();
    fields = requested.fields();
    positions = new int[names.length];
    // A table stream has the metadata columns of a batch read.
    hidden =
        HiddenColumn.of(table).stream()
            .collect(Collectors.toMap(HiddenColumn::name, HiddenColumn::source));
    converters = Arrays.stream(requested.fields()).map(field -> converter(mapping, field)).toList();
    for (int i = 0; i < names.length; i++) {
      String name = names[i];
      positions[i] =
          table
              .column(name)
              .or(() -> NativeColumn.named(table, name).map(NativeColumn::column))
              .map(column -> table.indexOf(column.id()))
              .orElse(-1);
    }
  }

  private static UnaryOperator<Object> converter(TableMapping mapping, StructField field) {
    UnaryOperator<Object> toCatalyst = CatalystValues.converter(field.dataType());
    MappedColumn mapped =
        mapping.table().column(field.name()).flatMap(mapping::mapped).orElse(null);
    return mapped == null ? toCatalyst : stored -> toCatalyst.apply(mapped.toSpark(stored));
  }

  /** Returns the full schema of a table's changelog. */
  public static StructType schema(TableMapping mapping) {
    TableSchema table = mapping.table();
    StructType schema = new StructType();
    for (Column column : table.columns()) {
      // Earlier versions of a row may predate a SET NOT NULL. Other NOT NULL columns must stay so,
      // because Spark rejects a checkpoint whose state has a column that has become nullable.
      StructField field = mapping.field(column);
      schema =
          schema.add(
              field.name(),
              field.dataType(),
              field.nullable() || table.evolution().wasEverNullable(column),
              field.metadata());
    }
    if (table.primaryKey() instanceof PrimaryKey.HiddenRowId) {
      schema =
          schema.add(
              required(
                  ROW_ID,
                  table.primaryKey().isComposite() ? DataTypes.BinaryType : DataTypes.LongType));
    }
    return schema
        .add(required(CHANGE_TYPE, DataTypes.StringType))
        .add(required(COMMIT_VERSION, DataTypes.LongType))
        .add(required(COMMIT_TIMESTAMP, DataTypes.TimestampType));
  }

  private static StructField required(String name, org.apache.spark.sql.types.DataType type) {
    return DataTypes.createStructField(name, type, false);
  }

  /** Appends the rows for a change. The deletion of a nonexistent row produces none. */
  public void add(CommittedChange change, Queue<InternalRow> rows) {
    boolean isUpdate =
        change.value().isPresent() && change.previous().isPresent() && !respellsKey(change);
    change
        .previous()
        .ifPresent(value -> rows.add(row(change, value, isUpdate ? PREIMAGE : DELETE)));
    change.value().ifPresent(value -> rows.add(row(change, value, isUpdate ? POSTIMAGE : INSERT)));
  }

  /** A change from 'ada' to 'Ada' keeps the stored key, but is a delete and an insert for Spark. */
  private boolean respellsKey(CommittedChange update) {
    return !collatedKey.isEmpty()
        && !spelling(update.key(), update.previous().orElseThrow())
            .equals(spelling(update.key(), update.value().orElseThrow()));
  }

  private List<Object> spelling(Bytes key, Bytes value) {
    reader.load(key.toByteArray(), value.toByteArray());
    return collatedKey.stream().map(reader::value).toList();
  }

  private InternalRow row(CommittedChange change, Bytes value, UTF8String type) {
    byte[] key = change.key().toByteArray();
    // Decode only the requested columns, because the types of the others may have changed.
    reader.load(key, value.toByteArray());
    Object[] shown = new Object[names.length];
    for (int i = 0; i < shown.length; i++) {
      shown[i] =
          positions[i] >= 0
              ? converters.get(i).apply(reader.value(positions[i]))
              : metadataValue(names[i], change.commit(), key, type);
      if (shown[i] == null && positions[i] >= 0 && !fields[i].nullable()) {
        throw TikvException.of(
            TikvException.Code.INVALID_REQUEST,
            "Column %s is NOT NULL, but was NULL at version %d. Start at a later version, or read the change feed, in which the column is nullable."
                .formatted(names[i], change.commit().value()));
      }
    }
    return new GenericInternalRow(shown);
  }

  private Object metadataValue(String name, Timestamp commit, byte[] key, UTF8String type) {
    ColumnSource source = hidden.get(name);
    if (source instanceof ColumnSource.Metadata metadata) {
      return metadata == ColumnSource.Metadata.COMMIT_TS ? commit.value() : null;
    }
    return switch (source == null ? name : ROW_ID) {
      case ROW_ID ->
          key.length == TableKeys.INT_HANDLE_KEY_LENGTH
              ? (Object) TableKeys.handleOf(key)
              : Arrays.copyOfRange(key, TableKeys.PREFIX_LENGTH, key.length);
      case CHANGE_TYPE -> type;
      case COMMIT_VERSION -> commit.value();
      case COMMIT_TIMESTAMP -> commit.physicalMillis() * 1_000;
      default -> throw new IllegalArgumentException("Unknown changelog column: " + name);
    };
  }
}
