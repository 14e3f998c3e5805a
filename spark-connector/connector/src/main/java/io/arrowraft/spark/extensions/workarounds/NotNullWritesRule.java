package io.arrowraft.spark.extensions.workarounds;

import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.workarounds.MistranslationRule;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.objects.AssertNotNull;
import org.apache.spark.sql.catalyst.plans.LeftOuter$;
import org.apache.spark.sql.catalyst.plans.LeftSingle$;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.RowLevelWrite;
import org.apache.spark.sql.catalyst.plans.logical.V2WriteCommand;
import org.apache.spark.sql.catalyst.rules.Rule;
import scala.Option;

/**
 * Allows aggregates to be written to key columns and other NOT NULL columns. Spark's aggregate
 * pushdown marks all results as nullable, after which they no longer match the table schema. This
 * rule adds a projection above the query that restores the non-nullability.
 *
 * <p>Spark has the same bug when it rewrites a correlated subquery as an outer join, and by then it
 * has removed its own NOT NULL check. The rule therefore adds a check, not just an annotation.
 *
 * <p>Affects Spark 4.1 to 4.3. No Spark ticket is known.
 */
public final class NotNullWritesRule extends Rule<LogicalPlan> {
  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    return plan instanceof V2WriteCommand write
            && !(write instanceof RowLevelWrite)
            && write
                .query()
                .exists(
                    node ->
                        aggregatesTikvTable(node)
                            || (isOuterJoin(node) && TikvTable.isTargetOf(write)))
        ? (LogicalPlan) write.withNewQuery(withNotNullChecks(write.query()))
        : plan;
  }

  private static boolean isOuterJoin(LogicalPlan node) {
    return node instanceof Join join
        && (join.joinType() instanceof LeftOuter$ || join.joinType() instanceof LeftSingle$);
  }

  private static boolean aggregatesTikvTable(LogicalPlan node) {
    return node instanceof Aggregate && MistranslationRule.isAboveTikvTable(node);
  }

  private static LogicalPlan withNotNullChecks(LogicalPlan query) {
    List<NamedExpression> columns = new ArrayList<>();
    for (Attribute column : Trees.list(query.output())) {
      columns.add(column.nullable() ? column : assertedNotNull(column));
    }
    return new Project(Trees.seq(columns), query);
  }

  private static Alias assertedNotNull(Attribute column) {
    return new Alias(
        new AssertNotNull(column, Trees.seq(List.of(column.name()))),
        column.name(),
        NamedExpression.newExprId(),
        column.qualifier(),
        Option.apply(column.metadata()),
        Trees.seq(List.of()));
  }
}
