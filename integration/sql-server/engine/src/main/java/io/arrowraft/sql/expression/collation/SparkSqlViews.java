package io.arrowraft.sql.expression.collation;

import io.arrowraft.spark.planner.catalyst.Trees;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.trees.TreeNodeTag;

/**
 * Marks the operators of the views that are written in Spark SQL. They ignore MySQL's collations
 * and the connection's, so that {@code WHERE status = 'paid'} selects the same rows as in Spark.
 */
public final class SparkSqlViews {
  private static final TreeNodeTag<Boolean> IN_SPARK_SQL =
      new TreeNodeTag<>("arrowraft.inSparkSqlView");

  private SparkSqlViews() {}

  /** Marks the query of a view, except for the parts that are {@linkplain #exempt exempt}. */
  public static void mark(LogicalPlan query) {
    tag(query, true);
  }

  /** Keeps the collations of a view even if a view in Spark SQL reads it. */
  public static void exempt(LogicalPlan query) {
    tag(query, false);
  }

  private static void tag(LogicalPlan query, boolean inSparkSql) {
    Trees.nodesWithSubqueries(query, LogicalPlan.class).stream()
        .filter(node -> !node.containsTag(IN_SPARK_SQL))
        .forEach(node -> node.setTagValue(IN_SPARK_SQL, inSparkSql));
  }

  /** Extends the marks to the operators that rewrites have added below marked ones. */
  static void propagate(LogicalPlan node) {
    for (LogicalPlan child : Trees.list(node.children())) {
      if (node.containsTag(IN_SPARK_SQL) && !child.containsTag(IN_SPARK_SQL)) {
        child.setTagValue(IN_SPARK_SQL, contain(node));
      }
      propagate(child);
    }
  }

  static boolean contain(LogicalPlan node) {
    return node.getTagValue(IN_SPARK_SQL).contains(true);
  }
}
