package io.arrowraft.sql.prepare;

import io.arrowraft.sql.bind.analysis.Relations.Requirement;
import io.arrowraft.sql.bind.parameter.Parameters;
import io.arrowraft.sql.bind.parameter.SessionValue;
import io.arrowraft.sql.bind.parameter.StatementTemplate;
import io.arrowraft.sql.catalog.SqlTable;
import io.arrowraft.sql.catalog.StoredRelation;
import io.arrowraft.sql.expression.limit.ValueSizes;
import io.arrowraft.sql.plan.BoundStatement;
import io.arrowraft.sql.plan.PlannedStatement;
import io.arrowraft.sql.plan.QueryPlan;
import io.arrowraft.sql.session.ClientSession;
import io.arrowraft.sql.session.SqlUser;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.TableSchema;
import java.util.BitSet;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Or;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.GlobalLimit;
import org.apache.spark.sql.catalyst.plans.logical.LocalLimit;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;

/**
 * A plan with the conditions under which a session may execute it. Immutable.
 *
 * @param onlyTable the table of a query that only filters and projects one scan; otherwise null
 * @param warnings the warnings from computing constants during planning
 * @param pinned the slots whose values are constants of this plan
 * @param parameterCopies how many copies of a parameter the plan may build without reserving memory
 * @param bytes an estimate of the heap that the plan retains
 */
record CachedPlan(
    PlannedStatement plan,
    List<StoredRelation> dependencies,
    TableSchema onlyTable,
    List<Requirement> requirements,
    List<SessionValue> sessionValues,
    List<ClientSession.Condition> warnings,
    BitSet pinned,
    boolean cacheable,
    int parameterCopies,
    int bytes) {
  /** Smaller parameters are not worth a reservation. */
  private static final long FREE_PARAMETER_BYTES = 256 << 10;

  /** Returns the value of {@code onlyTable} for a plan. */
  static TableSchema onlyTableOf(PlannedStatement plan, List<StoredRelation> dependencies) {
    return plan instanceof QueryPlan query
            && dependencies.size() == 1
            && dependencies.get(0) instanceof StoredRelation.OfTable table
            && isPlainScan(query.optimized())
        ? table.schema()
        : null;
  }

  private static boolean isPlainScan(LogicalPlan node) {
    if (node instanceof DataSourceV2Relation relation) {
      return relation.table() instanceof SqlTable table
          && table.timestamp().isEmpty()
          && table.lock().isEmpty();
    }
    // A disjunction can become a union of several scans.
    return (node instanceof Project
            || (node instanceof Filter filter
                && !filter.condition().exists(part -> part instanceof Or))
            || node instanceof GlobalLimit
            || node instanceof LocalLimit)
        && node.subqueries().isEmpty()
        && isPlainScan(node.children().head());
  }

  boolean isCurrent(StatementContext context) {
    return (onlyTable != null && context.reads().assume(onlyTable, () -> matchesSnapshot(context)))
        || matchesSnapshot(context);
  }

  private boolean matchesSnapshot(StatementContext context) {
    for (StoredRelation dependency : dependencies) {
      if (!dependency.isCurrent(context)) {
        return false;
      }
    }
    return true;
  }

  void checkPrivileges(SqlUser user) {
    for (Requirement requirement : requirements) {
      requirement.check(user);
    }
  }

  BoundStatement bind(StatementTemplate template, StatementContext context) {
    for (int i = 0; i < warnings.size(); i++) {
      context.session().warn(warnings.get(i).error(), warnings.get(i).message());
    }
    Object[] values = Parameters.values(template.parameters(), sessionValues, context);
    // A user variable can stand for many parameters.
    long total = 0;
    long largest = 0;
    for (Object value : values) {
      long size = ValueSizes.of(value);
      total += size;
      largest = Math.max(largest, size);
    }
    if (total > FREE_PARAMETER_BYTES) {
      context.reserve(total + parameterCopies * largest);
    }
    return new BoundStatement(plan, values);
  }
}
