package io.arrowraft.table;

import io.arrowraft.table.error.SchemaException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.Objects;
import java.util.Optional;

/**
 * The clause {@code ON UPDATE CURRENT_TIMESTAMP}: a write that changes a row, and does not assign
 * this column, sets it to the current time.
 *
 * @param fractionalDigits the digits of the seconds that are kept, from 0 to 6
 * @param zone the time zone for a TIMESTAMP_NTZ column, unless the writer has a session time zone
 */
public record OnUpdate(int fractionalDigits, ZoneId zone) {
  private static final int[] NANOS_PER_UNIT = {
    1_000_000_000, 100_000_000, 10_000_000, 1_000_000, 100_000, 10_000, 1_000
  };

  public OnUpdate {
    Objects.requireNonNull(zone, "zone");
    if (fractionalDigits < 0 || fractionalDigits >= NANOS_PER_UNIT.length) {
      throw new SchemaException(
          "A time has 0 to 6 fractional digits, not " + fractionalDigits + ".");
    }
  }

  /** Returns the canonical value of a time for a column of the given type. */
  public Object valueAt(Instant now, Optional<ZoneId> sessionZone, DataType type) {
    Instant time = now.minusNanos(now.getNano() % NANOS_PER_UNIT[fractionalDigits]);
    return type.kind() == DataType.Kind.TIMESTAMP_NTZ
        ? LocalDateTime.ofInstant(time, sessionZone.orElse(zone))
        : time;
  }
}
