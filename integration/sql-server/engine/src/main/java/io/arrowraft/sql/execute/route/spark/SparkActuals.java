package io.arrowraft.sql.execute.route.spark;

import io.arrowraft.coprocessor.engine.QueryProfile;
import io.arrowraft.coprocessor.engine.QueryProfile.Actuals;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.columnar.ScanMetric;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.spark.sql.execution.InputAdapter;
import org.apache.spark.sql.execution.SparkPlan;
import org.apache.spark.sql.execution.adaptive.AdaptiveSparkPlanExec;
import org.apache.spark.sql.execution.adaptive.QueryStageExec;
import org.apache.spark.sql.execution.metric.SQLMetric;
import scala.jdk.javaapi.CollectionConverters;

/** Describes an executed Spark plan with its metrics, for {@code EXPLAIN ANALYZE}. */
public final class SparkActuals {
  private static final int FIELDS_MAX = 25;

  /** The name in the plan for each metric that is shown, other than Spark's timers. */
  private static final Map<String, String> NAMES =
      Map.of(
          "numOutputRows",
          QueryProfile.ROWS,
          "shuffleRecordsWritten",
          QueryProfile.ROWS,
          "spillSize",
          "spilled_bytes",
          ScanMetric.REGIONS.key(),
          "requests",
          ScanMetric.RETRIES.key(),
          "requests",
          ScanMetric.ROWS_SCANNED.key(),
          "scanned",
          ScanMetric.ROWS_FROM_CHUNKS.key(),
          "from_chunks",
          ScanMetric.WAIT_MILLIS.key(),
          QueryProfile.TIME,
          ScanMetric.STORE_MILLIS.key(),
          "store_time");

  private SparkActuals() {}

  /** Returns the final plan, without the nodes that only mark stages. */
  public static List<String> lines(SparkPlan node) {
    if (node instanceof AdaptiveSparkPlanExec adaptive) {
      return lines(adaptive.executedPlan());
    } else if (node instanceof QueryStageExec stage) {
      return lines(stage.plan());
    } else if (node instanceof InputAdapter adapter) {
      return lines(adapter.child());
    }
    List<String> lines =
        new ArrayList<>(
            actuals(node).annotate(node.simpleString(FIELDS_MAX).strip()).lines().toList());
    for (var inputs : List.of(node.children(), node.subqueries())) {
      Trees.list(inputs).forEach(input -> lines(input).forEach(line -> lines.add("  " + line)));
    }
    return lines;
  }

  private static Actuals actuals(SparkPlan node) {
    Actuals actuals = new Actuals();
    Map<String, SQLMetric> metrics = new TreeMap<>(CollectionConverters.asJava(node.metrics()));
    metrics.forEach(
        (key, metric) -> {
          boolean nanos = metric.metricType().equals("nsTiming");
          String name =
              nanos || metric.metricType().equals("timing") ? QueryProfile.TIME : NAMES.get(key);
          if (name != null && (metric.value() > 0 || !key.equals("spillSize"))) {
            boolean millis = name.endsWith(QueryProfile.TIME) && !nanos;
            actuals.add(
                name, millis ? TimeUnit.MILLISECONDS.toNanos(metric.value()) : metric.value());
          }
        });
    return actuals;
  }
}
