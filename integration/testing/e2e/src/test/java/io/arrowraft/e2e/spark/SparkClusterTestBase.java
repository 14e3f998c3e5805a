package io.arrowraft.e2e.spark;

import com.holdenkarau.spark.testing.JavaDataFrameSuiteBase;
import io.arrowraft.e2e.SharedTestCluster;
import io.arrowraft.testkit.SparkTestDefaults;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.execution.SparkPlan;
import org.apache.spark.sql.execution.adaptive.AdaptiveSparkPlanExec;
import org.apache.spark.sql.execution.adaptive.QueryStageExec;
import org.apache.spark.sql.execution.datasources.v2.BatchScanExec;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.ExtendWith;
import scala.jdk.javaapi.CollectionConverters;

/** Base class that provides a Spark session and a cluster loaded with the test tables. */
@ExtendWith(SharedTestCluster.Resolver.class)
@ExtendWith(SparkTestDefaults.class)
abstract class SparkClusterTestBase extends JavaDataFrameSuiteBase {
  static final Map<String, String> PUSH_NOTHING =
      Map.of(
          "pushdown.filters", "false", "pushdown.aggregates", "false", "pushdown.limit", "false");

  /** Generating TPC-H takes seconds, which tests that only call the static methods do not need. */
  static final class Tables {
    static final List<TestTable> ALL =
        Stream.concat(Tpch.tables().stream(), EdgeCases.tables().stream()).toList();

    private Tables() {}
  }

  private SharedTestCluster cluster;

  @Override
  public boolean enableHiveSupport() {
    return false;
  }

  @BeforeEach
  void openSession(SharedTestCluster running) {
    cluster = running;
    loadTables(cluster);
    runBefore();
    set("spark.sql.shuffle.partitions", "2");
    set("spark.sql.ansi.enabled", "true");
    set("spark.sql.session.timeZone", "UTC");
    set("spark.sql.adaptive.enabled", "true");
    set("spark.sql.codegen.wholeStage", "true");
    set("spark.sql.codegen.factoryMode", "FALLBACK");
    set("spark.sql.decimalOperations.allowPrecisionLoss", "true");
    set("spark.sql.datetime.java8API.enabled", "true");
  }

  static void loadTables(SharedTestCluster cluster) {
    cluster.prepareOnce(
        "test tables", () -> Tables.ALL.forEach(table -> table.load(cluster.client())));
  }

  SharedTestCluster cluster() {
    return cluster;
  }

  void set(String option, String value) {
    spark().conf().set(option, value);
  }

  /** Disables code generation, which dominates the run time of tests with many distinct queries. */
  void disableCodegen() {
    set("spark.sql.codegen.wholeStage", "false");
    set("spark.sql.codegen.factoryMode", "NO_CODEGEN");
  }

  /** Reads a table with only the placement driver address and the given options. */
  Dataset<Row> read(String table, Map<String, String> options) {
    return spark()
        .read()
        .format("tikv")
        .option("pd.addresses", cluster.pdAddress())
        .option("table", table)
        .options(options)
        .load();
  }

  /** Registers each table from {@code source} as a temporary view under its unqualified name. */
  void viewsOf(Function<TestTable, Dataset<Row>> source) {
    Tables.ALL.forEach(table -> source.apply(table).createOrReplaceTempView(table.view()));
  }

  void viewsOfCluster(Map<String, String> options) {
    viewsOf(table -> read(table.name(), options));
  }

  void viewsOfMemory() {
    viewsOf(table -> table.local(spark(), read(table.name(), Map.of()).schema()));
  }

  /** Returns all scans of an executed query in plan order, including scans in subqueries. */
  static List<BatchScanExec> scansOf(Dataset<Row> query) {
    List<BatchScanExec> scans = new ArrayList<>();
    addScans(query.queryExecution().executedPlan(), scans);
    return scans;
  }

  static void addScans(SparkPlan plan, List<BatchScanExec> scans) {
    if (plan instanceof BatchScanExec scan) {
      scans.add(scan);
    }
    if (plan instanceof AdaptiveSparkPlanExec adaptive) {
      addScans(adaptive.executedPlan(), scans);
    }
    if (plan instanceof QueryStageExec stage) {
      addScans(stage.plan(), scans);
    }
    CollectionConverters.asJava(plan.children()).forEach(child -> addScans(child, scans));
    CollectionConverters.asJava(plan.subqueries()).forEach(inner -> addScans(inner, scans));
  }

  static BatchScanExec scanOf(Dataset<Row> query, String table) {
    return scansOf(query).stream()
        .filter(scan -> scan.table().name().equals(table))
        .findFirst()
        .orElseThrow(
            () -> new IllegalStateException("no scan of " + table + " in " + scansOf(query)));
  }

  static long metric(BatchScanExec scan, String name) {
    return CollectionConverters.asJava(scan.metrics()).get(name).value();
  }
}
