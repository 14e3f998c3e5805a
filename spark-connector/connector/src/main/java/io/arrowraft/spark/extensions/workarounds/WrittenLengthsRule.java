package io.arrowraft.spark.extensions.workarounds;

import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.workarounds.MistranslationRule;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.RowLevelWrite;
import org.apache.spark.sql.catalyst.plans.logical.V2WriteCommand;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.catalyst.util.CharVarcharUtils;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import scala.Option;

/**
 * Keeps the lengths of the CHAR and VARCHAR columns that a statement copies from one of the
 * connector's tables. A write is valid only while the metadata of its query has the lengths of the
 * target, but Spark's column pruning and aggregate pushdown drop that metadata, which fails the
 * statement with an internal error. The rule adds a projection that the optimizer cannot remove.
 *
 * <p>Affects Spark 4.1 and 4.2. No Spark ticket is known.
 */
public final class WrittenLengthsRule extends Rule<LogicalPlan> {
  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    return plan.transformUp(Trees.everywhere(WrittenLengthsRule::guarded));
  }

  private static LogicalPlan guarded(LogicalPlan node) {
    if (!(node instanceof V2WriteCommand write) || node instanceof RowLevelWrite) {
      return node;
    }
    List<Attribute> columns = Trees.list(write.query().output());
    if (columns.stream().noneMatch(WrittenLengthsRule::hasLength)
        || Trees.nodes(write.query(), DataSourceV2Relation.class).stream()
            .noneMatch(relation -> relation.table() instanceof TikvTable)) {
      return node;
    }
    LogicalPlan query =
        new Project(
            Trees.seq(columns.stream().map(WrittenLengthsRule::kept).toList()), write.query());
    return node.withNewChildren(Trees.seq(List.of(query)));
  }

  private static boolean hasLength(Attribute column) {
    return CharVarcharUtils.getRawTypeString(column.metadata()).isDefined();
  }

  private static NamedExpression kept(Attribute column) {
    return hasLength(column)
        ? new Alias(
            MistranslationRule.tag(column),
            column.name(),
            NamedExpression.newExprId(),
            column.qualifier(),
            Option.apply(column.metadata()),
            Trees.seq(List.of()))
        : column;
  }
}
