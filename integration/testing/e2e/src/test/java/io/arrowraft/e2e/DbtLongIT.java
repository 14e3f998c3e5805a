package io.arrowraft.e2e;

import static org.assertj.core.api.Assertions.assertThat;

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
  private static final Path HOME = LocalCluster.launcher().getParent();
  private static final Path PROJECT = HOME.resolve("spark-connector/python/tests/dbt");

  @Test
  void buildsSeedsViewsTablesIncrementalModelsAndSnapshotsRepeatedly(
      @TempDir Path data, @TempDir Path folder) throws IOException {
    Path environment = TestCache.folder("dbt");
    String python = environment.resolve("bin/python").toString();
    ClientProgram.copy(PROJECT, folder);
    ClientProgram.require("dbt", folder, List.of("python3", "-m", "venv", environment.toString()));
    ClientProgram.require(
        "dbt",
        folder,
        List.of(
            python,
            "-m",
            "pip",
            "install",
            "--quiet",
            HOME.resolve("spark-connector/python").toString(),
            "pyspark==" + PySpark.DOCUMENTED_VERSION + ".*",
            "dbt-core==1.10.*",
            "dbt-spark==1.9.*"));
    try (LocalCluster cluster = LocalCluster.start(data, 1)) {
      ClientProgram.Outcome run =
          ClientProgram.run(
              folder, List.of(python, "check.py"), Map.of("ARROWRAFT_PD", cluster.pdAddress()));
      assertThat(run.exitCode()).as(run.output()).isZero();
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
