package io.arrowraft.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the checks of {@link PySparkIT} with the same jar on the previous and the next Spark
 * version.
 */
@Tag("nightly")
class OtherSparksLongIT {
  @TempDir private Path data;

  @Test
  void newerSparkPassesAllTests() throws IOException {
    PySpark spark = PySpark.install("4.3");
    try (LocalCluster cluster = LocalCluster.startWithSql(data, 1, "--demo")) {
      assertThat(spark.passTests(cluster)).doesNotContain("skipped");
      spark.runNotebooks(cluster);
    }
  }

  @Test
  void olderSparkPassesAllTestsExceptSkippedChangelogTest() throws IOException {
    PySpark spark = PySpark.install("4.1");
    try (LocalCluster cluster = LocalCluster.start(data, 1, "--demo")) {
      assertThat(spark.passTests(cluster)).contains(" 1 skipped");
    }
  }
}
