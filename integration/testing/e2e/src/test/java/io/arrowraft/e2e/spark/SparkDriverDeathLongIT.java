package io.arrowraft.e2e.spark;

import static io.arrowraft.testkit.Waiting.awaitCondition;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.embedded.EmbeddedCluster;
import io.arrowraft.embedded.EmbeddedOptions;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.testkit.ChildJvm;
import io.arrowraft.testkit.RunningProgram;
import java.nio.file.Path;
import java.time.Duration;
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
      RunningProgram driver = startQuery(cluster.pdAddress());
      Timestamp reading;
      try {
        driver.awaitLine(line -> line.contains(SlowQuery.READS), TIMEOUT);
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
        driver.kill();
      }

      awaitCondition(
          "the safe point to pass the killed driver's timestamp",
          TIMEOUT,
          () ->
              Optional.of(OldRows.safePoint(client))
                  .filter(safePoint -> safePoint <= reading.value())
                  .map(safePoint -> safePoint + " is not past " + reading.value()));
    }
  }

  private RunningProgram startQuery(String pdAddress) {
    return ChildJvm.of(SlowQuery.class, "-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")
        .start(pdAddress, SAFE_POINT_TTL_SECONDS);
  }
}
