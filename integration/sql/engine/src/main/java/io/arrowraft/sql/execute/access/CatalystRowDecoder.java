package io.arrowraft.sql.execute.access;

import io.arrowraft.keys.Bytes;
import io.arrowraft.spark.types.CatalystValues;
import io.arrowraft.spark.types.SparkTypes;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.table.Column;
import io.arrowraft.table.CorruptRowException;
import io.arrowraft.table.RowReader;
import io.arrowraft.table.TableKeys;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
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
  private final TableName name;
  private final RowReader reader;
  private final int width;
  private final int[] targets;
  private final List<Function<Bytes, Object>> values = new ArrayList<>();

  /**
   * @param needed null for all columns
   */
  CatalystRowDecoder(TableSchema table, List<Attribute> output, AttributeSet needed) {
    this.name = table.tableName();
    this.reader = new RowReader(table);
    this.width = output.size();
    this.targets =
        IntStream.range(0, width)
            .filter(i -> needed == null || needed.contains(output.get(i)))
            .toArray();
    for (int target : targets) {
      values.add(decoder(table, output.get(target)));
    }
  }

  private Function<Bytes, Object> decoder(TableSchema table, Attribute attribute) {
    Column column = table.column(attribute.name()).orElse(null);
    if (column == null) {
      return rowId(table);
    }
    int position = table.indexOf(column.id());
    DataType type = SparkTypes.toSpark(column.type());
    if (type instanceof StringType) {
      return key -> UTF8String.fromBytes(reader.utf8(position));
    }
    if (type instanceof IntegralType) {
      return key -> reader.value(position);
    }
    UnaryOperator<Object> converter = CatalystValues.converter(type);
    return key -> converter.apply(reader.value(position));
  }

  /** Decodes the hidden column of a table without a primary key. */
  private static Function<Bytes, Object> rowId(TableSchema table) {
    return table.primaryKey().isComposite()
        ? key -> Arrays.copyOfRange(key.unsafeArray(), TableKeys.PREFIX_LENGTH, key.length())
        : key -> TableKeys.handleOf(key.unsafeArray());
  }

  Object[] decode(Bytes key, Bytes value) {
    Object[] row = new Object[width];
    try {
      reader.load(key.unsafeArray(), value.unsafeArray());
      for (int i = 0; i < targets.length; i++) {
        row[targets[i]] = values.get(i).apply(key);
      }
    } catch (CorruptRowException cause) {
      throw new SqlException(
          SqlError.INTERNAL,
          "The row of table %s at key %s is corrupt: %s".formatted(name, key, cause.getMessage()),
          cause);
    }
    return row;
  }
}
