package io.arrowraft.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.mysql.cj.jdbc.Driver;
import io.arrowraft.testkit.ReferenceServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a new user's experience in Python: installs the {@code spark-connector/python} package with
 * PySpark, then runs its tests, the examples of the manual ({@code test_manual.py}) and the
 * notebooks.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PySparkIT {
  private PySpark spark;
  private LocalCluster cluster;

  @BeforeAll
  void start(@TempDir Path data) throws IOException {
    spark = PySpark.install(PySpark.DOCUMENTED_VERSION);
    cluster = LocalCluster.startWithSql(data, 1, "--demo");
  }

  @AfterAll
  void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void pythonPackageTestsAndManualExamplesPass() {
    assertThat(spark.passTests(cluster)).doesNotContain("skipped");
  }

  @Test
  @Tag("nightly")
  void tablesFromMySqlBehaveLikeTheirParquetCopy() {
    spark.passNightlyTests("test_everyday.py", cluster, Map.of());
  }

  @Test
  @Tag("nightly")
  void sessionWorksInSparkConnectClient() {
    spark.passNightlyTests(
        "test_connect.py", cluster, Map.of("PYSPARK_CLIENT", spark.installConnect().toString()));
  }

  @Test
  @Tag("nightly")
  void columnsHaveTypesAndValuesOfJdbcSourceOnMySql() throws Exception {
    Path driver = Path.of(Driver.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    ReferenceServer mysql = ReferenceServer.newMySql();
    try {
      spark.passNightlyTests(
          "test_jdbc.py",
          cluster,
          Map.of("MYSQL_PORT", String.valueOf(mysql.port()), "MYSQL_DRIVER", driver.toString()));
    } finally {
      mysql.kill();
    }
  }

  @Test
  @Tag("nightly")
  void notebooksRunWithoutErrors() throws Exception {
    spark.runNotebooks(cluster);
  }
}
