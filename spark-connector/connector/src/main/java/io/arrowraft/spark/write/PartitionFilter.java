package io.arrowraft.spark.write;

import io.arrowraft.keys.Bytes;
import io.arrowraft.spark.planner.pushdown.NativeColumn;
import io.arrowraft.spark.planner.types.CatalystValues;
import io.arrowraft.spark.planner.types.TableMapping;
import io.arrowraft.table.Partitioning;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.PartitionKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.util.QuotingUtils;
import org.apache.spark.sql.classic.ExpressionUtils;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DoubleType;
import org.apache.spark.sql.types.FloatType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;

/** Builds the condition that selects the rows of a set of partitions. */
public final class PartitionFilter {
  private PartitionFilter() {}

  /** Returns the condition for partitions that are given as {@link PartitionKeys}. */
  static Column of(TableMapping mapping, Set<Bytes> partitions) {
    TableSchema table = mapping.table();
    StructField[] fields =
        Partitioning.columnsOf(table).stream()
            .map(column -> NativeColumn.storedField(mapping, column))
            .toArray(StructField[]::new);
    List<UnaryOperator<Object>> converters =
        Arrays.stream(fields).map(field -> CatalystValues.converter(field.dataType())).toList();
    PartitionKeys keys = new PartitionKeys(table);
    List<InternalRow> rows = new ArrayList<>();
    for (Bytes partition : partitions) {
      Object[] values = keys.values(partition);
      Arrays.setAll(values, i -> values[i] == null ? null : converters.get(i).apply(values[i]));
      rows.add(new GenericInternalRow(values));
    }
    return of(new StructType(fields), rows);
  }

  /**
   * Returns the condition for partitions that are given as rows of the partition columns. Comparing
   * structs makes it exact, also for NULL and NaN. The additional conditions on single columns are
   * pushed down as key ranges.
   */
  public static Column of(StructType schema, List<InternalRow> partitions) {
    if (partitions.isEmpty()) {
      return functions.lit(false);
    }
    Column[] columns = new Column[schema.size()];
    StructType tuple = new StructType();
    Column condition = functions.lit(true);
    for (int i = 0; i < columns.length; i++) {
      StructField field = schema.fields()[i];
      DataType type = field.dataType();
      columns[i] = functions.col(QuotingUtils.quoteIdentifier(field.name()));
      tuple = tuple.add(field.name(), type);
      // Spark's hash sets distinguish -0.0 from 0.0, which belong to the same partition.
      if (!(type instanceof DoubleType || type instanceof FloatType)) {
        int at = i;
        Object[] values =
            partitions.stream()
                .filter(row -> !row.isNullAt(at))
                .map(row -> literal(row.get(at, type), type))
                .toArray();
        Column listed = columns[i].isin(values);
        condition =
            condition.and(
                values.length < partitions.size() ? listed.or(columns[i].isNull()) : listed);
      }
    }
    StructType type = tuple;
    return condition.and(
        functions
            .struct(columns)
            .isin(partitions.stream().map(row -> literal(row, type)).toArray()));
  }

  private static Column literal(Object value, DataType type) {
    return ExpressionUtils.column(new Literal(value, type));
  }
}
