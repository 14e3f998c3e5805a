package io.arrowraft.spark.planner.join;

import io.arrowraft.coprocessor.plan.JoinType;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.plans.LeftAnti$;
import org.apache.spark.sql.catalyst.plans.LeftOuter$;
import org.apache.spark.sql.catalyst.plans.LeftSemi$;
import org.apache.spark.sql.catalyst.plans.RightOuter$;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;

/**
 * An outer, semi or anti join. Unlike in an inner join, its sides do not depend on their sizes: the
 * input whose rows it preserves or selects is the probe side. In each of these, that is {@code a}:
 *
 * <pre>{@code
 * a LEFT JOIN b ON a.k = b.k                             LEFT
 * b RIGHT JOIN a ON a.k = b.k                            LEFT
 * a WHERE a.k IN (SELECT k FROM b)                       SEMI
 * a WHERE NOT EXISTS (SELECT 1 FROM b WHERE b.k = a.k)   ANTI
 * a WHERE a.k NOT IN (SELECT nullable_k FROM b)          NULL_AWARE_ANTI
 * }</pre>
 *
 * @param condition its left keys belong to the probe side
 */
record DirectedJoin(JoinType type, LogicalPlan probe, LogicalPlan build, JoinCondition condition) {
  /**
   * Chooses the engine's join for one of Catalyst.
   *
   * @throws NotPushableException if there is none, as for {@code FULL JOIN}
   */
  static DirectedJoin of(Join join) {
    JoinCondition condition = JoinCondition.of(join);
    if (join.joinType() instanceof LeftOuter$) {
      return probingLeft(JoinType.LEFT, join, condition);
    }
    if (join.joinType() instanceof RightOuter$) {
      return new DirectedJoin(JoinType.LEFT, join.right(), join.left(), condition.flipped());
    }
    if (join.joinType() instanceof LeftSemi$) {
      return probingLeft(JoinType.SEMI, join, condition);
    }
    if (join.joinType() instanceof LeftAnti$) {
      return JoinCondition.ofNotIn(join)
          .map(equality -> probingLeft(JoinType.NULL_AWARE_ANTI, join, equality))
          .orElseGet(() -> probingLeft(JoinType.ANTI, join, condition));
    }
    throw new NotPushableException("the engine has no join of type " + join.joinType());
  }

  private static DirectedJoin probingLeft(JoinType type, Join join, JoinCondition condition) {
    return new DirectedJoin(type, join.left(), join.right(), condition);
  }

  /** Plans both inputs, with a column for each key, and joins them. */
  PlannedRows plan(List<Attribute> output, Function<LogicalPlan, PlannedRows> inputPlanner) {
    PlannedRows probeRows = inputPlanner.apply(probe);
    PlannedRows buildRows = inputPlanner.apply(build);
    List<EquivalentKeys> keys = new ArrayList<>();
    List<NamedExpression> probeColumns = new ArrayList<>();
    List<NamedExpression> buildColumns = new ArrayList<>();
    for (JoinCondition.Equality equality : condition.equalities()) {
      JoinKey probeKey = JoinKey.of(equality.left(), probe, probeRows);
      JoinKey buildKey = JoinKey.of(equality.right(), build, buildRows);
      keys.add(EquivalentKeys.of(probeKey, buildKey));
      probeColumns.add(probeKey.column());
      buildColumns.add(buildKey.column());
    }
    HashJoin join =
        new HashJoin(
            type,
            probeRows.withComputedColumns(probeColumns),
            buildRows.withComputedColumns(buildColumns),
            keys,
            condition.residuals());
    return join.plan(output);
  }
}
