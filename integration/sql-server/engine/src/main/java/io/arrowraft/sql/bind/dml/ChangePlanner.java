package io.arrowraft.sql.bind.dml;

import io.arrowraft.client.options.LockWaitPolicy;
import io.arrowraft.sql.bind.Planning;
import io.arrowraft.sql.catalog.SqlTable;
import io.arrowraft.sql.plan.QueryPlan;
import io.arrowraft.sql.plan.WritePlan;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;

/**
 * Plans an {@code UPDATE} or {@code DELETE} of either dialect as a locking read. For example,
 * {@code UPDATE t SET a = a + 1 WHERE b = 2} becomes {@code SELECT id, a + 1 FROM t WHERE b = 2 FOR
 * UPDATE}.
 *
 * <p>A binder adds the targets, binds its query over their {@linkplain ChangedTable#lockedRows
 * rows}, and then selects their keys and their new values.
 */
public final class ChangePlanner {
  private final Planning planning;
  private final Privilege privilege;
  private final List<ChangedTable> targets = new ArrayList<>();

  private ChangePlanner(Planning planning, Privilege privilege) {
    this.planning = planning;
    this.privilege = privilege;
  }

  public static ChangePlanner forUpdate(Planning planning) {
    return new ChangePlanner(planning, Privilege.UPDATE);
  }

  public static ChangePlanner forDelete(Planning planning) {
    return new ChangePlanner(planning, Privilege.DELETE);
  }

  /** Looks up a table that the statement changes, and requires the statement's privilege on it. */
  public ChangedTable addTarget(List<String> name) {
    TableSchema schema = planning.table(name, privilege);
    SqlTable locked = SqlTable.of(schema).locked(LockWaitPolicy.WAIT, /* withChildren= */ false);
    ChangedTable target = new ChangedTable(schema, planning.relation(locked));
    targets.add(target);
    return target;
  }

  /**
   * Requires the {@code SELECT} privilege on all targets. {@code UPDATE t SET a = 1} does not need
   * it, but the row count or an error of {@code UPDATE t SET a = b WHERE c = 1} reveals stored
   * values.
   */
  public void requireSelectPrivilege() {
    targets.forEach(target -> planning.require(Privilege.SELECT, target.schema().tableName()));
  }

  /**
   * Returns the plan of the statement.
   *
   * @param source the query that selects the keys and the new values
   * @param ignore whether the statement has {@code IGNORE}
   */
  public WritePlan plan(QueryPlan source, boolean ignore) {
    return new WritePlan.Change(
        source, targets.stream().map(ChangedTable::toTarget).toList(), ignore);
  }
}
