package io.arrowraft.sql.execute.local.access;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.Bytes;
import io.arrowraft.spark.planner.types.CatalystValues;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.table.Column;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.error.CorruptRowException;
import io.arrowraft.table.row.IndexEntries;
import io.arrowraft.table.row.RowReader;
import io.arrowraft.table.row.TableKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.AttributeSet;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.IntegralType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.unsafe.types.UTF8String;

/** Decodes the needed columns of stored rows to Catalyst's values. The other columns are null. */
final class CatalystRowDecoder {
  private final TableSchema table;
  private final RowReader reader;
  private final int width;

  // For each needed column: its position in the output, its schema, and its conversions.
  private final int[] targets;
  private final List<Column> columns = new ArrayList<>();
  private final List<Function<Bytes, Object>> fromRow = new ArrayList<>();
  private final List<UnaryOperator<Object>> converters = new ArrayList<>();

  /**
   * @param needed null for all columns
   */
  CatalystRowDecoder(TableSchema table, List<Attribute> output, AttributeSet needed) {
    this.table = table;
    this.reader = new RowReader(table);
    this.width = output.size();
    this.targets =
        IntStream.range(0, width)
            .filter(i -> needed == null || needed.contains(output.get(i)))
            .toArray();
    for (int target : targets) {
      Column column = table.column(output.get(target).name()).orElse(null);
      DataType type = output.get(target).dataType();
      UnaryOperator<Object> converter =
          type instanceof IntegralType ? value -> value : CatalystValues.converter(type);
      columns.add(column);
      converters.add(converter);
      if (column == null) {
        fromRow.add(this::rowId);
        continue;
      }
      int position = table.indexOf(column.id());
      fromRow.add(
          type instanceof StringType
              ? key -> UTF8String.fromBytes(reader.utf8(position))
              : key -> converter.apply(reader.value(position)));
    }
  }

  /** Decodes the hidden column of a table without a primary key. */
  private Object rowId(Bytes key) {
    return table.primaryKey().isComposite()
        ? Arrays.copyOfRange(key.unsafeArray(), TableKeys.PREFIX_LENGTH, key.length())
        : (Object) TableKeys.handleOf(key.unsafeArray());
  }

  Object[] decode(KeyValue stored) {
    Object[] row = new Object[width];
    try {
      reader.load(stored.key().unsafeArray(), stored.value().unsafeArray());
      for (int i = 0; i < targets.length; i++) {
        row[targets[i]] = fromRow.get(i).apply(stored.key());
      }
    } catch (CorruptRowException cause) {
      throw corrupt(stored, cause);
    }
    return row;
  }

  /** Returns a decoder for the entries of an index, or null if they lack a needed column. */
  Function<KeyValue, Object[]> ofEntries(IndexSchema index) {
    List<Column> stored = IndexEntries.storedColumns(table, index);
    // Keys do not distinguish -0.0 from 0.0, or strings that a collation treats as equal.
    if (columns.stream()
        .anyMatch(
            each ->
                each == null
                    || !stored.contains(each)
                    || each.type().isFloating()
                    || each.collation().isPresent())) {
      return null;
    }
    int[] positions = columns.stream().mapToInt(stored::indexOf).toArray();
    return entry -> {
      Object[] row = new Object[width];
      try {
        Object[] values =
            IndexEntries.storedValues(
                table, index, stored, entry.key().unsafeArray(), entry.value().unsafeArray());
        for (int i = 0; i < targets.length; i++) {
          row[targets[i]] = converters.get(i).apply(values[positions[i]]);
        }
      } catch (CorruptRowException cause) {
        throw corrupt(entry, cause);
      }
      return row;
    };
  }

  private SqlException corrupt(KeyValue pair, CorruptRowException cause) {
    return new SqlException(
        SqlError.INTERNAL,
        "The data of table %s at key %s is corrupt: %s"
            .formatted(table.tableName(), pair.key(), cause.getMessage()),
        cause);
  }
}
