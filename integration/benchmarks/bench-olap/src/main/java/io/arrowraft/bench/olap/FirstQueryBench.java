package io.arrowraft.bench.olap;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.cli.ArrowraftCommand;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.pd.client.PdRegion;
import io.arrowraft.tpch.TpchParquet;
import io.arrowraft.tpch.TpchQuery;
import io.arrowraft.tpch.TpchTables;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.apache.commons.io.FileUtils;
import org.apache.spark.sql.SparkSession;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures the first run of TPC-H queries with default settings after a load, a restart and a
 * leader change, against their first run on Parquet in the same session.
 */
@Command(
    name = "first-query",
    showDefaultValues = true,
    sortOptions = false,
    description =
        "Measure the first run of Q1, Q3 and Q6 after a load, a restart and a leader change.")
public final class FirstQueryBench implements Callable<Integer> {
  private static final List<TpchQuery> QUERIES = Stream.of(1, 3, 6).map(TpchQuery::of).toList();
  private static final Duration LEADERS_TIMEOUT = Duration.ofMinutes(5);

  private static final int REGIONS_MAX = 10_000;

  @Option(names = "--scale", description = "TPC-H scale factor.")
  private double scale = 1;

  @Option(names = "--port", description = "First of 40 consecutive ports that the servers may use.")
  private int port = 12479;

  @Option(names = "--help", usageHelp = true, description = "Show this help message and exit.")
  boolean help;

  private List<TimedQueryResult> onParquet;
  private List<TimedQueryResult> againOnParquet;
  private boolean correct = true;

  private FirstQueryBench() {}

  /** See {@code --help}. */
  public static void main(String[] args) {
    System.exit(new CommandLine(new FirstQueryBench()).execute(args));
  }

  @Override
  public Integer call() throws Exception {
    Path data = Files.createTempDirectory("arrowraft-first-query");
    Path cluster = data.resolve("cluster");
    StoreProcesses stores = new StoreProcesses(cluster, port);
    try (SparkSession spark = Testbed.session(data.resolve("warehouse"), stores, Map.of())) {
      Path parquet = data.resolve("parquet");
      TpchTables.all().forEach(table -> TpchParquet.write(spark, table, scale, parquet));
      SqlTarget files =
          SparkTarget.over(spark, (own, table) -> TpchParquet.read(own, table, parquet));
      onParquet = QUERIES.stream().map(query -> files.query(query.sql())).toList();
      againOnParquet = QUERIES.stream().map(query -> files.query(query.sql())).toList();
      try (stores) {
        stores.start();
        long start = System.nanoTime();
        Duration cpuBefore = stores.cpuTime();
        stores.load(scale);
        System.out.printf(
            "The load took %d s, and %d s of CPU time in the servers.%n",
            Duration.ofNanos(System.nanoTime() - start).toSeconds(),
            stores.cpuTime().minus(cpuBefore).toSeconds());
        System.out.println(
            "| After | Query | Parquet, first run (ms) | Parquet, second run (ms) | Arrowraft (ms)"
                + " | Rows from chunks |");
        System.out.println("|---|---|---|---|---|---|");
        measure("Load", spark, stores);
        moveLeaders(stores);
        measure("Leader change", spark, stores);
      }
      try (StoreProcesses restarted = new StoreProcesses(cluster, port)) {
        restarted.start();
        measure("Restart", spark, restarted);
      }
      return correct ? 0 : 1;
    } finally {
      FileUtils.deleteDirectory(data.toFile());
    }
  }

  private void measure(String event, SparkSession spark, StoreProcesses stores) throws Exception {
    SqlTarget tables = SparkTarget.over(spark, (own, table) -> own.table(Testbed.inCatalog(table)));
    for (int i = 0; i < QUERIES.size(); i++) {
      StoreProcesses.RowsRead before = stores.rowsRead();
      TimedQueryResult result = tables.query(QUERIES.get(i).sql());
      System.out.printf(
          Locale.ROOT,
          "| %s | %s | %d | %d | %d | %s |%n",
          event,
          QUERIES.get(i).name(),
          onParquet.get(i).elapsed().toMillis(),
          againOnParquet.get(i).elapsed().toMillis(),
          result.elapsed().toMillis(),
          stores.rowsRead().shareOfChunksSince(before));
      Optional<String> difference = result.differenceFrom(onParquet.get(i));
      difference.ifPresent(found -> System.out.println("Wrong result: " + found));
      correct &= difference.isEmpty();
    }
  }

  /** Transfers the leadership of every region to another replica, and waits for each transfer. */
  private static void moveLeaders(StoreProcesses stores) throws InterruptedException {
    long deadline = System.nanoTime() + LEADERS_TIMEOUT.toNanos();
    try (AsyncClient client = AsyncClient.connect(ClientOptions.of(stores.pdAddress()))) {
      for (PdRegion region :
          client.await(client.placement().scanRegions(Bytes.EMPTY, Bytes.EMPTY, REGIONS_MAX))) {
        long from = leaderOf(region);
        long to =
            region.peers().stream()
                .mapToLong(peer -> peer.getStoreId())
                .filter(store -> store != from)
                .findFirst()
                .orElseThrow();
        String[] transfer =
            "ctl operator add transfer-leader %d %d --pd %s"
                .formatted(region.id(), to, stores.pdAddress())
                .split(" ", -1);
        while (leaderOf(client.await(client.placement().region(region.startKey())).orElseThrow())
            == from) {
          if (System.nanoTime() - deadline > 0) {
            throw new IllegalStateException(
                "The leader of region " + region.id() + " did not move within " + LEADERS_TIMEOUT);
          }
          // The request is rejected while the region has another operator, so it is repeated.
          ArrowraftCommand.commandLine(transfer).execute(transfer);
          Thread.sleep(500);
        }
      }
    }
  }

  private static long leaderOf(PdRegion region) {
    return region.leaderOrFirst().orElseThrow().getStoreId();
  }
}
