package io.arrowraft.function.stored;

import io.arrowraft.function.CallEnvironment;
import io.arrowraft.function.EvaluationError;
import java.time.Instant;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The inputs and the budget of one evaluation. The limits are constants, because all writers must
 * accept the same rows.
 */
final class RowEvaluation implements CallEnvironment {
  /** Many times the size of the largest row. */
  private static final long RESERVED_BYTES_LIMIT = 64 << 20;

  private static final long STEPS_MAX = 200_000_000;

  private final Object[] values;
  private final @Nullable WriteContext context;
  private long reservedBytes;
  private long steps;

  RowEvaluation(Object[] values, @Nullable WriteContext context) {
    this.values = values;
    this.context = context;
  }

  /** Returns the canonical value of a column. */
  @Nullable Object column(int position) {
    return values[position];
  }

  Instant now() {
    return Objects.requireNonNull(context).now();
  }

  UUID nextUuid() {
    return Objects.requireNonNull(Objects.requireNonNull(context).uuids()).get();
  }

  /** Discards a warning. The conditions that fail a write have the severity of an error. */
  @Override
  public void warn(EvaluationError condition, String message) {}

  @Override
  public void charge(long count) {
    if (count > STEPS_MAX - steps) {
      throw EvaluationError.INVALID_VALUE.exception("it takes more than %d steps", STEPS_MAX);
    }
    steps += count;
  }

  @Override
  public void chargeCacheable(long count) {}

  @Override
  public void reserve(long bytes) {
    if (bytes > RESERVED_BYTES_LIMIT - reservedBytes) {
      throw EvaluationError.VALUE_TOO_LONG.exception(
          "the size of its values exceeds the limit of %d bytes", RESERVED_BYTES_LIMIT);
    }
    reservedBytes += bytes;
  }

  long reservedBytes() {
    return reservedBytes;
  }

  /** Releases the reservations that were made since {@link #reservedBytes} returned a value. */
  void releaseTo(long bytes) {
    reservedBytes = bytes;
  }
}
