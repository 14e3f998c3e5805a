package io.arrowraft.rpc.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.runtime.TimeSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HealthProbesTest implements TimeSource {
  private final List<CompletableFuture<Optional<String>>> checks = new ArrayList<>();
  private final HttpRoutes routes =
      new HealthProbes(this::check, this).addTo(HttpRoutes.builder()).build();
  private long seconds;

  @Test
  void unreadyProcessIsLiveAndReportsTheReason() {
    CompletableFuture<HttpResult> ready = get("/ready");
    checks.get(0).complete(Optional.of("Starting."));

    assertThat(ready.join().status()).isEqualTo(503);
    assertThat(ready.join().body()).isEqualTo("{\"ready\":false,\"reason\":\"Starting.\"}\n");
    assertThat(get("/live").join().status()).isEqualTo(200);
  }

  @Test
  void hungCheckIsNotRepeatedAndFailsReadinessBeforeLiveness() {
    assertThat(get("/live").join().status()).isEqualTo(200);
    seconds = 2;
    assertThat(get("/ready").join().body()).contains("has not responded for 2 s");
    assertThat(get("/live").join().status()).isEqualTo(200);
    seconds = 61;
    assertThat(get("/live").join().status()).isEqualTo(503);
    assertThat(checks).hasSize(1);

    checks.get(0).complete(Optional.empty());
    assertThat(get("/live").join().status()).isEqualTo(200);
  }

  private CompletableFuture<Optional<String>> check() {
    checks.add(new CompletableFuture<>());
    return checks.get(checks.size() - 1);
  }

  private CompletableFuture<HttpResult> get(String path) {
    return routes.handle(HttpRequest.of("GET", path, "")).toCompletableFuture();
  }

  @Override
  public long nanos() {
    return TimeUnit.SECONDS.toNanos(seconds);
  }

  @Override
  public long wallMillis() {
    return 0;
  }
}
