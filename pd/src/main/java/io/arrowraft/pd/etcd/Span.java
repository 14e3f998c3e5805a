package io.arrowraft.pd.etcd;

import com.google.protobuf.ByteString;

/**
 * A key range of an etcd request, from {@code start} (inclusive) to {@code end} (exclusive).
 *
 * @param end the exclusive end, or null if unbounded
 */
public record Span(ByteString start, ByteString end) {
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  /**
   * Converts the key and range end of a request to a span.
   *
   * @param rangeEnd empty for a single key, or a zero byte for all keys from {@code key} on
   */
  public static Span of(ByteString key, ByteString rangeEnd) {
    if (rangeEnd.isEmpty()) {
      return new Span(key, key.concat(ZERO));
    }
    return new Span(key, rangeEnd.equals(ZERO) ? null : rangeEnd);
  }

  /** Returns whether the span contains no keys. */
  boolean isEmpty() {
    return end != null && compare(start, end) >= 0;
  }

  public boolean contains(ByteString key) {
    return compare(key, start) >= 0 && (end == null || compare(key, end) < 0);
  }

  private static int compare(ByteString a, ByteString b) {
    return ByteString.unsignedLexicographicalComparator().compare(a, b);
  }
}
