package io.arrowraft.rpc.http;

import io.micrometer.core.instrument.MeterRegistry;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A node's metrics registry and its Prometheus exporter.
 *
 * @param meters the registry
 * @param exposition renders all metrics in the Prometheus text format
 * @param diagnostics renders the versions, the threads and the recent log of the process as JSON
 */
public record Telemetry(
    MeterRegistry meters, Supplier<String> exposition, Supplier<String> diagnostics) {
  public Telemetry {
    Objects.requireNonNull(meters, "meters");
    Objects.requireNonNull(exposition, "exposition");
  }

  /** Creates telemetry with empty diagnostics. */
  public Telemetry(MeterRegistry meters, Supplier<String> exposition) {
    this(meters, exposition, () -> "{}");
  }

  /** Serves {@code GET /diagnostics} on the calling thread, because the node's own may be stuck. */
  public HttpRoutes.Route diagnosticsRoute() {
    return (request, parts) ->
        CompletableFuture.completedFuture(HttpResult.json(diagnostics.get()));
  }

  /** Returns telemetry whose metrics are only read in-process and are not exported. */
  public static Telemetry unexposed(MeterRegistry meters) {
    return new Telemetry(meters, () -> "");
  }
}
