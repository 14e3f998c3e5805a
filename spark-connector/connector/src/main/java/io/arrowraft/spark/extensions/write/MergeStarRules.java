package io.arrowraft.spark.extensions.write;

import io.arrowraft.spark.catalog.ConnectorCatalog;
import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.version.SparkInternals;
import io.arrowraft.spark.version.CatalogLookup;
import io.arrowraft.table.Column;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.analysis.EliminateSubqueryAliases;
import org.apache.spark.sql.catalyst.analysis.UnresolvedAttribute;
import org.apache.spark.sql.catalyst.analysis.UnresolvedRelation;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.plans.logical.Assignment;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.InsertAction;
import org.apache.spark.sql.catalyst.plans.logical.InsertStarAction;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.MergeIntoTable;
import org.apache.spark.sql.catalyst.plans.logical.UpdateAction;
import org.apache.spark.sql.catalyst.plans.logical.UpdateStarAction;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import scala.Option;

/**
 * Lets the source of {@code UPDATE SET *} and {@code INSERT *} omit generated and identity columns.
 * Spark expands the stars, and fails, in the pass that resolves the source. {@link Defer} therefore
 * keeps the source unresolved until {@link Expand} has seen its columns.
 */
public final class MergeStarRules {
  /** The condition of a filter that never resolves. */
  private static final Expression PENDING = UnresolvedAttribute.quoted("_tikv_pending_merge");

  private MergeStarRules() {}

  /** Places the source of a {@code MERGE} with a star below an unresolved filter. */
  public static final class Defer extends Rule<LogicalPlan> {
    private final SparkSession session;

    public Defer(SparkSession session) {
      this.session = session;
    }

    @Override
    public LogicalPlan apply(LogicalPlan plan) {
      return plan.resolveOperatorsUp(
          Trees.everywhere(
              node ->
                  node instanceof MergeIntoTable merge && needsDeferral(merge)
                      ? withSource(merge, new Filter(PENDING, merge.sourceTable()))
                      : node));
    }

    private boolean needsDeferral(MergeIntoTable merge) {
      // With schema evolution, Spark itself expands a star to the columns of the source.
      return !merge.withSchemaEvolution()
          && deferredSource(merge).isEmpty()
          && (merge.matchedActions().exists(UpdateStarAction.class::isInstance)
              || merge.notMatchedActions().exists(InsertStarAction.class::isInstance))
          && (target(merge) instanceof UnresolvedRelation name
              ? CatalogLookup.of(session, name.multipartIdentifier()) instanceof ConnectorCatalog
              : schema(merge).isPresent());
    }
  }

  /** Removes the filter, and expands the stars if the source omits a generated column. */
  public static final class Expand extends Rule<LogicalPlan> {
    @Override
    public LogicalPlan apply(LogicalPlan plan) {
      return plan.resolveOperatorsUp(
          Trees.everywhere(
              node ->
                  node instanceof MergeIntoTable merge && merge.targetTable().resolved()
                      ? deferredSource(merge)
                          .filter(LogicalPlan::resolved)
                          .map(source -> expanded(withSource(merge, source)))
                          .orElse(node)
                      : node));
    }

    private LogicalPlan expanded(MergeIntoTable merge) {
      TableSchema table = schema(merge).orElse(null);
      if (table == null || !merge.duplicateResolved()) {
        return merge;
      }
      List<Assignment> assignments = new ArrayList<>();
      List<Column> omitted = new ArrayList<>();
      for (Attribute column : Trees.list(merge.targetTable().output())) {
        Option<NamedExpression> value =
            merge.sourceTable().resolve(Trees.seq(List.of(column.name())), conf().resolver());
        if (value.isDefined()) {
          assignments.add(new Assignment(column, (Expression) value.get()));
        } else {
          omitted.add(table.column(column.name()).orElseThrow());
        }
      }
      List<String> required =
          omitted.stream()
              .filter(column -> !column.isComputed() && table.identityOf(column).isEmpty())
              .map(Column::name)
              .toList();
      if (required.size() == omitted.size()) {
        return merge;
      }
      if (!required.isEmpty()) {
        throw TikvException.of(
            TikvException.Code.INVALID_REQUEST,
            "The source of the MERGE into table %s lacks the columns %s. Add them to the source, or list the assigned columns instead of *."
                .formatted(table.tableName(), required));
      }
      UnaryOperator<Expression> expand =
          action -> {
            if (action instanceof UpdateStarAction update) {
              return SparkInternals.create(
                  UpdateAction.class, update.condition(), Trees.seq(assignments));
            }
            return action instanceof InsertStarAction insert
                ? new InsertAction(insert.condition(), Trees.seq(assignments))
                : action;
          };
      return merge.mapExpressions(expand::apply);
    }
  }

  private static Optional<LogicalPlan> deferredSource(MergeIntoTable merge) {
    return merge.sourceTable() instanceof Filter filter && filter.condition().equals(PENDING)
        ? Optional.of(filter.child())
        : Optional.empty();
  }

  private static MergeIntoTable withSource(MergeIntoTable merge, LogicalPlan source) {
    return (MergeIntoTable) Trees.<LogicalPlan>copy(merge, Map.of("sourceTable", old -> source));
  }

  private static LogicalPlan target(MergeIntoTable merge) {
    return EliminateSubqueryAliases.apply(merge.targetTable());
  }

  private static Optional<TableSchema> schema(MergeIntoTable merge) {
    return target(merge) instanceof DataSourceV2Relation relation
            && relation.table() instanceof TikvTable table
        ? Optional.of(table.tableSchema())
        : Optional.empty();
  }
}
