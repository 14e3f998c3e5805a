package io.arrowraft.bench.olap;

import io.arrowraft.sql.parser.text.Dialect;
import java.nio.file.Path;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The benchmark of analytical queries in the SQL server. Exits with 1 if a result was wrong. */
@Command(
    name = "sql-olap",
    showDefaultValues = true,
    sortOptions = false,
    description = "Compare TPC-H queries in the SQL server's engine with DuckDB.")
public final class SqlOlapBench implements Callable<Integer> {
  @Option(names = "--scale", description = "TPC-H scale factor; 1 is 8.7 million rows.")
  private double scale = 1;

  @Option(
      names = "--data",
      description =
          "Directory that caches the data between runs, shared with the olap benchmark (default:"
              + " arrowraft-olap-SCALE in the temporary directory).")
  private Path data;

  @Option(names = "--queries", split = ",", description = "Queries, as for the olap benchmark.")
  private List<String> queries = List.of("tpch");

  @Option(names = "--dialect", description = "SQL dialect: one of ${COMPLETION-CANDIDATES}.")
  private Dialect dialect = Dialect.MYSQL;

  @Option(
      names = "--rounds",
      description = "Number of runs per query and system. The first half is the warm-up.")
  private int rounds = 10;

  @Option(names = "--port", description = "First of 40 consecutive ports that the servers may use.")
  private int port = 12479;

  @Option(names = "--help", usageHelp = true, description = "Show this help message and exit.")
  boolean help;

  private final DoubleSummaryStatistics logRatios = new DoubleSummaryStatistics();

  private SqlOlapBench() {}

  /** See {@code --help}. */
  public static void main(String[] args) {
    System.exit(new CommandLine(new SqlOlapBench()).execute(args));
  }

  @Override
  public Integer call() throws Exception {
    if (scale <= 0 || rounds < 1) {
      throw new IllegalArgumentException(
          "--scale and --rounds must be positive, but are " + scale + " and " + rounds + ".");
    }
    List<OlapQuery> chosen = OlapQuery.named(queries, scale);
    Path directory =
        data != null
            ? data
            : Path.of(System.getProperty("java.io.tmpdir"), "arrowraft-olap-" + scale);
    print("Data directory: %s", directory);
    try (Testbed testbed =
        new Testbed(new BenchmarkDataCache(directory, scale), scale, port, Map.of())) {
      Runtime.getRuntime().addShutdownHook(new Thread(testbed::close, "stop"));
      testbed.start(Set.of(SystemName.DUCKDB));
      try (SqlEngineTarget engine = new SqlEngineTarget(testbed.stores().pdAddress(), dialect)) {
        print("%nScale %s: median ms of %d rounds%n", scale, rounds);
        print("| Query | SQL engine | DuckDB | Ratio | From chunks | Route |");
        print("|---|---|---|---|---|---|");
        boolean correct = true;
        for (OlapQuery query : chosen) {
          correct &= measure(query, engine, testbed);
        }
        print("| Geometric mean | | | %.2f | | |", Math.exp(logRatios.getAverage()));
        print("%n%s", correct ? "All results match DuckDB." : "WRONG RESULTS");
        return correct ? 0 : 1;
      }
    }
  }

  private boolean measure(OlapQuery query, SqlEngineTarget engine, Testbed testbed)
      throws Exception {
    SqlTarget duckDb = testbed.targets().get(SystemName.DUCKDB);
    // The first scan starts the build of the column chunks.
    engine.query(query.sql());
    testbed.stores().awaitChunks();
    StoreProcesses.RowsRead before = testbed.stores().rowsRead();
    Timings own = new Timings();
    Timings reference = new Timings();
    for (int round = 0; round < rounds; round++) {
      TimedQueryResult result = engine.query(query.sql());
      TimedQueryResult expected = duckDb.query(query.sql());
      Optional<String> difference = expected.differenceFrom(result);
      if (difference.isPresent()) {
        print("WRONG: %s: DuckDB returned %s.", query.name(), difference.get());
        return false;
      }
      own.add(result.elapsed());
      reference.add(expected.elapsed());
    }
    double ratio = own.medianMillis() / reference.medianMillis();
    logRatios.accept(Math.log(ratio));
    print(
        "| %s | %.1f | %.1f | %.2f | %s | %s |",
        query.name(),
        own.medianMillis(),
        reference.medianMillis(),
        ratio,
        testbed.stores().rowsRead().shareOfChunksSince(before),
        engine.route(query.sql()));
    return true;
  }

  private static void print(String pattern, Object... values) {
    System.out.println(String.format(Locale.ROOT, pattern, values));
  }
}
