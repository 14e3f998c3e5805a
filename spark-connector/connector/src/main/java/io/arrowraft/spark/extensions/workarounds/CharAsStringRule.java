package io.arrowraft.spark.extensions.workarounds;

import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.planner.catalyst.Trees;
import java.util.HashMap;
import java.util.Map;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.AttributeReference;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.MergeIntoTable;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.catalyst.streaming.StreamingRelationV2;
import org.apache.spark.sql.catalyst.util.CharVarcharUtils;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.types.StructField;

/**
 * Turns the CHAR and VARCHAR columns of a streamed table into strings whose metadata has the
 * length. Spark does this only for batch reads, and fails with an internal error for streams. The
 * same happens to the target of a {@code MERGE} once Spark has evolved its schema.
 *
 * <p>Affects Spark 4.1 and 4.2. No Spark ticket is known.
 */
public final class CharAsStringRule extends Rule<LogicalPlan> {
  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    Map<ExprId, StructField> strings = new HashMap<>();
    for (LogicalPlan node : Trees.nodes(plan, LogicalPlan.class)) {
      LogicalPlan source =
          node instanceof MergeIntoTable merge && merge.withSchemaEvolution()
              ? merge.targetTable().collectLeaves().head()
              : node;
      if (source instanceof StreamingRelationV2 stream
          ? stream.table() instanceof TikvTable
          : node instanceof MergeIntoTable
              && source instanceof DataSourceV2Relation target
              && target.table() instanceof TikvTable) {
        StructField[] fields =
            CharVarcharUtils.replaceCharVarcharWithStringInSchema(source.schema()).fields();
        for (int i = 0; i < fields.length; i++) {
          Attribute column = source.output().apply(i);
          if (!column.dataType().equals(fields[i].dataType())) {
            strings.put(column.exprId(), fields[i]);
          }
        }
      }
    }
    // The operators above the relation may already refer to its columns.
    return strings.isEmpty()
        ? plan
        : plan.resolveOperatorsUp(
            Trees.everywhere(
                node ->
                    node.transformExpressionsUp(Trees.everywhere(part -> retyped(part, strings)))));
  }

  private static Expression retyped(Expression part, Map<ExprId, StructField> strings) {
    if (part instanceof AttributeReference column && strings.containsKey(column.exprId())) {
      StructField field = strings.get(column.exprId());
      return column.withDataType(field.dataType()).withMetadata(field.metadata());
    }
    // A cast that Spark added to compare a CHAR with a string would prevent the padding.
    return part instanceof Cast cast
            && cast.getTagValue(Cast.USER_SPECIFIED_CAST()).isEmpty()
            && cast.child() instanceof Attribute column
            && strings.containsKey(column.exprId())
            && column.dataType().equals(cast.dataType())
        ? column
        : part;
  }
}
