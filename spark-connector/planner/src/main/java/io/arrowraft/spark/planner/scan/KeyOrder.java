package io.arrowraft.spark.planner.scan;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.SortKey;
import io.arrowraft.spark.planner.pushdown.TikvOrder;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableSchema;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.spark.sql.connector.expressions.Expressions;
import org.apache.spark.sql.connector.expressions.FieldReference;
import org.apache.spark.sql.connector.expressions.SortDirection;
import org.apache.spark.sql.connector.expressions.SortOrder;

/**
 * Maps primary key order, in which stores return rows, to Spark's sort order as far as the two
 * agree.
 */
final class KeyOrder {
  private KeyOrder() {}

  /**
   * Returns the table positions of the leading primary key columns, stopping at the first column
   * that Spark sorts differently from the stores.
   */
  private static List<Integer> positions(TableSchema table) {
    return table.primaryKeyColumns().stream()
        .takeWhile(
            column ->
                !column.type().isFloating()
                    && column.collation().isEmpty()
                    && column.type().kind() != DataType.Kind.JSON)
        .map(column -> table.indexOf(column.id()))
        .toList();
  }

  /**
   * Returns the indexes of the output columns that form the longest prefix of the primary key, in
   * key order. For a scan that aggregates, these are grouping keys.
   */
  static List<Integer> prefix(ScanSpec spec) {
    List<Optional<Integer>> outputs =
        IntStream.range(0, spec.readSchema().size()).mapToObj(spec::positionOf).toList();
    return positions(spec.schema()).stream()
        .map(position -> outputs.indexOf(Optional.of(position)))
        .takeWhile(index -> index >= 0)
        .toList();
  }

  /** Returns the order of the rows within each task. */
  static SortOrder[] of(ScanSpec spec) {
    boolean topN = !spec.order().keys().isEmpty() && spec.offset().isEmpty();
    if (topN || spec.partitionTopN().isPresent() || spec.aggregates().isPresent()) {
      return new SortOrder[0];
    }
    return positions(spec.schema()).stream()
        .takeWhile(position -> spec.outputs().contains(position) && spec.isStoredColumn(position))
        .map(position -> FieldReference.column(spec.schema().columns().get(position).name()))
        .map(column -> Expressions.sort(column, SortDirection.ASCENDING))
        .toArray(SortOrder[]::new);
  }

  /**
   * Returns whether primary key order satisfies the requested order. Null ordering is irrelevant,
   * because keys are never NULL.
   */
  static boolean satisfies(TableSchema table, TikvOrder wanted) {
    Iterator<Integer> key = positions(table).iterator();
    for (SortKey sortKey : wanted.keys()) {
      if (!key.hasNext() || sortKey.descending() || !isColumn(sortKey.expression(), key.next())) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns whether the filters only bound the key range, so that the first rows read also pass
   * them.
   */
  static boolean isOnlyBounded(ScanSpec spec) {
    List<Integer> key = positions(spec.schema());
    return spec.conditions().stream()
        .allMatch(
            condition ->
                !key.isEmpty()
                    && condition instanceof Expression.Call call
                    && call.function().isComparison()
                    && isColumn(call.arguments().get(0), key.get(0))
                    && call.arguments().get(1) instanceof Expression.Literal);
  }

  private static boolean isColumn(Expression expression, int position) {
    return expression instanceof Expression.ColumnReference column && column.index() == position;
  }
}
