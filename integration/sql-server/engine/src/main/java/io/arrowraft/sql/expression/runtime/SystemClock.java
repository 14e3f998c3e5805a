package io.arrowraft.sql.expression.runtime;

import java.time.Instant;
import org.apache.spark.sql.catalyst.util.DateTimeUtils;

/** Implements {@code SYSDATE}, which reads the clock for each call. */
public final class SystemClock {
  private SystemClock() {}

  /** Returns the microseconds since 1970. */
  public static long micros() {
    return DateTimeUtils.instantToMicros(Instant.now());
  }
}
