package io.arrowraft.rpc.http;

import io.micrometer.core.instrument.MeterRegistry;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * A node's metrics registry and its Prometheus exporter.
 *
 * @param meters the registry
 * @param exposition renders all metrics in the Prometheus text format
 */
public record Telemetry(MeterRegistry meters, Supplier<String> exposition) {
  public Telemetry {
    Objects.requireNonNull(meters, "meters");
    Objects.requireNonNull(exposition, "exposition");
  }

  /** Returns telemetry whose metrics are only read in-process and are not exported. */
  public static Telemetry unexposed(MeterRegistry meters) {
    return new Telemetry(meters, () -> "");
  }
}
