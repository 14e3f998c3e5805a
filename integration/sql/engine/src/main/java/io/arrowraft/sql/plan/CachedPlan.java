package io.arrowraft.sql.plan;

import io.arrowraft.sql.catalog.StoredRelation;
import io.arrowraft.sql.limit.ValueSizes;
import io.arrowraft.sql.plan.Relations.Requirement;
import io.arrowraft.sql.session.SqlUser;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.sql.text.StatementTemplate;
import java.util.BitSet;
import java.util.List;

/**
 * A plan with the conditions under which a session may execute it. Immutable.
 *
 * @param pinned the slots whose values are constants of this plan
 * @param parameterCopies how many copies of a parameter the plan may build without reserving memory
 * @param bytes an estimate of the heap that the plan retains
 */
record CachedPlan(
    PlannedStatement plan,
    List<StoredRelation> dependencies,
    List<Requirement> requirements,
    List<SessionValue> sessionValues,
    BitSet pinned,
    boolean cacheable,
    int parameterCopies,
    int bytes) {
  /** Smaller parameters are not worth a reservation. */
  private static final long FREE_PARAMETER_BYTES = 256 << 10;

  boolean isCurrent(StatementContext context) {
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
