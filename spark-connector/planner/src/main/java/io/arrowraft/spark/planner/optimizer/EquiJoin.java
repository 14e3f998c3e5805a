package io.arrowraft.spark.planner.optimizer;

import io.arrowraft.spark.planner.catalyst.Trees;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.planning.ExtractEquiJoinKeys;
import org.apache.spark.sql.catalyst.plans.ExistenceJoin;
import org.apache.spark.sql.catalyst.plans.InnerLike;
import org.apache.spark.sql.catalyst.plans.JoinType;
import org.apache.spark.sql.catalyst.plans.LeftAnti$;
import org.apache.spark.sql.catalyst.plans.LeftOuter$;
import org.apache.spark.sql.catalyst.plans.LeftSemi$;
import org.apache.spark.sql.catalyst.plans.RightOuter$;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;

/**
 * An equi-join, viewed from a side whose rows can be dropped if they have no match: either side of
 * an inner or semi join, the right side of a left outer or anti join, or the left side of a right
 * outer join.
 *
 * @param probe the side whose unmatched rows can be dropped
 * @param build the other side
 */
public record EquiJoin(
    LogicalPlan probe, List<Expression> probeKeys, LogicalPlan build, List<Expression> buildKeys) {
  /** Returns one view for each side of the join that qualifies as the probe side. */
  public static List<EquiJoin> of(Join join) {
    var keys = ExtractEquiJoinKeys.unapply(join);
    if (keys.isEmpty() || !join.condition().get().deterministic()) {
      return List.of();
    }
    List<Expression> left = Trees.list(keys.get()._2());
    List<Expression> right = Trees.list(keys.get()._3());
    EquiJoin fromLeft = new EquiJoin(join.left(), left, join.right(), right);
    EquiJoin fromRight = new EquiJoin(join.right(), right, join.left(), left);
    JoinType type = join.joinType();
    if (type instanceof InnerLike || type instanceof LeftSemi$) {
      return List.of(fromLeft, fromRight);
    }
    if (type instanceof LeftOuter$ || type instanceof LeftAnti$ || type instanceof ExistenceJoin) {
      return List.of(fromRight);
    }
    return type instanceof RightOuter$ ? List.of(fromLeft) : List.of();
  }
}
