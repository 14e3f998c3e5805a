package io.arrowraft.e2e.fault;

import static org.assertj.core.api.Assertions.assertThat;

import com.holdenkarau.spark.testing.JavaDataFrameSuiteBase;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.RoutingException;
import io.arrowraft.rows.LoadOptions;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.DataType;
import io.arrowraft.testkit.SparkTestDefaults;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Regression test: a store ran out of memory when an aggregation had more groups than fit in its
 * heap.
 */
@ExtendWith(SparkTestDefaults.class)
class SmallHeapIT extends JavaDataFrameSuiteBase {
  private static final String STORE_JVM =
      "-Xms64m -Xmx192m -XX:MaxDirectMemorySize=96m -XX:+ExitOnOutOfMemoryError";

  /**
   * Number of distinct grouping keys. With strings of 300 bytes, this yields about 80 MB of groups
   * per query.
   */
  private static final int VISITORS = 200_000;

  private static final int QUERIES = 4;
  private static final int ATTEMPTS = 10;
  private static final Duration TIMEOUT = Duration.ofMinutes(4);

  @TempDir private Path data;

  @Override
  public boolean enableHiveSupport() {
    return false;
  }

  @BeforeEach
  void openSession() {
    runBefore();
  }

  @Test
  @Tag("nightly")
  void storeSurvivesConcurrentAggregationsWhoseGroupsExceedItsHeap() throws Exception {
    FaultCluster.Options options =
        FaultCluster.Options.of(Optional.empty(), 1).withStoreJvm(STORE_JVM);
    ExecutorService users = Executors.newFixedThreadPool(QUERIES);
    try (FaultCluster cluster = FaultCluster.start(data, 1, options);
        AsyncClient client = connect(cluster)) {
      load(client);
      spark()
          .read()
          .format("tikv")
          .option("pd.addresses", cluster.pdAddress())
          .option("table", "shop.visits")
          .load()
          .createOrReplaceTempView("visits");
      List<Future<Row>> results = new ArrayList<>();
      for (int i = 0; i < QUERIES; i++) {
        results.add(users.submit(this::countVisitors));
      }
      for (Future<Row> result : results) {
        assertThat(result.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS))
            .isEqualTo(RowFactory.create((long) VISITORS, (long) VISITORS));
      }
      assertThat(cluster.stores()).allMatch(ServerNode::isAlive);
    } finally {
      users.shutdownNow();
    }
  }

  /**
   * Connects to the cluster with retries, because a newly started placement driver can be slow on a
   * busy machine.
   */
  private static AsyncClient connect(FaultCluster cluster) {
    for (int attempt = 1; ; attempt++) {
      try {
        return cluster.connect();
      } catch (RoutingException unreached) {
        if (attempt == ATTEMPTS) {
          throw unreached;
        }
      }
    }
  }

  private Row countVisitors() {
    return spark()
        .sql(
            "SELECT count(*), sum(visits) FROM"
                + " (SELECT visitor, count(*) AS visits FROM visits GROUP BY visitor)")
        .head();
  }

  private static void load(AsyncClient client) {
    client.await(
        client
            .tables()
            .createTable(
                TableDefinition.named("shop.visits")
                    .required("id", DataType.BIGINT)
                    .column("visitor", DataType.STRING)
                    .primaryKey("id")
                    .build()));
    TableHandle table = client.await(client.tables().open("shop.visits"));
    String agent = "a long name of a browser ".repeat(11);
    client.await(
        table
            .bulk()
            .load(
                LongStream.range(0, VISITORS)
                    .mapToObj(id -> table.row(id, agent + "visitor " + id))
                    .iterator(),
                LoadOptions.defaults(),
                loaded -> {}),
        TIMEOUT);
  }
}
