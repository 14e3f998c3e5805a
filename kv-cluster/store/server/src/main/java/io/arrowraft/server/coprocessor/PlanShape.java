package io.arrowraft.server.coprocessor;

import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanStep;

/**
 * The kinds of work that a plan performs, for metrics.
 *
 * @param aggregates whether the plan aggregates rows
 * @param selects whether the plan filters rows
 */
record PlanShape(boolean aggregates, boolean selects) {
  static PlanShape of(Plan plan) {
    return new PlanShape(
        plan.steps().stream().anyMatch(PlanStep.PartialAggregation.class::isInstance),
        plan.steps().stream().anyMatch(PlanStep.Selection.class::isInstance));
  }
}
