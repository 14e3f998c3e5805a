package io.arrowraft.sql.optimize;

import static io.arrowraft.spark.planner.catalyst.Trees.list;

import java.util.List;
import org.apache.spark.sql.catalyst.optimizer.Optimizer;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.connector.catalog.CatalogManager;
import scala.Option;

/**
 * Catalyst's optimizer with a cheaper loop over its rules. Catalyst's loop times, logs and
 * validates each of several hundred calls, and does so again for each subquery. Thread-safe.
 */
public final class FixedPointOptimizer extends Optimizer {
  private record Stage(List<Rule<LogicalPlan>> rules, int passesMax) {}

  private final List<Stage> stages;

  FixedPointOptimizer(CatalogManager catalogs) {
    super(catalogs);
    stages =
        list(batches()).stream()
            .map(
                each -> new Stage(List.copyOf(list(each.rules())), each.strategy().maxIterations()))
            .toList();
  }

  @Override
  public LogicalPlan execute(LogicalPlan analyzed) {
    LogicalPlan plan = analyzed;
    for (Stage stage : stages) {
      plan = repeat(stage.rules(), stage.passesMax(), plan);
    }
    Option<String> fault = validatePlanChangesLightweight(analyzed, plan);
    if (fault.isDefined()) {
      throw new IllegalStateException("The optimized plan is invalid: " + fault.get());
    }
    return plan;
  }

  /** Applies rules in turn, until none has an effect or a pass ends with the plan it began with. */
  @SuppressWarnings("ReferenceEquality")
  public static LogicalPlan repeat(
      List<Rule<LogicalPlan>> rules, int passesMax, LogicalPlan initial) {
    LogicalPlan plan = initial;
    LogicalPlan before = null;
    int ineffective = 0;
    for (int pass = 0; pass < passesMax && (before == null || !plan.fastEquals(before)); pass++) {
      before = plan;
      for (Rule<LogicalPlan> rule : rules) {
        LogicalPlan result = rule.apply(plan);
        ineffective = result == plan ? ineffective + 1 : 0;
        plan = result;
        if (ineffective == rules.size()) {
          return plan;
        }
      }
    }
    return plan;
  }
}
