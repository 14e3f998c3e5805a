package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.holdenkarau.spark.testing.JavaDataFrameSuiteBase;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.embedded.EmbeddedCluster;
import io.arrowraft.embedded.EmbeddedOptions;
import java.nio.file.Path;
import java.util.Map;
import org.apache.spark.sql.api.java.UDF1;
import org.apache.spark.sql.types.DataTypes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a statement that can neither commit nor roll back because the cluster shuts down. */
@Tag("nightly")
class SparkOutageLongIT extends JavaDataFrameSuiteBase {
  /** The cluster that a task shuts down. A static field works because the tasks run in this JVM. */
  private static volatile EmbeddedCluster running;

  @Override
  public boolean enableHiveSupport() {
    return false;
  }

  /**
   * Regression test: a failed rollback used to hide the cause behind Spark's "Writing job failed".
   */
  @Test
  void reportsOriginalFailureWhenRollbackAlsoFails(@TempDir Path directory) {
    runBefore();
    UDF1<Long, Long> outage =
        id -> {
          running.close();
          return id;
        };
    spark().udf().register("outage", outage, DataTypes.LongType);
    try (EmbeddedCluster cluster =
            EmbeddedCluster.start(EmbeddedOptions.defaults(directory).withStores(1));
        AsyncClient client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()))) {
      running = cluster;
      OldRows.load(client);

      assertThatThrownBy(
              () ->
                  spark()
                      .sql("SELECT id, outage(id) AS version FROM range(100, 101, 1, 1)")
                      .write()
                      .format("tikv")
                      .options(Map.of("pd.addresses", cluster.pdAddress(), "distribution", "none"))
                      .mode("append")
                      .save(OldRows.TABLE))
          .hasMessageContaining(cluster.pdAddress());
    }
  }
}
