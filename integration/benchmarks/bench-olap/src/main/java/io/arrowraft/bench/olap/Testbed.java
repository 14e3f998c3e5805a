package io.arrowraft.bench.olap;

import io.arrowraft.tpch.TpchParquet;
import io.arrowraft.tpch.TpchTables;
import io.trino.tpch.TpchTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.apache.spark.sql.SparkSession;

/** Starts and loads all systems of a benchmark run. */
final class Testbed implements AutoCloseable {
  /** The number of threads for Spark and for DuckDB. */
  static final int THREADS = 2;

  /**
   * The directory of the freshly loaded cluster. Each run uses a copy, so it starts without changed
   * rows, and with only the column chunks that the load built.
   */
  private static final String LOADED_CLUSTER = "cluster";

  private static final String RUNNING_CLUSTER = "cluster-of-the-run";

  private final Deque<AutoCloseable> started = new ConcurrentLinkedDeque<>();
  private final Map<SystemName, SqlTarget> targets = new EnumMap<>(SystemName.class);
  private final BenchmarkDataCache data;
  private final double scale;
  private final int port;
  private final Path parquet;
  private final StoreProcesses stores;
  private final SparkSession spark;

  Testbed(BenchmarkDataCache data, double scale, int port, Map<String, String> sparkSettings) {
    this.data = data;
    this.scale = scale;
    this.port = port;
    this.parquet = data.resolve("parquet");
    this.stores = registerForClose(new StoreProcesses(data.resolve(RUNNING_CLUSTER), port));
    this.spark = registerForClose(session(data.resolve("warehouse"), stores, sparkSettings));
  }

  /** Creates an in-process Spark session with the cluster as the catalog {@code tikv}. */
  static SparkSession session(Path warehouse, StoreProcesses stores, Map<String, String> settings) {
    Map<String, String> all = new HashMap<>();
    all.put("spark.sql.catalog.tikv", "io.arrowraft.spark.TikvCatalog");
    all.put("spark.sql.catalog.tikv.pd.addresses", stores.pdAddress());
    all.putAll(settings);
    return session(warehouse, all);
  }

  /** Creates an in-process Spark session. */
  static SparkSession session(Path warehouse, Map<String, String> settings) {
    SparkSession.Builder builder =
        SparkSession.builder()
            .master("local[" + THREADS + "]")
            .appName("olap")
            .config("spark.ui.enabled", false)
            .config("spark.driver.host", "127.0.0.1")
            .config("spark.driver.bindAddress", "127.0.0.1")
            .config("spark.sql.shuffle.partitions", 2L * THREADS)
            .config("spark.sql.datetime.java8API.enabled", true)
            .config("spark.sql.warehouse.dir", warehouse.toString());
    settings.forEach(builder::config);
    return builder.getOrCreate();
  }

  static String inCatalog(TpchTable<?> table) {
    return "tikv." + TpchTables.NAMESPACE + "." + TpchTables.name(table);
  }

  /**
   * Starts the Parquet and columns systems and those in {@code others}, loading any data that is
   * not cached yet.
   */
  void start(Set<SystemName> others) throws Exception {
    data.once(
        "parquet",
        () -> TpchTables.all().forEach(table -> TpchParquet.write(spark, table, scale, parquet)));
    targets.put(
        SystemName.PARQUET,
        SparkTarget.over(spark, (session, table) -> TpchParquet.read(session, table, parquet)));
    if (others.contains(SystemName.POSTGRES)) {
      startPostgres();
    }
    if (others.contains(SystemName.DUCKDB)) {
      DuckDbTarget duck = registerForClose(new DuckDbTarget(data.resolve("tpch.duckdb"), THREADS));
      data.once("duckdb", () -> duck.load(parquet));
      targets.put(SystemName.DUCKDB, duck);
    }
    data.once(LOADED_CLUSTER, this::loadCluster);
    data.copy(LOADED_CLUSTER, RUNNING_CLUSTER);
    stores.start();
    targets.put(SystemName.COLUMNS, onCluster(Map.of()));
    if (others.contains(SystemName.ROWS)) {
      targets.put(SystemName.ROWS, onCluster(Map.of("columnar", "false")));
    }
  }

  private void loadCluster() throws IOException, InterruptedException {
    try (StoreProcesses loading = new StoreProcesses(data.resolve(LOADED_CLUSTER), port)) {
      loading.start();
      loading.load(scale);
    }
  }

  private void startPostgres() throws Exception {
    Optional<Path> programs = PostgresServer.programs();
    if (programs.isEmpty()) {
      System.out.println(
          "Skipping PostgreSQL: initdb was not found on the PATH or in /usr/lib/postgresql");
      return;
    }
    PostgresServer server =
        registerForClose(new PostgresServer(programs.get(), data.resolve("postgres"), port + 1));
    server.start();
    data.once("postgres", () -> server.load(scale));
    targets.put(
        SystemName.POSTGRES,
        SparkTarget.over(spark, (session, table) -> server.read(session, table, THREADS)));
  }

  void analyze() {
    for (TpchTable<?> table : TpchTables.all()) {
      spark.sql("ANALYZE TABLE " + inCatalog(table) + " COMPUTE STATISTICS FOR ALL COLUMNS");
    }
  }

  SparkTarget onCluster(Map<String, String> options) {
    return SparkTarget.over(
        spark, (session, table) -> session.read().options(options).table(inCatalog(table)));
  }

  Map<SystemName, SqlTarget> targets() {
    return new EnumMap<>(targets);
  }

  /** Returns the systems that contain the {@link #changedRows}. */
  Map<SystemName, SqlTarget> changedTargets() throws Exception {
    changedRows().writeCopy();
    Map<SystemName, SqlTarget> changed = targets();
    changed.keySet().retainAll(EnumSet.of(SystemName.COLUMNS, SystemName.ROWS));
    changed.put(SystemName.PARQUET, SparkTarget.over(spark, changedRows()::read));
    return changed;
  }

  ChangedRows changedRows() {
    return new ChangedRows(spark, data, parquet);
  }

  StoreProcesses stores() {
    return stores;
  }

  private <T extends AutoCloseable> T registerForClose(T system) {
    started.push(system);
    return system;
  }

  /**
   * Stops all systems, even if some fail to stop. Idempotent, and safe to call from a shutdown
   * hook.
   */
  @Override
  public synchronized void close() {
    while (!started.isEmpty()) {
      try {
        started.pop().close();
      } catch (Exception failure) {
        System.err.println("Failed to stop a system: " + failure);
      }
    }
  }
}
