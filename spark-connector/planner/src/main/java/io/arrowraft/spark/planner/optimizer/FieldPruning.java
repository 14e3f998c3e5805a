package io.arrowraft.spark.planner.optimizer;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.scan.ScanRelations;
import io.arrowraft.spark.planner.scan.ScanRewrite;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.AttributeSet;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.PlanExpression;
import org.apache.spark.sql.catalyst.expressions.ProjectionOverSchema;
import org.apache.spark.sql.catalyst.expressions.SchemaPruning;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.types.DataTypeUtils;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.StructType;
import scala.Option;

/**
 * Repeats Spark's nested schema pruning after {@link PushDownRule} has moved a filter into a scan.
 * Without it, {@code SELECT s.a FROM t WHERE s.b LIKE '%x_'} would still send {@code s.b}.
 */
final class FieldPruning {
  private FieldPruning() {}

  /** Returns the projection over a scan that outputs only the struct fields that it uses. */
  static LogicalPlan apply(Project project) {
    LogicalPlan relation = project.child();
    if (ScanInput.ofRows(relation).filter(input -> relation.children().isEmpty()).isEmpty()
        || !isPrunable(project)) {
      return project;
    }
    StructType required =
        SchemaPruning.pruneSchema(
            relation.schema(),
            SchemaPruning.identifyRootFields(project.projectList(), Trees.seq(List.of())));
    ScanRewrite scan = ScanRelations.scanOf(relation).orElseThrow().rewrite();
    List<Attribute> columns = new ArrayList<>();
    for (Attribute column : Trees.list(relation.output())) {
      DataType type = required.fields()[columns.size()].dataType();
      boolean prunes = !DataTypeUtils.sameType(type, column.dataType());
      if (prunes) {
        scan.keepFields(columns.size(), type);
      }
      columns.add(prunes ? column.withDataType(type) : column);
    }
    if (columns.equals(Trees.list(relation.output()))) {
      return project;
    }
    ProjectionOverSchema projection =
        new ProjectionOverSchema(
            DataTypeUtils.fromAttributes(Trees.seq(columns)),
            AttributeSet.apply(Trees.seq(List.<Expression>copyOf(columns))));
    List<NamedExpression> results =
        Trees.list(project.expressions()).stream()
            .map(
                result ->
                    (NamedExpression)
                        result.transformDown(Trees.everywhere(node -> over(projection, node))))
            .toList();
    return new Project(
        Trees.seq(results),
        Trees.copy(
            relation,
            Map.of(
                "scan", old -> scan.build(),
                "output", old -> Trees.seq(columns),
                "pushedFilters", old -> Trees.seq(List.of()))));
  }

  /** Spark's pruning matches columns by their exact names, and does not look into subqueries. */
  private static boolean isPrunable(Project project) {
    Map<ExprId, String> names = new HashMap<>();
    Trees.list(project.child().output())
        .forEach(column -> names.put(column.exprId(), column.name()));
    List<Expression> results = Trees.list(project.expressions());
    return SQLConf.get().nestedSchemaPruningEnabled()
        && !project.references().isEmpty()
        && Trees.list(project.child().output()).stream()
            .anyMatch(column -> column.dataType().existsRecursively(StructType.class::isInstance))
        && results.stream().allMatch(result -> Trees.nodes(result, PlanExpression.class).isEmpty())
        && results.stream()
            .flatMap(result -> Trees.nodes(result, Attribute.class).stream())
            .allMatch(column -> column.name().equals(names.get(column.exprId())));
  }

  private static Expression over(ProjectionOverSchema projection, Expression node) {
    Option<Expression> rewritten = projection.unapply(node);
    return rewritten.isDefined() ? rewritten.get() : node;
  }
}
