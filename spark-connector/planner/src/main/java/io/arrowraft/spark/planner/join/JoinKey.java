package io.arrowraft.spark.planner.join;

import io.arrowraft.spark.planner.optimizer.KeyLineage;
import io.arrowraft.spark.planner.pipeline.Pipeline;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;

/**
 * One operand of a join's equality.
 *
 * @param column an attribute of the input, or an alias of the expression that computes the key
 * @param targets the scan columns from which the key stems, and which the values of an equal key
 *     may filter
 */
record JoinKey(NamedExpression column, ColumnDomain domain, List<Pipeline.Target> targets) {
  /**
   * Returns a key of an input.
   *
   * @param rows the translation of {@code input}
   * @throws NotPushableException if the engine does not compare the values as Spark does
   */
  static JoinKey of(Expression value, LogicalPlan input, PlannedRows rows) {
    rows.translator().translate(value);
    List<Pipeline.Target> targets =
        KeyLineage.of(value, input).stream()
            .filter(origin -> !rows.scope().isRepeated(origin.scan()))
            .filter(origin -> origin.scan().joinSide().isWorthFiltering())
            .map(origin -> new Pipeline.Target(origin.scan(), origin.position()))
            .toList();
    return new JoinKey(Columns.named(value), rows.domainOf(value), targets);
  }

  Attribute attribute() {
    return column.toAttribute();
  }

  int positionIn(PlannedRows rows) {
    return Columns.indexOf(attribute(), rows.output());
  }
}
