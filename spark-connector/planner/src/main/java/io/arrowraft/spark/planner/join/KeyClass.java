package io.arrowraft.spark.planner.join;

import io.arrowraft.spark.planner.optimizer.KeyLineage;
import io.arrowraft.spark.planner.pipeline.Pipeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;

/**
 * Join keys that are equal in every result row, such as {@code l_partkey = p_partkey = ps_partkey}.
 * It estimates their number of distinct values, and lists the scans that any of them can filter.
 */
final class KeyClass {
  /**
   * A key of one input.
   *
   * @param column an attribute of the input, or an alias of the expression that computes the key
   * @param targets the scan columns that the values of an equal key may filter
   */
  record Key(NamedExpression column, PlannedRows.Domain domain, List<Pipeline.Target> targets) {
    /**
     * Returns a key of an input, after checking that the engine compares its values as Spark does.
     */
    static Key of(Expression value, LogicalPlan input, PlannedRows rows) {
      rows.translator().translate(value);
      return new Key(
          PlannedRows.named(value),
          rows.domainOf(value),
          KeyLineage.of(value, input).stream()
              .filter(origin -> !rows.scope().sharedScans().contains(origin.scan()))
              .filter(origin -> origin.scan().joinSide().isWorthFiltering())
              .map(origin -> new Pipeline.Target(origin.scan(), origin.position()))
              .toList());
    }

    Attribute attribute() {
      return column.toAttribute();
    }
  }

  final List<Key> keys = new ArrayList<>();

  /** Returns the first key that is a column of some rows. */
  Optional<Key> in(PlannedRows rows) {
    return keys.stream().filter(key -> rows.has(key.attribute())).findFirst();
  }

  /**
   * Returns the smallest number of distinct values among the keys. Without statistics, the join is
   * assumed to follow a foreign key into the smallest table.
   */
  double fewestValues() {
    return keys.stream()
        .flatMapToDouble(key -> key.domain().distinct().stream())
        .min()
        .orElseGet(
            () -> keys.stream().mapToDouble(key -> key.domain().tableRows()).min().orElseThrow());
  }

  double valuesOf(Key key) {
    return key.domain().distinct().orElseGet(this::fewestValues);
  }

  /** Returns a filter by one key's values, which are at a position of buffered rows. */
  Pipeline.KeyFilter filter(
      Key source, int column, java.util.function.Predicate<Key> mayBeFiltered) {
    return new Pipeline.KeyFilter(
        column,
        valuesOf(source),
        fewestValues(),
        keys.stream().filter(mayBeFiltered).flatMap(key -> key.targets().stream()).toList());
  }

  /**
   * Estimates the rows of an inner join on some classes, as the product of its inputs divided by
   * the number of key values (Selinger et al., SIGMOD 1979). Several keys are rarely independent,
   * so they have no more combinations than the smaller table has rows.
   */
  static double joinRows(PlannedRows left, PlannedRows right, List<KeyClass> classes) {
    double combinations = 1;
    double single = 1;
    double tableRows = 1;
    for (KeyClass equal : classes) {
      Key a = equal.in(left).orElseThrow();
      Key b = equal.in(right).orElseThrow();
      double values =
          Math.max(
              Math.min(equal.valuesOf(a), equal.valuesOf(b)),
              Math.max(
                  Math.min(left.rows(), equal.valuesOf(a)),
                  Math.min(right.rows(), equal.valuesOf(b))));
      combinations *= values;
      single = Math.max(single, values);
      tableRows = Math.max(tableRows, Math.min(a.domain().tableRows(), b.domain().tableRows()));
    }
    return left.rows() * right.rows() / Math.max(single, Math.min(combinations, tableRows));
  }
}
