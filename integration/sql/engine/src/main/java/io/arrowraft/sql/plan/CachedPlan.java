package io.arrowraft.sql.plan;

import io.arrowraft.sql.catalog.StoredRelation;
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
 * @param bytes an estimate of the heap that the plan retains
 */
record CachedPlan(
    PlannedStatement plan,
    List<StoredRelation> dependencies,
    List<Requirement> requirements,
    List<SessionValue> sessionValues,
    BitSet pinned,
    boolean cacheable,
    int bytes) {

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
    return new BoundStatement(
        plan, Parameters.values(template.parameters(), sessionValues, context));
  }
}
