package io.arrowraft.sql.execute.route;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.EnumMap;
import java.util.Map;

/** Counts queries by route. Thread-safe. */
final class RouteMeters {
  private final Map<Route, Counter> started = new EnumMap<>(Route.class);
  private final Counter fallbacks;

  RouteMeters(MeterRegistry meters) {
    for (Route route : Route.values()) {
      started.put(
          route,
          Counter.builder("arrowraft_sql_queries_total")
              .description("Queries that started on each route.")
              .tag("route", route.label())
              .register(meters));
    }
    fallbacks =
        Counter.builder("arrowraft_sql_spark_fallbacks_total")
            .description("Queries that reached the memory limit and were restarted on Spark.")
            .register(meters);
  }

  void onStart(Route route) {
    started.get(route).increment();
  }

  void onFallback() {
    fallbacks.increment();
  }
}
