package io.arrowraft.spark.planner.join;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.pushdown.FunctionCallTranslator;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import io.arrowraft.spark.planner.pushdown.PlanningSession;
import io.arrowraft.spark.planner.scan.ScanRelations;
import io.arrowraft.spark.planner.scan.TikvScan;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.ScalarSubquery;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;

/** The state that all parts of one plan share. Scans are compared by identity. */
final class PlanScope {
  private final FunctionCallTranslator calls =
      new FunctionCallTranslator(PlanningSession.current());
  private final Set<TikvScan> scans = identitySet();
  private final Set<TikvScan> joinedScans = identitySet();
  private final Set<TikvScan> repeatedScans = identitySet();

  PlanScope(LogicalPlan plan) {
    addScans(plan, /* belowJoin= */ false);
  }

  FunctionCallTranslator calls() {
    return calls;
  }

  /** Registers a scan that a rewrite of a join has created. */
  void markBelowJoin(TikvScan scan) {
    joinedScans.add(scan);
  }

  boolean isBelowJoin(TikvScan scan) {
    return joinedScans.contains(scan);
  }

  /**
   * Returns whether a scan occurs in several places, so that the join keys of one place must not
   * filter it. For {@code a LEFT JOIN b ON a.id = b.id WHERE a.id IN (SELECT ...)}, Spark copies
   * the subquery to {@code b}, with the same scan object.
   */
  boolean isRepeated(TikvScan scan) {
    return repeatedScans.contains(scan);
  }

  /**
   * Returns whether the engine can evaluate an expression, and no row makes it fail. That holds for
   * {@code a.x < b.y}, but not for {@code a.x / b.y > 1}.
   */
  boolean isInfallible(Expression value) {
    List<Attribute> columns = Trees.list(value.references().toSeq());
    return NotPushableException.attempt(
            () -> calls.requireInfallible(Columns.translator(columns, calls).translate(value)))
        .isPresent();
  }

  /** Skips dynamic pruning subqueries, whose copies of a scan no pipeline reads. */
  private void addScans(LogicalPlan node, boolean belowJoin) {
    ScanRelations.scanOf(node).ifPresent(scan -> addScan(scan, belowJoin));
    for (LogicalPlan child : Trees.list(node.children())) {
      addScans(child, belowJoin || node instanceof Join);
    }
    for (ScalarSubquery subquery : Trees.expressions(node, ScalarSubquery.class)) {
      addScans(subquery.plan(), /* belowJoin= */ false);
    }
  }

  private void addScan(TikvScan scan, boolean belowJoin) {
    if (belowJoin) {
      joinedScans.add(scan);
    }
    if (!scans.add(scan)) {
      repeatedScans.add(scan);
    }
  }

  private static Set<TikvScan> identitySet() {
    return Collections.newSetFromMap(new IdentityHashMap<>());
  }
}
