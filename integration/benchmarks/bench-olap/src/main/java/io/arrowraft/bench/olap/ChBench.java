package io.arrowraft.bench.olap;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.commons.io.FileUtils;
import org.apache.spark.sql.SparkSession;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * CH-benCHmark (Cole et al., DBTest 2011): the five transactions of TPC-C, with 22 analytical
 * queries on the same tables. The systems run one after the other, each on unmodified data.
 */
@Command(
    name = "ch",
    showDefaultValues = true,
    sortOptions = false,
    description = "Run CH-benCHmark. Requires Go, PostgreSQL and MariaDB with Galera.")
public final class ChBench implements Callable<Integer> {
  /** The systems, in the order in which they run. */
  enum Setup {
    POSTGRES("PostgreSQL"),
    QUORUM("PostgreSQL with quorum commit"),
    GALERA("MariaDB Galera"),
    ARROWRAFT("Arrowraft"),
    LEARNER("Arrowraft with a columnar learner");

    private final String title;

    Setup(String title) {
      this.title = title;
    }
  }

  private static final String PEER_SCRIPT = "integration/benchmarks/replicated-peer";
  private static final int PORTS_BEFORE_PEERS = 40;
  private static final String LOADED_CLUSTER = "cluster";
  private static final String RUNNING_CLUSTER = "cluster-of-the-run";

  @Option(names = "--warehouses", description = "Number of TPC-C warehouses.")
  private int warehouses = 1;

  @Option(names = "--terminals", description = "Number of connections that run transactions.")
  private int terminals = 8;

  @Option(names = "--warmup", description = "Seconds of transactions before the measurements.")
  private int warmup = 60;

  @Option(names = "--seconds", description = "Seconds of transactions without queries.")
  private int seconds = 30;

  @Option(names = "--rounds", description = "Number of times each query runs during transactions.")
  private int rounds = 1;

  @Option(names = "--queries", split = ",", description = "Query numbers; all 22 if omitted.")
  private List<Integer> numbers;

  @Option(
      names = "--systems",
      split = ",",
      description = "Any of postgres, quorum, galera, arrowraft, learner.")
  private Set<Setup> systems = EnumSet.allOf(Setup.class);

  @Option(
      names = "--data",
      description =
          "Directory that keeps the driver and the loaded cluster between runs (default:"
              + " arrowraft-ch-WAREHOUSES in the temporary directory).")
  private Path directory;

  @Option(names = "--port", description = "First of 60 consecutive ports that the servers may use.")
  private int port = 12579;

  @Option(names = "--help", usageHelp = true, description = "Show this help message and exit.")
  boolean help;

  /** The cells of the report, by row and system. */
  private final Map<String, Map<Setup, String>> report = new LinkedHashMap<>();

  private final List<String> errors = new ArrayList<>();
  private BenchmarkDataCache data;
  private GoTpc driver;
  private SortedMap<Integer, String> queries;
  private SparkSession spark;
  private PostgresServer postgres;

  private ChBench() {}

  /** See {@code --help}. */
  public static void main(String[] args) {
    System.exit(
        new CommandLine(new ChBench()).setCaseInsensitiveEnumValuesAllowed(true).execute(args));
  }

  @Override
  public Integer call() throws Exception {
    Path programs =
        PostgresServer.programs()
            .orElseThrow(() -> new IOException("initdb was not found. Install PostgreSQL."));
    Path temporary = Path.of(System.getProperty("java.io.tmpdir"), "arrowraft-ch-" + warehouses);
    data = new BenchmarkDataCache(directory == null ? temporary : directory, warehouses);
    driver = new GoTpc(Files.createDirectories(data.resolve("driver")), warehouses);
    queries = driver.queries();
    if (numbers != null) {
      if (!queries.keySet().containsAll(numbers)) {
        throw new IllegalArgumentException("The queries are numbered from 1 to 22: " + numbers);
      }
      queries.keySet().retainAll(numbers);
    }
    try (PostgresServer server = new PostgresServer(programs, data.resolve("postgres"), port + 1);
        SparkSession session = Testbed.session(data.resolve("warehouse"), Map.of())) {
      postgres = server;
      spark = session;
      postgres.start();
      runPostgres();
      for (Setup setup : List.of(Setup.QUORUM, Setup.GALERA)) {
        if (systems.contains(setup)) {
          runReplicated(setup);
        }
      }
      for (Setup setup : List.of(Setup.ARROWRAFT, Setup.LEARNER)) {
        if (systems.contains(setup)) {
          runArrowraft(setup);
        }
      }
    } finally {
      printReport();
    }
    errors.forEach(error -> print("WRONG: %s", error));
    return errors.isEmpty() ? 0 : 1;
  }

  /** Loads PostgreSQL even if it is not measured, because its tables are needed for the check. */
  private void runPostgres() throws Exception {
    ChDatabase database = ChDatabase.postgres(postgres, port + 1);
    BenchmarkDataCache.Step load =
        () -> {
          print("Loading PostgreSQL");
          database.execute("DROP SCHEMA public CASCADE; CREATE SCHEMA public");
          driver.load(database.driverOptions());
        };
    if (!systems.contains(Setup.POSTGRES)) {
      data.once("postgres", load);
    } else {
      load.run();
      database.execute("VACUUM ANALYZE");
      SparkTarget analytics = overPostgres();
      queries.values().forEach(analytics::query);
      // PostgreSQL has no JIT compiler to warm up.
      transactions(database, Math.min(warmup, seconds));
      measure(Setup.POSTGRES, database, analytics, null);
      // Without this index, condition 10 scans the history for each customer.
      database.execute("CREATE INDEX ON history (h_c_w_id, h_c_d_id, h_c_id)");
      check(database);
    }
  }

  /**
   * Reads each table in one partition, so that PostgreSQL computes the aggregates that Spark pushes
   * down. With several partitions, Spark casts each partial sum to the type of its column, which
   * overflows in Q1.
   */
  private SparkTarget overPostgres() throws IOException {
    SparkSession session = spark.newSession();
    return ChDatabase.views(session, postgres.catalog(session), driver.temporaryView());
  }

  /** Measures only the transactions, on three servers that replicate synchronously. */
  private void runReplicated(Setup setup) throws Exception {
    int first = port + PORTS_BEFORE_PEERS;
    boolean galera = setup == Setup.GALERA;
    Process peer =
        new ProcessBuilder(PEER_SCRIPT, galera ? "galera" : "postgres", String.valueOf(first))
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try {
      if (!"ready".equals(peer.inputReader().readLine())) {
        throw new IOException(setup.title + " did not start. To skip it, use --systems.");
      }
      List<String> connection =
          galera
              ? List.of("--port=" + first, "--db=bench")
              : ChDatabase.postgresOptions(first, "bench");
      print("Loading and measuring %s", setup.title);
      driver.load(connection);
      driver.transactions(connection, terminals, Math.min(warmup, seconds));
      addWithoutQueries(setup, driver.transactions(connection, terminals, seconds));
    } finally {
      peer.getOutputStream().close();
      peer.waitFor(1, TimeUnit.MINUTES);
    }
  }

  private void addWithoutQueries(Setup setup, GoTpc.Throughput alone) {
    add(setup, "tpmC without queries", "%,.0f", alone.tpmC());
    add(setup, "New-Order latency without queries, p90 (ms)", "%.0f", alone.newOrderP90Millis());
  }

  private void loadCluster() throws Exception {
    print("Loading Arrowraft");
    FileUtils.deleteDirectory(data.resolve(LOADED_CLUSTER).toFile());
    try (StoreProcesses stores = new StoreProcesses(data.resolve(LOADED_CLUSTER), port)) {
      stores.start();
      ChDatabase database = ChDatabase.arrowraft(stores.startSqlServer());
      try (Connection connection = database.connect();
          Statement statement = connection.createStatement()) {
        // With MySQL's default collation, LIKE would select other rows than on PostgreSQL.
        statement.execute("ALTER DATABASE " + ChDatabase.NAMESPACE + " COLLATE utf8mb4_0900_bin");
      }
      driver.load(database.driverOptions());
    }
  }

  private void runArrowraft(Setup setup) throws Exception {
    data.once(LOADED_CLUSTER, this::loadCluster);
    data.copy(LOADED_CLUSTER, RUNNING_CLUSTER);
    try (StoreProcesses stores = new StoreProcesses(data.resolve(RUNNING_CLUSTER), port)) {
      SparkSession session = spark.newSession();
      String catalog = "spark.sql.catalog.tikv";
      session.conf().set(catalog, "io.arrowraft.spark.TikvCatalog");
      session.conf().set(catalog + ".pd.addresses", stores.pdAddress());
      if (setup == Setup.LEARNER) {
        stores.startWithColumnarStore();
        session.conf().set(catalog + ".replica.read", "learner");
        // The first query waits until the learners have been added.
        session.conf().set(catalog + ".timeout.seconds", SqlTarget.QUERY_TIMEOUT.toSeconds());
      } else {
        stores.start();
      }
      ChDatabase database = ChDatabase.arrowraft(stores.startSqlServer());
      SparkTarget analytics =
          ChDatabase.views(session, "tikv." + ChDatabase.NAMESPACE, driver.temporaryView());
      queries.values().forEach(analytics::query);
      stores.awaitChunks();
      transactions(database, warmup);
      if (!measure(setup, database, analytics, stores).isExact()) {
        errors.add(setup.title + " returned a stale or inconsistent snapshot");
      }
      check(database);
      compare(setup, database, analytics);
    }
  }

  /**
   * Measures transactions alone, and then concurrently with the queries.
   *
   * @param stores null for PostgreSQL
   */
  private FreshnessProbe measure(
      Setup setup, ChDatabase database, SparkTarget analytics, StoreProcesses stores)
      throws Exception {
    print("Measuring %s", setup.title);
    Map<String, Double> before = stores == null ? Map.of() : stores.usage();
    GoTpc.Throughput alone = transactions(database, seconds);
    addWithoutQueries(setup, alone);
    if (stores != null) {
      stores
          .usage()
          .forEach(
              (name, used) ->
                  add(
                      setup,
                      name + " per transaction",
                      "%.1f",
                      (used - before.get(name)) / alone.transactions()));
    }

    Map<Integer, Timings> times = new LinkedHashMap<>();
    FreshnessProbe freshness = new FreshnessProbe();
    GoTpc.Throughput mixed;
    try (GoTpc.Terminals running = driver.startTransactions(database.driverOptions(), terminals);
        Connection connection = database.connect()) {
      for (int round = 0; round < rounds; round++) {
        for (Map.Entry<Integer, String> query : queries.entrySet()) {
          Duration time = analytics.query(query.getValue()).elapsed();
          times.computeIfAbsent(query.getKey(), number -> new Timings()).add(time);
          freshness.probe(connection, analytics);
        }
      }
      mixed = running.stop();
    }
    add(setup, "tpmC with queries", "%,.0f", mixed.tpmC());
    add(setup, "New-Order latency with queries, p90 (ms)", "%.0f", mixed.newOrderP90Millis());
    add(setup, "Deadlocks", "%d", alone.deadlocks() + mixed.deadlocks());
    add(setup, "Probes that missed an earlier commit", "%s", freshness.staleReads());
    add(setup, "Probes that saw an inconsistent state", "%s", freshness.inconsistentReads());
    add(setup, "Commit to Spark result, median and maximum (ms)", "%s", freshness.delayMillis());
    double logSum = times.values().stream().mapToDouble(t -> Math.log(t.medianMillis())).sum();
    add(setup, "Queries, geometric mean (ms)", "%,.0f", Math.exp(logSum / times.size()));
    times.forEach(
        (number, time) -> add(setup, "Q" + number + " (ms)", "%,.0f", time.medianMillis()));
    return freshness;
  }

  private GoTpc.Throughput transactions(ChDatabase database, int duration) throws Exception {
    return driver.transactions(database.driverOptions(), terminals, duration);
  }

  private void check(ChDatabase database) throws Exception {
    print("Checking the consistency conditions");
    driver.check(database.driverOptions());
    print("All %d consistency conditions hold.", GoTpc.CONDITIONS);
  }

  /** Copies the final rows to PostgreSQL through the SQL server, and compares all results. */
  private void compare(Setup setup, ChDatabase database, SparkTarget analytics) throws Exception {
    try (Connection source = database.connect()) {
      for (String table : ChDatabase.TABLES) {
        postgres.replaceRows(table, source);
      }
    }
    SparkTarget reference = overPostgres();
    int errorsBefore = errors.size();
    List<Integer> empty = new ArrayList<>();
    queries.forEach(
        (number, sql) -> {
          TimedQueryResult expected = reference.query(sql).withoutPadding();
          analytics
              .query(sql)
              .withoutPadding()
              .differenceFrom(expected)
              .ifPresent(
                  wrong -> errors.add("Q%d on %s: %s".formatted(number, setup.title, wrong)));
          if (expected.rows().isEmpty()) {
            empty.add(number);
          }
        });
    print(
        "%d of %d results equal those from PostgreSQL. Queries without rows: %s",
        queries.size() - (errors.size() - errorsBefore), queries.size(), empty);
  }

  private void add(Setup setup, String row, String format, Object value) {
    print("  %s: " + format, row, value);
    report
        .computeIfAbsent(row, name -> new EnumMap<>(Setup.class))
        .put(setup, String.format(Locale.ROOT, format, value));
  }

  private void printReport() {
    printRow("Measurement", setup -> setup.title);
    printRow("---", setup -> "---:");
    report.forEach((row, cells) -> printRow(row, setup -> cells.getOrDefault(setup, "-")));
  }

  private void printRow(String name, Function<Setup, String> cell) {
    print("| %s | %s |", name, String.join(" | ", systems.stream().sorted().map(cell).toList()));
  }

  private static void print(String pattern, Object... values) {
    System.out.println(String.format(Locale.ROOT, pattern, values));
  }
}
