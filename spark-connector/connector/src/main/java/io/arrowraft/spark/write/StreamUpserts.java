package io.arrowraft.spark.write;

import io.arrowraft.spark.planner.ddl.GeneratedValues;
import io.arrowraft.spark.planner.error.ClusterFailures;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.options.ConnectorOption;
import io.arrowraft.spark.planner.types.SparkValues;
import io.arrowraft.spark.planner.types.TableMapping;
import io.arrowraft.table.Column;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.collation.Collation;
import java.io.Serializable;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.CatalystTypeConverters;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.BoundReference;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.IntegralType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;

/**
 * Reduces the rows of an upserting micro-batch to the last version of each primary key. Each task
 * receives all rows of its keys, sorted by key and sequence. If the sequence does not determine the
 * last version, the batch is rejected.
 *
 * @param key the primary key columns in a row of the table
 * @param collations the collations of the key columns that have one, by name
 * @param sequence the ordering column in a row of the stream; empty if there is none
 * @param generated null unless the table generates keys
 * @param updateMode whether a row without a key is an error instead of an insert
 */
public record StreamUpserts(
    String table,
    List<String> keyNames,
    List<BoundReference> key,
    Map<String, Collation> collations,
    List<BoundReference> sequence,
    GeneratedValues generated,
    boolean updateMode)
    implements Serializable {
  private static final long serialVersionUID = 1L;

  /** Hidden column with the commit order of rows from a change stream. */
  public static final String CHANGE_SEQUENCE = "__tikv_change_sequence";

  /** Returns the stream's column that orders the versions of a key. */
  static Optional<String> sequenceColumn(WriteTarget target, StructType stream) {
    Optional<String> named = target.options().sequenceColumn();
    Optional<String> found = field(stream, named.orElse(CHANGE_SEQUENCE)).map(StructField::name);
    if (named.isPresent() && found.isEmpty()) {
      throw TikvException.of(
          TikvException.Code.INVALID_OPTION,
          "Option '%s' is '%s', but the stream has no such column. Add it to the stream."
              .formatted(ConnectorOption.SEQUENCE_COLUMN, named.get()));
    }
    return found;
  }

  private static Optional<StructField> field(StructType stream, String name) {
    return Arrays.stream(stream.fields())
        .filter(field -> field.name().equalsIgnoreCase(name))
        .findFirst();
  }

  static StreamUpserts of(WriteTarget target, StructType stream, boolean updateMode) {
    TableSchema table = target.schema();
    TableMapping mapping = target.mapping();
    List<Column> key = table.primaryKeyColumns();
    key.forEach(
        column ->
            field(stream, column.name()).ifPresent(f -> requireExact(mapping.field(column), f)));
    StreamUpserts upserts =
        new StreamUpserts(
            table.tableName().toString(),
            key.stream().map(Column::name).toList(),
            key.stream()
                .map(
                    c ->
                        new BoundReference(
                            table.indexOf(c.id()), mapping.field(c).dataType(), true))
                .toList(),
            key.stream()
                .filter(column -> column.collation().isPresent())
                .collect(
                    Collectors.toMap(Column::name, column -> column.collation().orElseThrow())),
            sequenceColumn(target, stream).stream()
                .map(stream::fieldIndex)
                .map(at -> new BoundReference(at, stream.fields()[at].dataType(), true))
                .toList(),
            GeneratedValues.of(table).filter(GeneratedValues::coversKey).orElse(null),
            updateMode);
    boolean lacksKey = key.stream().allMatch(column -> field(stream, column.name()).isEmpty());
    if (lacksKey && (updateMode || upserts.generated() == null)) {
      throw upserts.missingKey();
    }
    return upserts;
  }

  /**
   * Rejects a key column whose cast to the table's type could map two different keys to the same
   * value. Rows are grouped by key before they are cast.
   */
  private static void requireExact(StructField column, StructField field) {
    DataType from = field.dataType();
    DataType to = column.dataType();
    boolean isExact =
        from.equals(to)
            || (scale(from) >= 0 && (scale(to) >= scale(from) || to.equals(DataTypes.StringType)));
    if (!isExact) {
      throw TikvException.of(
          TikvException.Code.INVALID_REQUEST,
          "Primary key column %s is %s in the table and %s in the stream, so different keys of the stream could replace the same row. Cast the column in the query."
              .formatted(column.name(), to.sql(), from.sql()));
    }
  }

  /** The scale of an exact numeric type; -1 for other types. */
  private static int scale(DataType type) {
    if (type instanceof DecimalType decimal) {
      return decimal.scale();
    }
    return type instanceof IntegralType ? 0 : -1;
  }

  private RuntimeException missingKey() {
    return TikvException.of(
        TikvException.Code.INVALID_REQUEST,
        "The stream does not supply primary key column %s of table %s, so its rows cannot replace earlier ones. Add the column to the stream, or use output mode 'append' without option 'upsert'."
            .formatted(keyNames.get(0), table));
  }

  /** Creates the per-task reducer, which passes the last version of each key to {@code out}. */
  Reducer reducer(StreamColumns columns, Consumer<InternalRow> out) {
    return new Reducer(this, columns, out);
  }

  private static InternalRow values(List<BoundReference> columns, InternalRow row) {
    Object[] values = new Object[columns.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] = columns.get(i).eval(row);
    }
    return new GenericInternalRow(values);
  }

  /** Returns a key that is equal for all spellings that identify the same row. */
  private InternalRow withSortKeys(InternalRow rowKey) {
    if (collations.isEmpty()) {
      return rowKey;
    }
    InternalRow comparable = rowKey.copy();
    for (int part = 0; part < keyNames.size(); part++) {
      Collation collation = collations.get(keyNames.get(part));
      if (collation != null && !rowKey.isNullAt(part)) {
        comparable.update(part, collation.sortKey(rowKey.getUTF8String(part).getBytes()));
      }
    }
    return comparable;
  }

  private boolean needsGeneratedKey(InternalRow rowKey) {
    return generated != null
        && generated.isOmittedInKey(
            part -> SparkValues.value(rowKey, part, key.get(part).dataType(), keyNames.get(part)));
  }

  private RuntimeException ambiguous(InternalRow rowKey) {
    String text =
        IntStream.range(0, key.size())
            .mapToObj(
                i -> {
                  DataType type = key.get(i).dataType();
                  return "" + CatalystTypeConverters.convertToScala(rowKey.get(i, type), type);
                })
            .collect(Collectors.joining(", "));
    return TikvException.of(
        TikvException.Code.INVALID_REQUEST,
        "The micro-batch has different rows with primary key (%s) of table %s, and their order is unknown. Set option '%s' to a column of the stream whose greatest value marks the last version, or aggregate the stream by the key."
                .formatted(text, table, ConnectorOption.SEQUENCE_COLUMN)
            + keyNames.stream()
                .filter(collations::containsKey)
                .map(name -> ClusterFailures.collationNote(name, collations.get(name)))
                .collect(Collectors.joining()));
  }

  /** Buffers the latest row until the next key begins. Confined to the task's thread. */
  static final class Reducer {
    private final StreamUpserts upserts;
    private final StreamColumns columns;
    private final Consumer<InternalRow> out;

    /** The latest row of the current key, or null if no row is buffered. */
    private InternalRow row;

    private InternalRow key;
    private InternalRow sequence;

    /**
     * Whether a row of the current key has NULL in its sequence column. Such rows are sorted first.
     */
    private boolean unordered;

    /** Whether a row that differs from {@link #row} may be the last version. */
    private boolean ambiguous;

    private Reducer(StreamUpserts upserts, StreamColumns columns, Consumer<InternalRow> out) {
      this.upserts = upserts;
      this.columns = columns;
      this.out = out;
    }

    void add(InternalRow reused) {
      InternalRow streamRow = reused.copy();
      InternalRow next = columns.tableRow(streamRow);
      InternalRow nextKey = values(upserts.key, next);
      if (upserts.needsGeneratedKey(nextKey)) {
        if (upserts.updateMode) {
          throw upserts.missingKey();
        }
        out.accept(next);
        return;
      }
      InternalRow nextSequence = values(upserts.sequence, streamRow);
      InternalRow comparableKey = upserts.withSortKeys(nextKey);
      if (row == null || !comparableKey.equals(key)) {
        flush();
        unordered = nextSequence.anyNull();
      } else if (unordered || nextSequence.equals(sequence)) {
        ambiguous |= !next.equals(row) && !columns.areEqual(next, row);
      } else {
        ambiguous = false;
      }
      row = next;
      key = comparableKey;
      sequence = nextSequence;
    }

    void flush() {
      if (ambiguous) {
        throw upserts.ambiguous(values(upserts.key, row));
      }
      if (row != null) {
        out.accept(row);
        row = null;
      }
    }
  }
}
