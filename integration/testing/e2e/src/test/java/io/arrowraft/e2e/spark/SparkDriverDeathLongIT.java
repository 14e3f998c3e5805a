package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.e2e.ConditionPoller;
import io.arrowraft.embedded.EmbeddedCluster;
import io.arrowraft.embedded.EmbeddedOptions;
import io.arrowraft.keys.Timestamp;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills a Spark driver while its query is reading. */
@Tag("nightly")
class SparkDriverDeathLongIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final int SAFE_POINT_TTL_SECONDS = 3;

  @TempDir private Path directory;

  @Test
  void garbageCollectionResumesAfterKilledDriversSafePointExpires() throws Exception {
    try (EmbeddedCluster cluster =
            EmbeddedCluster.start(
                EmbeddedOptions.defaults(directory.resolve("cluster")).withStores(1));
        AsyncClient client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()))) {
      OldRows.load(client);
      Process driver = startQuery(cluster.pdAddress());
      Timestamp reading;
      try {
        awaitReading(driver);
        OldRows.enableAggressiveGc(cluster);
        reading = client.await(client.timestamp());
        // Wait longer than the time to live of a service safe point that is not renewed.
        client.await(
            client
                .transactions()
                .after(Timestamp.of(reading.physicalMillis() + 2_000L * SAFE_POINT_TTL_SECONDS, 0)),
            TIMEOUT);
        assertThat(OldRows.safePoint(client)).isLessThan(reading.value());
      } finally {
        driver.destroyForcibly().waitFor();
      }

      ConditionPoller.awaitCondition(
          "the safe point to pass the killed driver's timestamp",
          TIMEOUT,
          () ->
              Optional.of(OldRows.safePoint(client))
                  .filter(safePoint -> safePoint <= reading.value())
                  .map(safePoint -> safePoint + " is not past " + reading.value()));
    }
  }

  private Path output() {
    return directory.resolve("driver.txt");
  }

  private Process startQuery(String pdAddress) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    // The child JVM needs the same --add-opens options for Spark.
    command.addAll(
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
            .filter(argument -> argument.startsWith("--add-opens"))
            .toList());
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(SlowQuery.class.getName(), pdAddress, "" + SAFE_POINT_TTL_SECONDS));
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(output().toFile())
        .start();
  }

  private void awaitReading(Process driver) {
    ConditionPoller.awaitCondition(
        "the query to start reading",
        TIMEOUT,
        () -> {
          String driverOutput = driverOutput();
          if (!driver.isAlive()) {
            throw new IllegalStateException("the driver ended too soon: " + driverOutput);
          }
          return driverOutput.contains(SlowQuery.READS)
              ? Optional.empty()
              : Optional.of(driverOutput);
        });
  }

  private String driverOutput() {
    try {
      return Files.readString(output());
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
