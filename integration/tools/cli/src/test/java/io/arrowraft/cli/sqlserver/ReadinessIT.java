package io.arrowraft.cli.sqlserver;

import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.cli.OneStoreCluster;
import io.arrowraft.cli.process.ProcessMeters;
import io.arrowraft.config.Configuration;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.testkit.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the probes of running servers. */
@Timeout(180)
class ReadinessIT {
  private static final Duration WAIT_TIMEOUT = Duration.ofMinutes(2);
  private static final Configuration SETTINGS =
      SqlFixture.settings()
          .with(SqlSettings.STATUS_PORT, 0)
          .with(SqlSettings.SHUTDOWN_GRACE, Duration.ofMinutes(10));

  @Test
  void probedServerIsUnreadyButLiveDuringTheGracePeriod() throws Exception {
    SqlServerProcess server = SqlServerProcess.start(SETTINGS, ProcessMeters.prometheus());
    String address = server.statusAddress();
    assertThat(get(address, "/ready")).startsWith("HTTP/1.1 200");
    Thread stopping =
        new Thread(
            new FutureTask<>(
                () -> {
                  server.shutDown();
                  return null;
                }));

    stopping.start();

    await("unready", WAIT_TIMEOUT).until(() -> get(address, "/ready").contains("shutting down"));
    assertThat(get(address, "/status")).startsWith("HTTP/1.1 503");
    assertThat(get(address, "/live")).startsWith("HTTP/1.1 200");
    stopping.interrupt();
    stopping.join();
  }

  @Test
  void serverThatIsNotProbedSkipsTheGracePeriod() throws Exception {
    SqlServerProcess.start(SETTINGS, ProcessMeters.prometheus()).shutDown();
  }

  @Test
  void hidesTheValuesOfSparkProperties() {
    Configuration settings =
        SETTINGS.with(SqlSettings.SPARK_PROPERTIES, List.of("spark.token=canary"));
    try (SqlServerProcess server = SqlServerProcess.start(settings, ProcessMeters.prometheus())) {
      for (String path : List.of("/config", "/config/settings")) {
        assertThat(get(server.statusAddress(), path))
            .contains("spark.token")
            .doesNotContain("canary");
      }
    }
  }

  @Test
  @Tag("nightly")
  void serversReportWhatTheyCannotReach(@TempDir Path directory) {
    try (OneStoreCluster cluster = new OneStoreCluster(directory);
        SqlServerProcess server =
            SqlServerProcess.start(
                SETTINGS.with(SqlSettings.PD_ENDPOINTS, List.of(cluster.pdAddress())),
                ProcessMeters.prometheus())) {
      String sql = server.statusAddress();
      String store = cluster.storeStatusAddress();
      for (String address : List.of(cluster.pdAddress(), store, sql)) {
        await(address, WAIT_TIMEOUT).until(() -> get(address, "/ready").startsWith("HTTP/1.1 200"));
      }

      cluster.stopPd();

      await("the SQL server", WAIT_TIMEOUT)
          .until(() -> get(sql, "/ready").contains("unable to get a timestamp"));
      await("the store", WAIT_TIMEOUT)
          .until(() -> get(store, "/ready").contains("heartbeat to the placement driver"));
      assertThat(List.of(get(sql, "/live"), get(store, "/live")))
          .allMatch(response -> response.startsWith("HTTP/1.1 200"));
    }
  }

  @Test
  @Tag("nightly")
  void waitsForStoreIfFirstReadOfCatalogTimesOut(@TempDir Path directory) throws Exception {
    int port = FreePorts.one();
    try (OneStoreCluster cluster = new OneStoreCluster(directory)) {
      cluster.stopStore();
      Configuration settings =
          SETTINGS
              .with(SqlSettings.PD_ENDPOINTS, List.of(cluster.pdAddress()))
              .with(SqlSettings.STATUS_PORT, port);
      FutureTask<SqlServerProcess> starting =
          new FutureTask<>(() -> SqlServerProcess.start(settings, ProcessMeters.prometheus()));
      new Thread(starting).start();
      await("the first timeout", WAIT_TIMEOUT)
          .until(() -> starting.isDone() || isWaitingForCluster(port));

      cluster.startStore();

      try (SqlServerProcess server = starting.get()) {
        assertThat(get(server.statusAddress(), "/ready")).startsWith("HTTP/1.1 200");
      }
    }
  }

  private static boolean isWaitingForCluster(int port) {
    try {
      return get("127.0.0.1:" + port, "/ready").contains("waiting for the cluster");
    } catch (UncheckedIOException notListening) {
      return false;
    }
  }

  private static String get(String address, String path) {
    try (Socket socket = new Socket("127.0.0.1", Integer.parseInt(address.split(":", -1)[1]))) {
      socket.setSoTimeout(20_000);
      // HAProxy's default request has no Host header.
      socket
          .getOutputStream()
          .write(("GET " + path + " HTTP/1.0\r\n\r\n").getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
