package io.arrowraft.spark.shared;

import io.arrowraft.spark.extensions.FinalRules;
import io.arrowraft.spark.extensions.workarounds.ShowCreateTableRule;
import io.arrowraft.spark.planner.join.PipelinePlanner;
import io.arrowraft.spark.planner.optimizer.PushDownRule;
import io.arrowraft.spark.planner.optimizer.VariantExtractionRule;
import io.arrowraft.spark.planner.workarounds.ConstraintDdlRule;
import io.arrowraft.spark.planner.workarounds.FilterOrderRule;
import io.arrowraft.spark.planner.workarounds.MistranslationRule;
import java.util.List;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.analysis.ResolvedTable;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.rules.Rule;

/** The connector's Catalyst rules that the SQL server also applies, without a Spark session. */
public final class ConnectorRules {
  private ConnectorRules() {}

  /** Returns the rules that push operations into the scans of an optimized plan. */
  public static List<Rule<LogicalPlan>> pushDown() {
    return List.of(new PushDownRule(), new VariantExtractionRule());
  }

  /** Plans the joins, aggregations and sorts above the scans for the vectorized engine. */
  public static LogicalPlan vectorize(LogicalPlan pushed) {
    return PipelinePlanner.vectorize(pushed);
  }

  /** Prepares an optimized plan so that pushing down its filters cannot change its result. */
  public static LogicalPlan beforePushDown(LogicalPlan optimized) {
    return new FilterOrderRule().apply(new MistranslationRule().apply(optimized));
  }

  /** Completes the constraints of an analyzed DDL command. */
  public static LogicalPlan afterDdlAnalysis(LogicalPlan analyzed) {
    return new ConstraintDdlRule().apply(analyzed);
  }

  /** Adds the rules that must follow all other optimizations of a session. */
  public static void addFinalRules(SparkSession session) {
    FinalRules.addTo(session);
  }

  /** Returns the text of Spark's {@code SHOW CREATE TABLE}. */
  public static String createStatement(ResolvedTable table) {
    return ShowCreateTableRule.statement(table);
  }
}
