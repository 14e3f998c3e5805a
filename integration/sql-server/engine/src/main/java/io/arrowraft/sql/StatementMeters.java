package io.arrowraft.sql;

import io.arrowraft.sql.error.SqlError;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/** Measures statements by kind. Thread-safe. */
final class StatementMeters {
  /** The label of a statement in the metrics. */
  enum Kind {
    QUERY,
    WRITE,
    COMMIT,
    DDL,
    OTHER
  }

  private final Map<Kind, Timer> durations = new EnumMap<>(Kind.class);
  private final MeterRegistry meters;
  private final Counter retries;

  StatementMeters(MeterRegistry meters) {
    this.meters = meters;
    for (Kind kind : Kind.values()) {
      durations.put(
          kind,
          Timer.builder("arrowraft_sql_statement_seconds")
              .description("Duration of SQL statements, including the time to send their results.")
              .tag("kind", kind.name().toLowerCase(Locale.ROOT))
              .serviceLevelObjectives(
                  IntStream.of(1, 2, 5, 10, 25, 100, 500, 2_000, 10_000, 60_000)
                      .mapToObj(Duration::ofMillis)
                      .toArray(Duration[]::new))
              .register(meters));
    }
    // An alert would miss the first error if its counter appeared only then.
    List.of(SqlError.INTERNAL, SqlError.COMMIT_OUTCOME_UNKNOWN, SqlError.CLUSTER_UNAVAILABLE)
        .forEach(this::errors);
    retries =
        Counter.builder("arrowraft_sql_statement_retries_total")
            .description(
                "Autocommit statements that the server retried after a conflict or a schema change.")
            .register(meters);
  }

  void onFinish(Kind kind, Duration elapsed) {
    durations.get(kind).record(elapsed);
  }

  void onRetry() {
    retries.increment();
  }

  void onError(SqlError error) {
    errors(error).increment();
  }

  private Counter errors(SqlError error) {
    return Counter.builder("arrowraft_sql_errors_total")
        .description("SQL statements that failed, by error.")
        .tag("error", error.name().toLowerCase(Locale.ROOT))
        .register(meters);
  }
}
