package io.arrowraft.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.e2e.ClientProgram.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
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
    Path environment = TestCache.folder("pyspark-4.1-comet");
    String python = environment.resolve("bin/python").toString();
    Path jar = environment.resolve(ARTIFACT + "-" + VERSION + ".jar");
    ClientProgram.require(
        "Comet", folder, List.of("python3", "-m", "venv", environment.toString()));
    ClientProgram.require(
        "Comet", folder, List.of(python, "-m", "pip", "install", "--quiet", "pyspark==4.1.*"));
    if (!Files.exists(jar)) {
      ClientProgram.require(
          "Comet",
          folder,
          List.of(
              "mvn",
              "--quiet",
              "dependency:copy",
              "-Dartifact=org.apache.datafusion:" + ARTIFACT + ":" + VERSION,
              "-DoutputDirectory=" + environment));
    }
    Path script =
        LocalCluster.launcher().resolveSibling("integration/benchmarks/bench/spark/tpch.py");

    Outcome run;
    try (LocalCluster cluster = LocalCluster.start(data, 1, "--demo=0.01")) {
      run =
          ClientProgram.run(
              folder,
              List.of(
                  python,
                  script.toString(),
                  "--comet=" + jar,
                  "--pd=" + cluster.pdAddress(),
                  "--warmups=0",
                  "--rounds=1"),
              Map.of("PYTHONDONTWRITEBYTECODE", "1"));
    }

    assertThat(run.exitCode()).as(run.output()).isZero();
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
