package io.arrowraft.spark.write.transaction;

import io.arrowraft.table.Struct;
import io.arrowraft.table.Variant;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Collection;
import java.util.Map;
import org.apache.spark.sql.catalyst.expressions.XXH64;
import org.apache.spark.unsafe.Platform;

/**
 * A 64-bit checksum of the rows that a task attempt received. It is the same in every JVM and does
 * not depend on the order of the rows, which a shuffle does not preserve.
 */
final class InputDigest {
  /** The operation applied to a row. */
  enum Action {
    INSERT,
    UPSERT,
    UPDATE,
    DELETE
  }

  private static final long STRING_MULTIPLIER = 0x9E3779B97F4A7C15L;

  private long sum;

  /**
   * Adds a row to the checksum.
   *
   * @param rowId empty for a new row
   * @param values empty for a delete
   */
  void add(Action action, Object[] rowId, Object[] values) {
    sum += hashAll(values, hashAll(rowId, action.name().hashCode()));
  }

  long value() {
    return sum;
  }

  private static long hashAll(Object[] values, long seed) {
    long hash = seed;
    for (Object value : values) {
      hash = value == null ? XXH64.hashInt(0, hash) : XXH64.hashLong(bits(value), hash);
    }
    return hash;
  }

  private static long bits(Object value) {
    if (value instanceof Long || value instanceof Integer) {
      return ((Number) value).longValue();
    }
    if (value instanceof String string) {
      long hash = string.length();
      for (int i = 0; i < string.length(); i++) {
        hash = Long.rotateLeft((hash ^ string.charAt(i)) * STRING_MULTIPLIER, 29);
      }
      return hash;
    }
    if (value instanceof BigDecimal decimal) {
      return bits(decimal.unscaledValue().toByteArray());
    }
    if (value instanceof byte[] bytes) {
      return XXH64.hashUnsafeBytes(bytes, Platform.BYTE_ARRAY_OFFSET, bytes.length, 0);
    }
    if (value instanceof Number number) {
      return Double.doubleToLongBits(number.doubleValue());
    }
    if (value instanceof LocalDate date) {
      return date.toEpochDay();
    }
    if (value instanceof LocalDateTime time) {
      return bits(time.toInstant(ZoneOffset.UTC));
    }
    if (value instanceof Instant instant) {
      return XXH64.hashLong(instant.getEpochSecond(), instant.getNano());
    }
    if (value instanceof Collection<?> elements) {
      return hashAll(elements.toArray(), elements.size());
    }
    if (value instanceof Map<?, ?> map) {
      return XXH64.hashLong(bits(map.keySet()), bits(map.values()));
    }
    if (value instanceof Struct struct) {
      return bits(struct.values());
    }
    if (value instanceof Variant variant) {
      return XXH64.hashLong(bits(variant.metadata()), bits(variant.value()));
    }
    return bits(value.toString());
  }
}
