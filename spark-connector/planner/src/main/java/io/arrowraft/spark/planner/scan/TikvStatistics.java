package io.arrowraft.spark.planner.scan;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.spark.planner.access.FilteredRows;
import io.arrowraft.spark.planner.pushdown.ValueRanges;
import io.arrowraft.spark.planner.statistics.ColumnDistribution;
import io.arrowraft.spark.planner.statistics.RangeSize;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableSchema;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.apache.spark.sql.connector.expressions.FieldReference;
import org.apache.spark.sql.connector.expressions.NamedReference;
import org.apache.spark.sql.connector.read.Statistics;
import org.apache.spark.sql.connector.read.colstats.ColumnStatistics;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;

/**
 * Estimated output of a scan. Spark uses it to choose which side of a join to broadcast and, with
 * {@code spark.sql.cbo.enabled}, the join order.
 *
 * @param sizeInBytes size of the output columns in Spark's memory format
 * @param numRows row count after all pushed-down operations
 * @param columnStats statistics of the output columns that have been analyzed
 */
record TikvStatistics(
    OptionalLong sizeInBytes,
    OptionalLong numRows,
    Map<NamedReference, ColumnStatistics> columnStats)
    implements Statistics {
  private static final long SPARK_OVERHEAD_BYTES = 8;

  /**
   * Estimates a scan's output from the rows that pass its filters.
   *
   * @param regions number of regions that the scan reads
   */
  static TikvStatistics of(ScanSpec spec, FilteredRows filtered, int regions) {
    RangeSize size = filtered.size();
    if (size.bytes() <= 0) {
      return new TikvStatistics(OptionalLong.empty(), OptionalLong.empty(), Map.of());
    }
    long rows = rowsSent(spec, filtered, regions, Long.MAX_VALUE);
    long stringBytes = stringBytes(spec.schema(), filtered);
    long rowBytes = SPARK_OVERHEAD_BYTES;
    Map<NamedReference, ColumnStatistics> columns = new LinkedHashMap<>();
    for (StructField field : spec.readSchema().fields()) {
      Optional<ColumnStatistics> known =
          spec.schema()
              .column(field.name())
              .filter(column -> spec.aggregates().isEmpty() && spec.mapping().isStored(column))
              .flatMap(column -> of(column, spec, filtered));
      // Spark's filter and join estimation fails on statistics of TIMESTAMP_NTZ columns.
      if (known.isPresent() && !field.dataType().equals(DataTypes.TimestampNTZType)) {
        columns.put(FieldReference.column(field.name()), known.get());
      }
      boolean isText =
          field.dataType() instanceof StringType || field.dataType().equals(DataTypes.BinaryType);
      rowBytes +=
          isText
              ? SPARK_OVERHEAD_BYTES
                  + known.map(each -> each.avgLen().getAsLong()).orElse(stringBytes)
              : field.dataType().defaultSize()
                  + (hasVariableLength(field.dataType()) ? stringBytes : 0);
    }
    return new TikvStatistics(
        OptionalLong.of(Math.max(1, rows * rowBytes)), OptionalLong.of(rows), columns);
  }

  /**
   * Returns whether a nested type or VARIANT can be much larger than Spark's default size for it.
   */
  private static boolean hasVariableLength(org.apache.spark.sql.types.DataType type) {
    return type.existsRecursively(
        part ->
            !(part instanceof StructType
                || part instanceof DecimalType
                || UnsafeRow.isFixedLength(part)));
  }

  private static Optional<ColumnStatistics> of(
      Column column, ScanSpec spec, FilteredRows filtered) {
    return filtered
        .statistics()
        .of(column)
        .map(
            found ->
                TikvColumnStatistics.of(
                    found,
                    ValueRanges.of(
                        spec.schema(),
                        ValueRanges.inByteOrder(column),
                        spec.filters().conditions()),
                    filtered));
  }

  /**
   * Estimates the output rows. Each region returns its own groups, or at most the limit.
   *
   * @param unknownValues the assumed number of combinations of all grouping keys that have no
   *     statistics and are not the primary key. Multiplying a guess for each key would compound its
   *     error
   */
  static long rowsSent(ScanSpec spec, FilteredRows filtered, int regions, long unknownValues) {
    long rows = filtered.size().rows();
    if (spec.partitionTopN().isPresent()) {
      // Unlike groups, partitions without statistics are assumed to be many, such as customers.
      PlanStep.PartitionTopN topN = spec.partitionTopN().get();
      long partitions = groupsSent(topN.partitionBy(), spec, filtered, regions, Long.MAX_VALUE);
      return (long) Math.min((double) rows, (double) partitions * topN.rankMax());
    }
    if (spec.aggregates().isEmpty()) {
      return spec.limit().isPresent()
          ? Math.min(rows, (long) spec.limit().getAsInt() * regions)
          : rows;
    }
    return groupsSent(spec.aggregates().get().groupBy(), spec, filtered, regions, unknownValues);
  }

  private static long groupsSent(
      List<Expression> keys,
      ScanSpec spec,
      FilteredRows filtered,
      int regions,
      long unknownValues) {
    long rows = filtered.size().rows();
    List<Column> columns = spec.schema().columns();
    double groups = regions;
    boolean guessed = false;
    for (Expression key : keys) {
      Optional<ColumnStatistics> known =
          key instanceof Expression.ColumnReference column && column.index() < columns.size()
              ? of(columns.get(column.index()), spec, filtered)
              : Optional.empty();
      boolean unique =
          key instanceof Expression.ColumnReference column
              && column.index() < columns.size()
              && spec.schema().primaryKeyColumns().equals(List.of(columns.get(column.index())));
      long values =
          known
              .map(each -> Math.max(1, each.distinctCount().getAsLong()))
              .orElse(unique ? rows : guessed ? 1 : unknownValues);
      guessed |= known.isEmpty() && !unique;
      groups = Math.min((double) rows, groups * values);
    }
    return (long) groups;
  }

  /**
   * Estimates the average length of a variable-length column that has no statistics. Subtracts the
   * known column sizes from the average row size and divides the remainder evenly among the
   * unanalyzed variable-length columns.
   */
  private static long stringBytes(TableSchema schema, FilteredRows filtered) {
    long left =
        filtered.size().bytes() / Math.max(1, filtered.size().rows())
            - RangeSize.ROW_OVERHEAD_BYTES;
    int texts = 0;
    for (Column column : schema.columns()) {
      Optional<ColumnDistribution> known = filtered.statistics().of(column);
      if (column.type().isScalar() && !column.type().isVariableLength()) {
        left -= fixedBytes(column.type());
      } else if (known.isPresent()) {
        left -= Math.round(known.get().averageBytes() * (1 - known.get().nullFraction()));
      } else {
        texts++;
      }
    }
    return Math.max(0, left) / Math.max(1, texts);
  }

  private static long fixedBytes(DataType type) {
    return switch (type.kind()) {
      case BOOLEAN, TINYINT -> 4;
      case SMALLINT -> 5;
      case INTEGER -> 6;
      case BIGINT, FLOAT, DOUBLE, DATE, TIMESTAMP, TIMESTAMP_NTZ -> 9;
      case DECIMAL -> 4 + ((DataType.Decimal) type).precision() / 2;
      case STRING, BINARY, JSON, ARRAY, MAP, STRUCT, VARIANT -> 0;
    };
  }
}
