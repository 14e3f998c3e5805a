package io.arrowraft.spark.write;

import io.arrowraft.function.stored.RowRules;
import io.arrowraft.spark.planner.ddl.GeneratedValues;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.options.ConnectorOption;
import io.arrowraft.spark.planner.types.TableMapping;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnValue;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.codec.TableSchemaCodec;
import io.arrowraft.table.error.ValueException;
import java.io.Serializable;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;

/**
 * Computes generated columns before a row reaches the client, for a predicate that uses them.
 * Serialized and sent to executors.
 */
final class GeneratedColumnPreview implements Serializable {
  private static final long serialVersionUID = 1L;

  private final byte[] encodedTable;
  private final GeneratedValues generated;
  private final RowConverter rows;
  private final int[] positions;

  // Created on the first use. Tasks that share this object may each create them.
  private transient volatile TableSchema table;
  private transient volatile RowRules rules;

  private GeneratedColumnPreview(TableMapping mapping, GeneratedValues generated, int[] positions) {
    this.encodedTable = TableSchemaCodec.encode(mapping.table());
    this.generated = generated;
    this.rows = RowConverter.of(mapping);
    this.positions = positions;
  }

  /** Returns null if the table produces the values of none of the columns at these positions. */
  static GeneratedColumnPreview of(TableMapping mapping, List<Integer> used) {
    Optional<GeneratedValues> generated = GeneratedValues.of(mapping.table());
    int[] positions =
        generated.stream()
            .flatMap(all -> all.slots().stream())
            .mapToInt(GeneratedValues.Slot::position)
            .filter(used::contains)
            .toArray();
    return positions.length == 0
        ? null
        : new GeneratedColumnPreview(mapping, generated.orElseThrow(), positions);
  }

  /** Returns a row in which the used columns have the values that will be stored. */
  InternalRow apply(InternalRow row) {
    if (rules == null) {
      table = TableSchemaCodec.decode(encodedTable);
      rules = new RowRules(table);
    }
    Object[] values = rows.values(row);
    generated.clear(values, false);
    Object[] result = new Object[values.length];
    Arrays.setAll(
        result, i -> row.isNullAt(i) ? null : row.get(i, rows.schema().fields()[i].dataType()));
    try {
      for (int position : positions) {
        result[position] = rows.toCatalyst(position, stored(values, position));
      }
    } catch (ValueException invalid) {
      throw TikvException.of(
          TikvException.Code.INVALID_REQUEST,
          "Invalid value for table " + table.tableName() + ": " + invalid.getMessage(),
          invalid);
    }
    return new GenericInternalRow(result);
  }

  private Object stored(Object[] values, int position) {
    Column column = table.columns().get(position);
    Object value = values[position];
    if (column.isComputed()) {
      rules.inputs(position).forEach(input -> values[input] = stored(values, input));
      value = rules.evaluate(position, values, null);
    } else if (ColumnValue.DEFAULT.equals(value)
        || (value == null && table.identityOf(column).isPresent())) {
      throw TikvException.of(
          TikvException.Code.INVALID_OPTION,
          "Option '%s' depends on column %s, whose value is not known until the row is written. Supply the column."
              .formatted(ConnectorOption.REPLACE_WHERE, column.name()));
    }
    return value == null ? null : ColumnValue.canonical(column.name(), column.declared(), value);
  }
}
