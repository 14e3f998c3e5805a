package io.arrowraft.spark.planner.catalyst;

import org.apache.spark.sql.catalyst.expressions.Expression;

/**
 * An expression that only limits the resources of another. Pushdown ignores it, because the
 * vectorized engine enforces its own limits.
 */
public interface TransparentWrapper {
  Expression inner();
}
