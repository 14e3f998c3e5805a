package io.arrowraft.e2e.spark;

import static io.arrowraft.testkit.Waiting.awaitCondition;

import com.holdenkarau.spark.testing.JavaDataFrameSuiteBase;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.embedded.EmbeddedCluster;
import io.arrowraft.embedded.EmbeddedOptions;
import io.arrowraft.server.columnar.ColumnarConfig;
import io.arrowraft.testkit.SparkTestDefaults;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Base class for tests that compare tables in a cluster with the same tables in Parquet. It starts
 * a dedicated cluster with the default region size, because the shared cluster's regions are too
 * small to get column chunks.
 */
@ExtendWith(SparkTestDefaults.class)
abstract class ParquetComparisonTestBase extends JavaDataFrameSuiteBase {
  static final String NAMESPACE = "tpc";

  /** Minimum number of rows in a region for the store to build column chunks for it. */
  static final int CHUNKS_FROM_ROWS = ColumnarConfig.defaults().scanRowsMin();

  @TempDir Path directory;
  private EmbeddedCluster cluster;
  private AsyncClient client;

  @Override
  public boolean enableHiveSupport() {
    return false;
  }

  @BeforeEach
  void startCluster() throws IOException {
    runBefore();
    cluster =
        EmbeddedCluster.start(
            EmbeddedOptions.defaults(directory.resolve("cluster"))
                .withStores(1)
                .withSettings(settings()));
    client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()));
  }

  @AfterEach
  void stopCluster() {
    client.close();
    try (EmbeddedCluster stopping = cluster) {
      stopping.check();
    }
  }

  Map<String, String> settings() {
    return Map.of();
  }

  /**
   * Scans all columns of a table repeatedly until the scan is served entirely from column chunks.
   */
  static void awaitChunks(SparkSession session, String table) {
    awaitCondition(
        "chunks of " + table,
        Duration.ofMinutes(2),
        () -> {
          Dataset<Row> all = session.table(table);
          long rows = all.queryExecution().toRdd().count();
          long fromChunks = total(all, "rowsFromChunks");
          return fromChunks == rows ? Optional.empty() : Optional.of(fromChunks + " of " + rows);
        });
  }

  String pdAddress() {
    return cluster.pdAddress();
  }

  AsyncClient client() {
    return client;
  }

  /**
   * Returns a session without tables. Code generation is disabled, because it would dominate the
   * run time.
   */
  SparkSession newSession() {
    SparkSession session = spark().newSession();
    session.conf().set("spark.sql.ansi.enabled", true);
    session.conf().set("spark.sql.shuffle.partitions", 2);
    session.conf().set("spark.sql.codegen.wholeStage", false);
    session.conf().set("spark.sql.codegen.factoryMode", "NO_CODEGEN");
    session.conf().set("spark.sql.datetime.java8API.enabled", true);
    return session;
  }

  /** Returns a session that resolves unqualified table names in the cluster. */
  SparkSession onCluster(Map<String, String> options) {
    SparkSession session = newSession();
    session.conf().set("spark.sql.catalog.own", "io.arrowraft.spark.TikvCatalog");
    session.conf().set("spark.sql.catalog.own.pd.addresses", cluster.pdAddress());
    options.forEach((name, value) -> session.conf().set("spark.sql.catalog.own." + name, value));
    session.sql("USE own." + NAMESPACE);
    return session;
  }

  /** Returns false for a result that has no rows or only aggregates over no rows. */
  static boolean isNonTrivial(List<Row> result) {
    return result.stream()
        .flatMap(row -> IntStream.range(0, row.size()).mapToObj(row::get))
        .anyMatch(value -> value != null && !value.equals(0L));
  }

  /** Returns the sum of a metric over all scans of an executed query. */
  static long total(Dataset<Row> query, String metric) {
    return SparkClusterTestBase.scansOf(query).stream()
        .mapToLong(scan -> SparkClusterTestBase.metric(scan, metric))
        .sum();
  }
}
