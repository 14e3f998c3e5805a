package io.arrowraft.spark.planner.join;

import java.util.Optional;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.plans.logical.GlobalLimit;
import org.apache.spark.sql.catalyst.plans.logical.LocalLimit;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Offset;
import org.apache.spark.sql.catalyst.plans.logical.Project;

/** The number of leading rows that the consumers of a plan node read at most. */
record RowLimit(long rows) {
  static final RowLimit NONE = new RowLimit(Long.MAX_VALUE);

  /**
   * Returns the limit for the input of a node that has this limit. {@code ORDER BY total LIMIT 10
   * OFFSET 20} reads 30 rows of its sort, while a filter may read any number.
   */
  RowLimit forInputOf(LogicalPlan node) {
    if (node instanceof Project) {
      return this;
    }
    if (node instanceof LocalLimit || node instanceof GlobalLimit) {
      return countOf(node).map(count -> new RowLimit(Math.min(rows, count))).orElse(NONE);
    }
    if (node instanceof Offset && !equals(NONE)) {
      return countOf(node).map(skipped -> new RowLimit(rows + skipped)).orElse(NONE);
    }
    return NONE;
  }

  private static Optional<Long> countOf(LogicalPlan limitOrOffset) {
    if (limitOrOffset.expressions().head() instanceof Literal literal
        && literal.value() instanceof Number count
        && count.longValue() >= 0) {
      return Optional.of(count.longValue());
    }
    return Optional.empty();
  }
}
