package io.arrowraft.bench.olap.scale;

import io.arrowraft.keys.KeyRange;
import io.arrowraft.spark.planner.scan.TikvInputPartition;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.commons.lang3.SerializationUtils;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.execution.SparkPlan;
import org.apache.spark.sql.execution.adaptive.AdaptiveSparkPlanExec;
import org.apache.spark.sql.execution.datasources.v2.BatchScanExec;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Measures how long Spark takes from a query's text to its tasks. The CPU time is that of all
 * threads, including the placement driver's. Options: {@code --regions=1000,10000,100000
 * --plot=FILE}.
 */
public final class PlanningBench {
  private static final int RUNS = 3;
  private static final String SCAN = "SELECT * FROM tikv.%s WHERE amount > 5";
  private static final String AGGREGATE = "SELECT kind, sum(amount) FROM tikv.%s GROUP BY kind";

  private PlanningBench() {}

  /** Runs the benchmark, prints a table and writes a plot. */
  public static void main(String[] args) throws IOException {
    CostTable costs = new CostTable("scale-planning", "regions", "1000,10000,100000", args);
    try (SimulatedStores stores = new SimulatedStores();
        SparkSession spark = session(stores)) {
      spark.sql("CREATE NAMESPACE tikv.scale");
      for (int regions : costs.sizes()) {
        String name = "scale.t" + regions;
        spark.sql(
            "CREATE TABLE tikv."
                + name
                + " (id BIGINT NOT NULL, kind INT, amount BIGINT, note STRING) TBLPROPERTIES ('primary-key' = 'id')");
        SimulatedTable table = stores.simulate(stores.tableId(name), regions);
        costs.add("Plan a scan (CPU ms)", planningMillis(spark, SCAN.formatted(name)));
        costs.add("Plan an aggregation (CPU ms)", planningMillis(spark, AGGREGATE.formatted(name)));
        costs.add("Tasks of the scan", checked(table, tasks(spark, SCAN.formatted(name))).size());
        List<TikvInputPartition> tasks = checked(table, tasks(spark, AGGREGATE.formatted(name)));
        costs.add("Tasks of the aggregation", tasks.size());
        costs.add(
            "Its largest task (regions)",
            tasks.stream().mapToInt(task -> task.task().keyRanges().size()).max().orElseThrow());
        costs.add(
            "Its largest task (serialized bytes)",
            tasks.stream()
                .mapToInt(task -> SerializationUtils.serialize(task).length)
                .max()
                .orElseThrow());
      }
      costs.publish();
    }
  }

  private static SparkSession session(SimulatedStores stores) {
    return SparkSession.builder()
        .master("local[2]")
        .config("spark.ui.enabled", false)
        .config("spark.driver.host", "127.0.0.1")
        .config("spark.driver.bindAddress", "127.0.0.1")
        .config("spark.sql.catalog.tikv", "io.arrowraft.spark.TikvCatalog")
        .config("spark.sql.catalog.tikv.pd.addresses", stores.pdAddress())
        .getOrCreate();
  }

  /** Returns the median of several runs. */
  private static double planningMillis(SparkSession spark, String query) {
    return IntStream.range(0, RUNS)
        .mapToDouble(run -> CpuTimes.ofThreads(name -> true, () -> tasks(spark, query)))
        .sorted()
        .toArray()[RUNS / 2];
  }

  private static List<TikvInputPartition> tasks(SparkSession spark, String query) {
    SparkPlan plan = spark.sql(query).queryExecution().executedPlan();
    if (plan instanceof AdaptiveSparkPlanExec adaptive) {
      plan = adaptive.executedPlan();
    }
    BatchScanExec scan = (BatchScanExec) plan.collectLeaves().head();
    return CollectionConverters.asJava(scan.inputPartitions()).stream()
        .map(TikvInputPartition.class::cast)
        .toList();
  }

  /** Checks that the tasks read each region exactly once. */
  private static List<TikvInputPartition> checked(
      SimulatedTable table, List<TikvInputPartition> tasks) {
    List<KeyRange> expected =
        IntStream.range(0, table.regions())
            .mapToObj(i -> new KeyRange(table.start(i), table.start(i + 1)))
            .toList();
    if (!tasks.stream()
        .flatMap(task -> task.task().keyRanges().stream())
        .toList()
        .equals(expected)) {
      throw new IllegalStateException("The tasks do not match the regions of " + table);
    }
    return tasks;
  }
}
