package io.arrowraft.function.stored;

import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The inputs of defaults that are not constant.
 *
 * @param now the value of {@code current_timestamp()}
 * @param uuids supplies a new value for each evaluation of {@code uuid()}; may be null if there is
 *     none
 * @param zone the time zone of the writer's session, if it has one
 */
public record WriteContext(Instant now, @Nullable Supplier<UUID> uuids, Optional<ZoneId> zone) {
  public WriteContext(Instant now, @Nullable Supplier<UUID> uuids) {
    this(now, uuids, Optional.empty());
  }
}
