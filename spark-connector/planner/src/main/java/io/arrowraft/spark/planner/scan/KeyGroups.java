package io.arrowraft.spark.planner.scan;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.ScalarFunction;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.spark.planner.pushdown.TikvKeyRanges;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.connector.expressions.FieldReference;
import org.apache.spark.sql.connector.expressions.LogicalExpressions;
import org.apache.spark.sql.connector.expressions.Transform;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.connector.read.partitioning.KeyGroupedPartitioning;
import org.apache.spark.sql.connector.read.partitioning.Partitioning;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * Partitions a scan by the first primary key column when a filter lists its values: {@code tenant
 * IN (3, 7)} creates one task per value. Spark can then join, group and compute windows by that
 * column without a shuffle. See {@link AlignedRanges} for the partitioning of other scans.
 *
 * @param values distinct and non-NULL
 */
record KeyGroups(ScanSpec spec, Column column, List<Expression.Literal> values) {
  /**
   * Returns the scan's partitioning by key value, if it has one. Requires the {@code
   * partition.by-key} option, because one value may have too many rows for a single task.
   */
  static Optional<KeyGroups> of(ScanSpec spec) {
    if (!spec.options().partitionByKey()
        || spec.aggregates().isPresent()
        || spec.hasLimitOrOffset()) {
      return Optional.empty();
    }
    return spec.schema().primaryKeyColumns().stream()
        .findFirst()
        .filter(spec.mapping()::isStored)
        .filter(column -> column.type().isInteger() || column.type().equals(DataType.STRING))
        // Under a collation, 'a' and 'A' have the same key range, but are two groups for Spark.
        .filter(column -> column.collation().isEmpty())
        .filter(column -> spec.outputs().contains(reference(spec, column).index()))
        .flatMap(column -> listed(spec, column).map(values -> new KeyGroups(spec, column, values)));
  }

  private static Expression.ColumnReference reference(ScanSpec spec, Column column) {
    return Expression.column(spec.schema().indexOf(column.id()), column.type());
  }

  private static Optional<List<Expression.Literal>> listed(ScanSpec spec, Column column) {
    for (Expression condition : spec.filters().conditions()) {
      if (condition instanceof Expression.Call call
          && (call.function() == ScalarFunction.IN || call.function() == ScalarFunction.EQUAL)
          && call.arguments().get(0).equals(reference(spec, column))
          && call.arguments().get(1) instanceof Expression.Literal) {
        return Optional.of(
            call.arguments().stream()
                .skip(1)
                .map(Expression.Literal.class::cast)
                .filter(value -> !value.isNull())
                .distinct()
                .toList());
      }
    }
    return Optional.empty();
  }

  Partitioning partitioning() {
    return new KeyGroupedPartitioning(
        new Transform[] {LogicalExpressions.identity(FieldReference.column(column.name()))},
        values.size());
  }

  /** Returns one task for each value that the other filters allow. */
  InputPartition[] tasks(Function<List<KeyRange>, TikvInputPartition> task) {
    List<KeyRange> all = spec.ranges();
    List<InputPartition> tasks = new ArrayList<>();
    for (Expression.Literal value : values) {
      Expression isValue =
          Expression.predicate(ScalarFunction.EQUAL, reference(spec, column), value);
      List<KeyRange> own =
          TikvKeyRanges.of(spec.schema(), List.of(isValue)).stream()
              .flatMap(rows -> all.stream().flatMap(range -> range.intersection(rows).stream()))
              .toList();
      if (!own.isEmpty()) {
        tasks.add(task.apply(own).withKey(new GenericInternalRow(new Object[] {inSpark(value)})));
      }
    }
    return tasks.toArray(InputPartition[]::new);
  }

  private Object inSpark(Expression.Literal literal) {
    Object value = literal.value().orElseThrow();
    return switch (column.type().kind()) {
      case TINYINT -> ((Long) value).byteValue();
      case SMALLINT -> ((Long) value).shortValue();
      case INTEGER -> ((Long) value).intValue();
      case STRING -> UTF8String.fromString((String) value);
      default -> value;
    };
  }
}
