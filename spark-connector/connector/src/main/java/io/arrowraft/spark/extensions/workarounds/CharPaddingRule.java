package io.arrowraft.spark.extensions.workarounds;

import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.planner.catalyst.Trees;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.objects.StaticInvoke;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.RowLevelWrite;
import org.apache.spark.sql.catalyst.plans.logical.V2WriteCommand;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.catalyst.util.CharVarcharUtils;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.types.Metadata;
import org.apache.spark.sql.types.MetadataBuilder;
import scala.Option;

/**
 * Removes the padding that Spark applies to every CHAR value that it reads, in case a source stores
 * shorter values. The connector's tables never do, and the padding would prevent all pushdown on
 * the column, including key lookups.
 *
 * <p>Affects Spark 4.1 and 4.2, which can disable the padding only for a whole session.
 */
public final class CharPaddingRule extends Rule<LogicalPlan> {
  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    LogicalPlan unpadded =
        plan.transformUpWithSubqueries(Trees.everywhere(CharPaddingRule::unpadded));
    return unpadded instanceof V2WriteCommand write
            && !(write instanceof RowLevelWrite)
            && !unpadded.fastEquals(plan)
        ? (LogicalPlan) write.withNewQuery(withDeclaredTypes(write.query()))
        : unpadded;
  }

  /**
   * Keeps the column metadata in which Spark records CHAR and VARCHAR, and without which a write no
   * longer matches its table. Only the padding projection has it, and the optimizer may now remove
   * that.
   */
  private static LogicalPlan withDeclaredTypes(LogicalPlan query) {
    List<NamedExpression> columns = new ArrayList<>();
    for (Attribute column : Trees.list(query.output())) {
      // The optimizer retains an alias whose metadata differs from that of its input.
      Metadata marked =
          new MetadataBuilder()
              .withMetadata(column.metadata())
              .putBoolean("tikv.declared", true)
              .build();
      columns.add(
          CharVarcharUtils.getRawType(column.metadata()).isEmpty()
              ? column
              : new Alias(
                  column,
                  column.name(),
                  NamedExpression.newExprId(),
                  column.qualifier(),
                  Option.apply(marked),
                  Trees.seq(List.of())));
    }
    return new Project(Trees.seq(columns), query);
  }

  private static LogicalPlan unpadded(LogicalPlan node) {
    if (node instanceof Project project
        && project.child() instanceof DataSourceV2Relation relation
        && relation.table() instanceof TikvTable) {
      List<NamedExpression> columns = Trees.list(project.projectList());
      if (columns.stream().anyMatch(CharPaddingRule::isPadded)) {
        return new Project(
            Trees.seq(columns.stream().map(CharPaddingRule::unpadded).toList()), relation);
      }
    }
    return node;
  }

  private static NamedExpression unpadded(NamedExpression column) {
    return column instanceof Alias alias && isPadded(alias)
        ? alias.withNewChild(Trees.nodes(alias.child(), Attribute.class).get(0))
        : column;
  }

  /** Before optimization, the padding is a projection of its own that refers to one column. */
  private static boolean isPadded(NamedExpression column) {
    return Trees.nodes((Expression) column, StaticInvoke.class).stream()
        .anyMatch(call -> call.functionName().equals("readSidePadding"));
  }
}
