package io.arrowraft.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.ProgramResult;
import io.arrowraft.testkit.PythonEnvironment;
import io.arrowraft.testkit.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the TPC-H benchmark script with Apache DataFusion Comet. The script fails if a result
 * differs from that of Spark on Parquet.
 */
@Tag("nightly")
class CometIT {
  private static final String ARTIFACT = "comet-spark-spark4.1_2.13";
  private static final String VERSION = "1.2.0";

  /** One row of the script's table of totals. */
  private record Totals(
      long cometOperators, long rowsScanned, long rowsFromChunks, long rowsSent, long joinKeys) {
    static Totals of(String system, String output) {
      String prefix = "| " + system + " | ";
      String row = output.lines().filter(line -> line.startsWith(prefix)).findFirst().orElseThrow();
      long[] cells =
          Arrays.stream(row.substring(prefix.length()).split("[ |]+"))
              .mapToLong(Long::parseLong)
              .toArray();
      return new Totals(cells[0], cells[1], cells[2], cells[3], cells[4]);
    }
  }

  @Test
  @Timeout(1800)
  void tpchUnderCometKeepsResultsPushdownAndJoinKeys(@TempDir Path data) throws IOException {
    Path folder = Files.createDirectories(Path.of("target", "comet").toAbsolutePath());
    PythonEnvironment environment =
        PythonEnvironment.named("pyspark-4.1-comet").install("pyspark==4.1.*");
    Path jar = environment.home().resolve(ARTIFACT + "-" + VERSION + ".jar");
    if (!Files.exists(jar)) {
      Program.installed("mvn")
          .in(folder)
          .runOrSkip(
              "--quiet",
              "dependency:copy",
              "-Dartifact=org.apache.datafusion:" + ARTIFACT + ":" + VERSION,
              "-DoutputDirectory=" + environment.home());
    }
    Path script = SourceTree.resolve("integration/benchmarks/bench/spark/tpch.py");

    ProgramResult run;
    try (LocalCluster cluster = LocalCluster.start(data, 1, "--demo=0.01")) {
      run =
          environment
              .python()
              .in(folder)
              .run(
                  script,
                  "--comet=" + jar,
                  "--pd=" + cluster.pdAddress(),
                  "--warmups=0",
                  "--rounds=1");
    }

    run.success();
    assertThat(run.output()).contains("| Q22 |");
    Totals plain = Totals.of("Arrowraft", run.output());
    Totals comet = Totals.of("Arrowraft with Comet", run.output());
    assertThat(plain.cometOperators()).isZero();
    assertThat(comet.cometOperators()).as(run.output()).isGreaterThan(22 * 5);
    assertThat(comet.rowsFromChunks()).as(run.output()).isPositive();
    assertThat(comet.rowsSent()).as(run.output()).isLessThan(comet.rowsScanned() / 2);
    assertThat(comet.joinKeys()).as(run.output()).isGreaterThan(plain.joinKeys() / 2);
  }
}
