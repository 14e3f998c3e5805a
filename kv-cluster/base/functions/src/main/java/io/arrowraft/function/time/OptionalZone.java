package io.arrowraft.function.time;

import io.arrowraft.function.Prepared;
import io.arrowraft.function.Text;
import org.jspecify.annotations.Nullable;

/**
 * A time zone that a user has named, as in {@code CONVERT_TZ}.
 *
 * @param zone null if the name is unknown
 */
public record OptionalZone(@Nullable Zone zone) implements Prepared {
  public static OptionalZone of(Text argument) {
    return new OptionalZone(Zone.find(argument).orElse(null));
  }

  @Override
  public long retainedBytes() {
    return zone == null ? 0 : zone.retainedBytes();
  }
}
