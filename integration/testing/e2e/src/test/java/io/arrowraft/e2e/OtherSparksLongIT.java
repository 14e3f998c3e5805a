package io.arrowraft.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.spark.version.SupportedSpark;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the checks of {@link PySparkIT} with the same jar on the older supported Spark versions. */
@Tag("nightly")
class OtherSparksLongIT {
  @TempDir private Path data;

  @Test
  void sparkOfTheBuildPassesAllTests() throws Exception {
    PySpark spark = PySpark.install(PySpark.COMPILED_VERSION);
    try (LocalCluster cluster = LocalCluster.startWithSql(data, 1, "--demo")) {
      assertThat(spark.passTests(cluster)).doesNotContain("skipped");
      spark.runNotebooks(cluster);
    }
  }

  @Test
  void oldestSparkPassesAllTestsExceptSkippedChangelogTest() throws Exception {
    PySpark spark = PySpark.install(SupportedSpark.OLDEST);
    try (LocalCluster cluster = LocalCluster.startWithSql(data, 1, "--demo")) {
      assertThat(spark.passTests(cluster)).contains(" 1 skipped");
      spark.passNightlyTests("test_everyday.py", cluster, Map.of());
      // Delta Lake has no release for the newest Spark.
      spark.passNightlyTests("test_delta.py", cluster, Map.of());
    }
  }
}
