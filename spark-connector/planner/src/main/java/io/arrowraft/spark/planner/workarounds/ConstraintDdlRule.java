package io.arrowraft.spark.planner.workarounds;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.ddl.GeneratedColumns;
import io.arrowraft.spark.planner.table.ClusterTableCatalog;
import io.arrowraft.spark.planner.table.ReadableTable;
import io.arrowraft.spark.planner.version.SparkInternals;
import java.util.Map;
import org.apache.spark.sql.catalyst.analysis.ResolvedFieldName;
import org.apache.spark.sql.catalyst.analysis.ResolvedIdentifier;
import org.apache.spark.sql.catalyst.analysis.ResolvedTable;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.TableConstraint;
import org.apache.spark.sql.catalyst.plans.logical.AddCheckConstraint;
import org.apache.spark.sql.catalyst.plans.logical.AddConstraint;
import org.apache.spark.sql.catalyst.plans.logical.AlterColumnSpec;
import org.apache.spark.sql.catalyst.plans.logical.AlterTableCommand;
import org.apache.spark.sql.catalyst.plans.logical.ColumnDefinition;
import org.apache.spark.sql.catalyst.plans.logical.CreateTable;
import org.apache.spark.sql.catalyst.plans.logical.DefaultValueExpression;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.ReplaceTable;
import org.apache.spark.sql.catalyst.plans.logical.V2CreateTablePlan;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.connector.catalog.TableCatalog;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.types.MetadataBuilder;
import org.apache.spark.sql.types.StructField;
import scala.Option;

/**
 * Passes DDL to the catalog that Spark would reject first. The catalog validates it from its SQL
 * text.
 *
 * <ul>
 *   <li>Spark rejects non-deterministic defaults such as {@code uuid()}.
 *   <li>Spark rejects a generated column that is narrower than its expression, as a product of
 *       decimals usually is, or that refers to another generated column.
 *   <li>Spark rejects {@code SET NOT NULL}, because it cannot validate the existing rows.
 *   <li>Spark validates a new CHECK constraint with a query, which misses concurrent writes and
 *       cannot be planned if the optimizer removes its scan.
 * </ul>
 *
 * <p>Affects Spark 4.1 to 4.3. No Spark ticket is known.
 */
public final class ConstraintDdlRule extends Rule<LogicalPlan> {
  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    return plan.resolveOperators(Trees.everywhere(ConstraintDdlRule::rewrite));
  }

  private static LogicalPlan rewrite(LogicalPlan plan) {
    if (plan instanceof AddCheckConstraint add && add.resolved()) {
      return Trees.nodes(add.child(), DataSourceV2Relation.class).stream()
          .findFirst()
          .filter(
              relation ->
                  relation.table() instanceof ReadableTable && relation.catalog().isDefined())
          .map(relation -> withoutQuery(add, relation))
          .orElse(plan);
    }
    boolean creates =
        (plan instanceof CreateTable || plan instanceof ReplaceTable)
            && ((V2CreateTablePlan) plan).name() instanceof ResolvedIdentifier name
            && name.catalog() instanceof ClusterTableCatalog;
    boolean alters =
        plan instanceof AlterTableCommand alter
            && alter.table() instanceof ResolvedTable table
            && table.table() instanceof ReadableTable;
    return creates || alters
        ? plan.mapExpressions(
            each -> each.transformUp(Trees.everywhere(ConstraintDdlRule::accepted)))
        : plan;
  }

  private static LogicalPlan withoutQuery(AddCheckConstraint add, DataSourceV2Relation relation) {
    return new AddConstraint(
        ResolvedTable.create(
            (TableCatalog) relation.catalog().get(), relation.identifier().get(), relation.table()),
        (TableConstraint) add.checkConstraint().mapChildren(condition -> Literal.TrueLiteral()));
  }

  private static Expression accepted(Expression part) {
    if (part instanceof DefaultValueExpression value
        && value.resolved()
        && !value.deterministic()) {
      return value.mapChildren(child -> new Literal(null, child.dataType()));
    }
    if (part instanceof ColumnDefinition column
        && SparkInternals.generationSql(column).isPresent()
        && column.defaultValue().isEmpty()) {
      return Trees.copy(
          part,
          Map.of(
              "generationExpression", old -> Option.empty(),
              "metadata",
                  old ->
                      new MetadataBuilder()
                          .withMetadata(column.metadata())
                          .putString(
                              GeneratedColumns.EXPRESSION_KEY,
                              SparkInternals.generationSql(column).get())
                          .build()));
    }
    if (part instanceof AlterColumnSpec spec
        && spec.newNullability().contains(false)
        && spec.column() instanceof ResolvedFieldName name
        && name.path().isEmpty()) {
      StructField field = name.field();
      return Trees.copy(
          part,
          Map.of(
              "column",
              old ->
                  new ResolvedFieldName(
                      name.path(),
                      new StructField(field.name(), field.dataType(), false, field.metadata()))));
    }
    return part;
  }
}
