package io.arrowraft.keys;

import java.util.Comparator;

/**
 * A cluster-wide timestamp, consisting of physical milliseconds since the epoch and a logical
 * counter. {@link Timestamps} defines the layout.
 *
 * @param value the 64-bit value, compared as unsigned
 */
public record Timestamp(long value) implements Comparable<Timestamp> {
  private static final Comparator<Timestamp> ORDER =
      Comparator.comparing(Timestamp::value, Long::compareUnsigned);

  /** The smallest timestamp. */
  public static final Timestamp ZERO = new Timestamp(0);

  /** The largest timestamp. A read at this timestamp sees the newest versions. */
  public static final Timestamp MAX = new Timestamp(-1L);

  /**
   * Creates a timestamp from its physical and logical parts.
   *
   * @param logical the logical counter, which must fit in 18 bits
   */
  public static Timestamp of(long physicalMillis, long logical) {
    if (physicalMillis < 0 || physicalMillis > Timestamps.physicalMillis(-1L)) {
      throw new IllegalArgumentException(
          "The physical part of the timestamp is out of range: " + physicalMillis);
    }
    if (logical < 0 || logical >= Timestamps.LOGICAL_COUNT) {
      throw new IllegalArgumentException(
          "The logical part of the timestamp is out of range: " + logical);
    }
    return new Timestamp(Timestamps.of(physicalMillis, logical));
  }

  public long physicalMillis() {
    return Timestamps.physicalMillis(value);
  }

  public long logical() {
    return Timestamps.logical(value);
  }

  /** Returns the timestamp immediately after this one. */
  public Timestamp next() {
    return new Timestamp(value + 1);
  }

  /** Returns the timestamp immediately before this one. */
  public Timestamp previous() {
    return new Timestamp(value - 1);
  }

  public boolean isAfter(Timestamp other) {
    return compareTo(other) > 0;
  }

  @Override
  public int compareTo(Timestamp other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return Long.toUnsignedString(value);
  }
}
