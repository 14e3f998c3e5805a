package io.arrowraft.function.time;

import io.arrowraft.table.ZeroDates;
import java.time.ZoneOffset;
import org.jspecify.annotations.Nullable;

/**
 * A date that was read from a string.
 *
 * @param datetime the written date and time, in microseconds since 1970
 * @param offset null if the string has none
 */
record ParsedDate(long datetime, boolean hasTime, @Nullable ZoneOffset offset) {
  boolean isZero() {
    return DateCasts.date(datetime) == ZeroDates.DAYS;
  }

  long toLocal(Zone session) {
    return offset == null ? datetime : session.toLocal(datetime - Zone.micros(offset));
  }

  long toInstant(Zone session) {
    if (isZero()) {
      return ZeroDates.MICROS;
    }
    return offset == null ? session.toInstantOrGapEnd(datetime) : datetime - Zone.micros(offset);
  }
}
