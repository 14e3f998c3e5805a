package io.arrowraft.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.dashboard.main.DashboardExtension;
import io.arrowraft.pd.main.PdExtension;
import io.arrowraft.pd.main.PdProcess;
import io.arrowraft.pd.settings.PdConfig;
import io.arrowraft.rpc.http.HttpRequest;
import io.arrowraft.rpc.http.HttpResult;
import io.arrowraft.rpc.http.Telemetry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PdExtensionIT {
  private static final HttpRequest PAGE = HttpRequest.of("GET", "/dashboard", "");
  private static final HttpRequest PING = HttpRequest.of("GET", "/pd/api/v1/ping", "");

  @TempDir private Path directory;
  private final List<Throwable> faults = Collections.synchronizedList(new ArrayList<>());

  private PdProcess start() {
    return PdProcess.start(
        directory,
        PdConfig.defaults("127.0.0.1", 0),
        (component, cause) -> faults.add(cause),
        Telemetry.unexposed(new io.micrometer.core.instrument.simple.SimpleMeterRegistry()));
  }

  @Test
  void memberServesWhileItsExtensionStartsAndAfterItHasFailed() {
    CompletableFuture<PdExtension> starting = new CompletableFuture<>();
    try (PdProcess pd = start().extend(host -> starting.join())) {
      CompletableFuture<HttpResult> page = pd.http().handle(PAGE).toCompletableFuture();
      assertThat(pd.http().handle(PING).toCompletableFuture().join().status()).isEqualTo(200);

      starting.completeExceptionally(new NoClassDefFoundError("a library is missing"));

      assertThat(page)
          .failsWithin(Duration.ofMinutes(1))
          .withThrowableThat()
          .withMessageContaining("a library is missing");
      assertThat(pd.http().handle(PING).toCompletableFuture().join().status()).isEqualTo(200);
    }
    assertThat(faults).isEmpty();
  }

  @Test
  void dashboardOfAClusterWithoutStoresRespondsAndStopsWithTheMember() {
    try (PdProcess pd = start().extend(DashboardExtension::new)) {
      assertThat(pd.http().handle(PAGE).toCompletableFuture().join().body())
          .contains("The cluster has no stores.", "The catalog is unavailable");
    }
    assertThat(faults).isEmpty();
  }
}
