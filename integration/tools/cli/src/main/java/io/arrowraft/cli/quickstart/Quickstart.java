package io.arrowraft.cli.quickstart;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.cli.progress.ProgressBars;
import io.arrowraft.client.Database;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.config.Configuration;
import io.arrowraft.embedded.EmbeddedCluster;
import io.arrowraft.embedded.EmbeddedOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.pd.client.RangeStatistics;
import io.arrowraft.server.coprocessor.CoprocessorCounters;
import io.arrowraft.sql.SqlEngine;
import io.arrowraft.sql.SqlSession;
import io.arrowraft.sql.command.account.SqlAccounts;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.table.row.TableKeys;
import io.arrowraft.tpch.TpchParquet;
import io.arrowraft.tpch.TpchTables;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.trino.tpch.TpchTable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import me.tongfei.progressbar.ProgressBar;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;

/** Runs the end-to-end quickstart on real data. */
public final class Quickstart {
  private static final int STORES = 3;
  private static final int LINEITEM_REGIONS_MIN = 4;
  private static final int TRANSFERS_PER_TOTAL_MIN = 100;
  private static final int TOTALS = 3;
  private static final Duration BALANCE_TIMEOUT = Duration.ofMinutes(3);
  private static final String PARQUET = "parquet_";
  private static final String TOTAL_SQL =
      "SELECT count(*) AS accounts, sum(balance) AS total FROM accounts";

  private static final String SQL_TRANSACTION =
      """
      CREATE TABLE bank.payments (id BIGINT AUTO_INCREMENT PRIMARY KEY, payee TEXT, amount INT);
      BEGIN;
      INSERT INTO bank.payments (payee, amount) VALUES ('Ann', 40), ('Bob', 25);
      UPDATE bank.payments SET amount = amount - 10 WHERE payee = 'Ann';
      COMMIT;
      """;

  private final double scale;
  private final Path directory;
  private final QuickstartOutput out;

  /**
   * @param scale the TPC-H scale factor; 1 is about six million line items
   * @param directory the directory for the cluster's data and the Parquet reference files
   */
  public Quickstart(double scale, Path directory, QuickstartOutput out) {
    this.scale = scale;
    this.directory = directory;
    this.out = out;
  }

  /**
   * Runs the quickstart.
   *
   * @param keep whether to keep everything running at the end until the process is stopped
   * @return whether all checks passed
   */
  public boolean run(boolean keep) throws Exception {
    EmbeddedOptions options =
        EmbeddedOptions.defaults(directory.resolve("cluster"))
            .withStores(STORES)
            .withSplitBytes(splitBytes());
    out.section("Starting a cluster in this process");
    // Start Spark in the background, because its startup takes as long as all other setup before
    // the first query.
    FutureTask<SparkSession> starting = new FutureTask<>(Quickstart::spark);
    new Thread(starting, "spark-start").start();
    try (EmbeddedCluster cluster =
            ProgressBars.during("starting the cluster", () -> EmbeddedCluster.start(options));
        AsyncClient client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()))) {
      out.line("placement driver %s, stores %s", cluster.pdAddress(), cluster.storeAddresses());
      load(cluster);
      SparkSession spark = ProgressBars.during("starting Spark", starting::get);
      try {
        boolean passed = runQueries(cluster, client, spark);
        out.printNextSteps(cluster.pdAddress(), passed, keep);
        if (keep) {
          Thread.currentThread().join();
        }
        return passed;
      } finally {
        spark.stop();
      }
    }
  }

  /**
   * Returns the region split size: 1 MiB, or less if the data set is too small to split at that
   * size.
   */
  private long splitBytes() {
    return Math.max(96 << 10, Math.min(1 << 20, (long) (scale * 100 * (1 << 20))));
  }

  private void load(EmbeddedCluster cluster) {
    long start = System.nanoTime();
    long rows = 0;
    try (Database database = cluster.connect()) {
      TpchLoader loader = new TpchLoader(database, scale);
      try (ProgressBar bar = loader.progress()) {
        for (TpchTable<?> table : TpchTables.all()) {
          rows += loader.load(table, bar);
        }
      }
    }
    double seconds = (System.nanoTime() - start) / 1e9;
    out.line(
        "Loaded TPC-H at scale factor %s: %,d rows in 8 tables, in %.1f s", scale, rows, seconds);
  }

  /**
   * Waits until lineitem has split into enough regions and every store leads at least one of them.
   */
  private RangeStatistics awaitSpread(AsyncClient client) throws Exception {
    KeyRange range = client.await(client.tables().open(TpchTables.NAMESPACE + ".lineitem")).range();
    long end = System.nanoTime() + BALANCE_TIMEOUT.toNanos();
    while (true) {
      RangeStatistics found =
          client.await(
              client.placement().rangeStatistics(regionKey(range.start()), regionKey(range.end())));
      long leading = found.stores().stream().filter(store -> store.leaders() > 0).count();
      if (found.regions() >= LINEITEM_REGIONS_MIN && leading == STORES) {
        return found;
      }
      if (System.nanoTime() > end) {
        throw new IllegalStateException(
            "lineitem has %d regions with leaders on %d stores after %d s; expected at least %d regions with leaders on %d stores."
                .formatted(
                    found.regions(),
                    leading,
                    BALANCE_TIMEOUT.toSeconds(),
                    LINEITEM_REGIONS_MIN,
                    STORES));
      }
      TimeUnit.MILLISECONDS.sleep(200);
    }
  }

  private boolean runQueries(EmbeddedCluster cluster, AsyncClient client, SparkSession spark)
      throws Exception {
    try (ProgressBar bar = ProgressBars.of("opening tables in Spark", TpchTables.all().size())) {
      for (TpchTable<?> table : TpchTables.all()) {
        view(spark, cluster, TpchTables.NAMESPACE, TpchTables.name(table));
        bar.step();
      }
    }
    QueryRunner runner = new QueryRunner(spark);
    Map<TpchQueries.Query, QueryRun> results = new LinkedHashMap<>();
    boolean passed = true;
    for (TpchQueries.Query query : TpchQueries.all()) {
      passed &= runQuery(query, runner, cluster, results);
      if (results.size() == 1) {
        ProgressBars.during("waiting for regions to be balanced", () -> awaitSpread(client));
      }
    }
    passed &= sumDuringTransfers(cluster, client, spark, runner);
    passed &= readSqlTransaction(cluster, spark, runner);
    return passed & compare(spark, runner, results);
  }

  private boolean runQuery(
      TpchQueries.Query query,
      QueryRunner runner,
      EmbeddedCluster cluster,
      Map<TpchQueries.Query, QueryRun> results)
      throws Exception {
    out.section(query.name() + ", " + query.title());
    out.sql(query.sql());
    // Read the counters after planning, because Spark may count rows to estimate sizes while it
    // plans.
    AtomicReference<CoprocessorCounters.Values> before = new AtomicReference<>();
    QueryRun run =
        ProgressBars.during(
            "Spark",
            () -> runner.run(query.sql(), () -> before.set(cluster.coprocessorCounters())));
    CoprocessorCounters.Values counted = cluster.coprocessorCounters().minus(before.get());
    boolean pushed = QuickstartPushdownCheck.satisfies(query, run, counted);
    out.result(run, counted, pushed);
    results.put(query, run);
    return pushed;
  }

  /**
   * Checks that the total balance stays constant during transfers, even if a region splits between
   * planning and execution.
   */
  private boolean sumDuringTransfers(
      EmbeddedCluster cluster, AsyncClient client, SparkSession spark, QueryRunner runner)
      throws Exception {
    out.section(
        "Total balance of %,d accounts during concurrent transfers"
            .formatted(QuickstartTransfers.ACCOUNTS));
    out.sql(TOTAL_SQL);
    ResultTable table = new ResultTable(List.of("accounts", "total", "concurrent transfers", ""));
    boolean passed = true;
    try (QuickstartTransfers transfers = QuickstartTransfers.prepare(client)) {
      view(spark, cluster, "bank", "accounts");
      transfers.start();
      for (int round = 0; round < TOTALS; round++) {
        boolean split = round == 1;
        long before = transfers.committed();
        Runnable beforeReading =
            () -> {
              if (split) {
                splitAccounts(client, transfers);
              }
              transfers.await(transfers.committed() + TRANSFERS_PER_TOTAL_MIN);
            };
        QueryRun run = ProgressBars.during("Spark", () -> runner.run(TOTAL_SQL, beforeReading));
        Row total = run.rows().get(0);
        boolean unchanged =
            total.getLong(0) == QuickstartTransfers.ACCOUNTS
                && total.getLong(1) == QuickstartTransfers.TOTAL;
        String remark =
            unchanged
                ? (split ? "a region split during the query" : "")
                : "FAILED: the total has changed";
        table.row(List.of(total.get(0), total.get(1), transfers.committed() - before, remark));
        passed &= unchanged;
      }
    }
    out.table(table);
    return passed;
  }

  /** Commits a transaction in an SQL session, and checks that Spark's next query sees it. */
  private boolean readSqlTransaction(
      EmbeddedCluster cluster, SparkSession spark, QueryRunner runner) throws Exception {
    out.section("A transaction in the SQL server, which Spark then reads");
    out.sql(SQL_TRANSACTION.strip());
    Configuration settings =
        SqlSettings.fixed().with(SqlSettings.PD_ENDPOINTS, List.of(cluster.pdAddress()));
    try (SqlEngine engine = SqlEngine.start(settings, new SimpleMeterRegistry());
        SqlSession session =
            engine.open(SqlAccounts.internalUser(), Dialect.MYSQL, "quickstart", () -> {})) {
      SqlText.split(SQL_TRANSACTION).forEach(statement -> session.execute(statement, List.of()));
    }
    view(spark, cluster, "bank", "payments");
    String query = "SELECT id, payee, amount FROM payments ORDER BY id";
    out.line("Spark runs:");
    out.sql(query);
    QueryRun run = ProgressBars.during("Spark", () -> runner.run(query));
    ResultTable table = new ResultTable(run.columns());
    run.rows().forEach(row -> table.row(List.of(row.get(0), row.get(1), row.get(2))));
    out.table(table);
    boolean passed = run.rows().stream().map(row -> row.getInt(2)).toList().equals(List.of(30, 25));
    if (!passed) {
      out.line("FAILED: Spark did not see the transaction");
    }
    return passed;
  }

  /**
   * Runs the same queries on Parquet files written directly from the generator, and compares the
   * results.
   */
  private boolean compare(
      SparkSession spark, QueryRunner runner, Map<TpchQueries.Query, QueryRun> results)
      throws Exception {
    out.section("Comparing the results with the same queries on Parquet");
    try (ProgressBar bar = ProgressBars.of("writing Parquet", TpchTables.all().size())) {
      for (TpchTable<?> table : TpchTables.all()) {
        Path files = directory.resolve("parquet");
        TpchParquet.write(spark, table, scale, files);
        TpchParquet.read(spark, table, files)
            .createOrReplaceTempView(PARQUET + TpchTables.name(table));
        bar.step();
      }
    }
    boolean passed = true;
    for (Map.Entry<TpchQueries.Query, QueryRun> entry : results.entrySet()) {
      String sql = onParquet(entry.getKey().sql());
      List<Row> expected = ProgressBars.during("Spark", () -> runner.run(sql).rows());
      boolean agrees = entry.getValue().rows().equals(expected);
      out.comparison(entry.getKey().name(), entry.getValue(), expected, agrees);
      passed &= agrees;
    }
    return passed;
  }

  private static void splitAccounts(AsyncClient client, QuickstartTransfers transfers) {
    long tableId = transfers.accounts().schema().tableId();
    client.await(
        client.split(
            KeySpace.TRANSACTIONAL,
            List.of(Bytes.wrap(TableKeys.rowKey(tableId, QuickstartTransfers.ACCOUNTS / 2)))));
  }

  private static SparkSession spark() {
    return SparkSession.builder()
        .master("local[2]")
        .appName("arrowraft quickstart")
        .config("spark.ui.enabled", "false")
        .config("spark.sql.shuffle.partitions", "4")
        .config("spark.driver.host", "127.0.0.1")
        .config("spark.driver.bindAddress", "127.0.0.1")
        .getOrCreate();
  }

  private static void view(
      SparkSession spark, EmbeddedCluster cluster, String namespace, String table) {
    spark
        .read()
        .format("tikv")
        .option("pd.addresses", cluster.pdAddress())
        .option("table", namespace + "." + table)
        .load()
        .createOrReplaceTempView(table);
  }

  private static String onParquet(String sql) {
    String result = sql;
    for (TpchTable<?> table : TpchTables.all()) {
      String name = TpchTables.name(table);
      result = result.replaceAll("\\b" + name + "\\b", PARQUET + name);
    }
    return result;
  }

  private static Bytes regionKey(Bytes key) {
    return KeySpace.TRANSACTIONAL.regionKey(Bytes.wrap(key.toByteArray()));
  }
}
