package io.arrowraft.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.testkit.PythonEnvironment;
import io.arrowraft.testkit.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the dbt project in {@code spark-connector/python/tests/dbt}, which the manual describes. */
@Tag("nightly")
class DbtLongIT {
  private static final Path HOME = SourceTree.root();
  private static final Path PROJECT = HOME.resolve("spark-connector/python/tests/dbt");

  @Test
  void buildsSeedsViewsTablesIncrementalModelsAndSnapshotsRepeatedly(
      @TempDir Path data, @TempDir Path folder) throws IOException {
    PythonEnvironment environment =
        PythonEnvironment.named("dbt")
            .install(
                HOME.resolve("spark-connector/python"),
                "pyspark==" + PySpark.DOCUMENTED_VERSION + ".*",
                "dbt-core==1.10.*",
                "dbt-spark==1.9.*");
    ClientProgram.copy(PROJECT, folder);
    try (LocalCluster cluster = LocalCluster.start(data, 1)) {
      environment
          .python()
          .in(folder)
          .withEnvironment(Map.of("ARROWRAFT_PD", cluster.pdAddress()))
          .run("check.py")
          .success();
    }
  }

  @Test
  void manualShowsTheTestedFiles() throws IOException {
    String page = Files.readString(HOME.resolve("integration/docs/spark/dbt.md"));
    for (String file :
        List.of(
            "profiles.yml",
            "dbt_project.yml",
            "macros/arrowraft.sql",
            "models/current_orders.sql")) {
      assertThat(page).containsIgnoringWhitespaces(Files.readString(PROJECT.resolve(file)));
    }
  }
}
