package io.arrowraft.spark.extensions.optimizer;

import org.apache.spark.sql.catalyst.plans.FullOuter$;
import org.apache.spark.sql.catalyst.plans.InnerLike;
import org.apache.spark.sql.catalyst.plans.RightOuter$;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.internal.SQLConf;

/** Predicts which sides of a join without hints Spark can broadcast. */
final class Broadcasts {
  private Broadcasts() {}

  static boolean left(Join join) {
    return (join.joinType() instanceof InnerLike || join.joinType() instanceof RightOuter$)
        && isSmall(join.left());
  }

  static boolean right(Join join) {
    return !(join.joinType() instanceof FullOuter$ || join.joinType() instanceof RightOuter$)
        && isSmall(join.right());
  }

  static boolean isSmall(LogicalPlan side) {
    return side.stats().sizeInBytes().doubleValue() <= SQLConf.get().autoBroadcastJoinThreshold();
  }
}
