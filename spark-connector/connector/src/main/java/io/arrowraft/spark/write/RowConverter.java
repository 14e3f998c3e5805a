package io.arrowraft.spark.write;

import io.arrowraft.spark.planner.pushdown.NativeColumn;
import io.arrowraft.spark.planner.types.CatalystValues;
import io.arrowraft.spark.planner.types.MappedColumn;
import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.spark.planner.types.SparkValues;
import io.arrowraft.spark.planner.types.TableMapping;
import io.arrowraft.table.Column;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;

/**
 * Converts the rows that Spark writes to the values that a table stores, reversing its {@link
 * TableMapping}. Serialized and sent to executors.
 *
 * @param schema the schema of Spark's rows
 * @param mapped the columns that have one of MySQL's types
 * @param charIndexes the positions of MySQL's CHAR columns, which never store trailing spaces
 */
record RowConverter(StructType schema, List<MappedField> mapped, List<Integer> charIndexes)
    implements Serializable {
  private static final long serialVersionUID = 1L;

  /**
   * A column whose values are converted.
   *
   * @param index its position in Spark's rows
   * @param previousIndex its position among the {@link NativeColumn}s
   */
  record MappedField(int index, MappedColumn column, int previousIndex, DataType storedType)
      implements Serializable {
    private static final long serialVersionUID = 1L;
  }

  /** Returns the converter for rows that have all columns, as Spark sees them. */
  static RowConverter of(TableMapping mapping) {
    return of(mapping, mapping.schema());
  }

  /** Returns the converter for rows with these columns. */
  static RowConverter of(TableMapping mapping, StructType schema) {
    List<Column> previous =
        NativeColumn.of(mapping.table()).stream().map(NativeColumn::column).toList();
    List<MappedField> mapped = new ArrayList<>();
    List<Integer> charIndexes = new ArrayList<>();
    for (int index = 0; index < schema.size(); index++) {
      StructField field = schema.fields()[index];
      Column column = mapping.table().column(field.name()).orElseThrow();
      if (TableMapping.appliesTo(column)) {
        mapped.add(
            new MappedField(
                index,
                mapping.forWriting(column, field.dataType()).orElseThrow(),
                previous.indexOf(column),
                SparkTypes.toSpark(column.type())));
      } else if (column.mysqlType().filter(type -> type.name().equals("char")).isPresent()) {
        charIndexes.add(index);
      }
    }
    return new RowConverter(schema, List.copyOf(mapped), List.copyOf(charIndexes));
  }

  /** Returns Spark's internal value for the stored value, or null, of the column at an index. */
  Object toCatalyst(int index, Object stored) {
    Object value = stored;
    for (MappedField field : mapped) {
      if (field.index == index) {
        value = field.column.toSpark(stored);
      }
    }
    return CatalystValues.converter(schema.fields()[index].dataType()).apply(value);
  }

  /** Returns the values to store for a new row. */
  Object[] values(InternalRow row) {
    Object[] values = unpaddedValues(row);
    for (MappedField field : mapped) {
      values[field.index] = field.column.toStored(values[field.index]);
    }
    return values;
  }

  /**
   * Returns the values to store for an updated row. A column keeps its stored value if Spark
   * returns what it has read, so that a zero date does not become NULL.
   *
   * @param previous the row's {@link NativeColumn}s. A value may be NULL instead if the statement
   *     assigns its column
   */
  Object[] updatedValues(InternalRow row, InternalRow previous) {
    Object[] values = unpaddedValues(row);
    for (MappedField field : mapped) {
      Object stored =
          SparkValues.value(previous, field.previousIndex, field.storedType, field.column.name());
      boolean isUnchanged = Objects.equals(field.column.toSpark(stored), values[field.index]);
      values[field.index] = isUnchanged ? stored : field.column.toStored(values[field.index]);
    }
    return values;
  }

  private Object[] unpaddedValues(InternalRow row) {
    Object[] values = SparkValues.of(row, schema);
    for (int index : charIndexes) {
      if (values[index] instanceof String text && text.endsWith(" ")) {
        values[index] = row.getUTF8String(index).trimRight().toString();
      }
    }
    return values;
  }
}
