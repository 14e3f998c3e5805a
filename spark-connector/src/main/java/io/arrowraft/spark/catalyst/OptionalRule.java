package io.arrowraft.spark.catalyst;

import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A rule on which no answer depends, and which so stands back where Spark's classes have changed.
 */
public abstract class OptionalRule extends Rule<LogicalPlan> {
  private static final Logger LOG = LoggerFactory.getLogger(OptionalRule.class);

  private final AtomicBoolean warned = new AtomicBoolean();

  protected abstract LogicalPlan rewrite(LogicalPlan plan);

  @Override
  public final LogicalPlan apply(LogicalPlan plan) {
    try {
      return rewrite(plan);
    } catch (LinkageError unknownSpark) {
      if (warned.compareAndSet(false, true)) {
        LOG.warn("a rule does not fit this Spark: rule={}", ruleName(), unknownSpark);
      }
      return plan;
    }
  }
}
