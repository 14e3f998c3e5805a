package io.arrowraft.keys;

import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;

/**
 * A half-open range of keys, {@code [start, end)}.
 *
 * @param start inclusive; empty for the beginning of the key space
 * @param end exclusive; empty for the end of the key space
 */
public record KeyRange(Bytes start, Bytes end) {
  /** The range that covers the whole key space. */
  public static final KeyRange ALL = new KeyRange(Bytes.EMPTY, Bytes.EMPTY);

  public KeyRange {
    Objects.requireNonNull(start, "start");
    Objects.requireNonNull(end, "end");
  }

  /** Creates a range without copying the arrays. The caller must not modify them afterwards. */
  public static KeyRange of(byte[] start, byte[] end) {
    return new KeyRange(Bytes.wrap(start), Bytes.wrap(end));
  }

  /** Returns the range that contains only {@code key}. */
  public static KeyRange point(byte[] key) {
    return point(Bytes.wrap(key));
  }

  /** Returns the range that contains only {@code key}. */
  public static KeyRange point(Bytes key) {
    return new KeyRange(key, key.next());
  }

  /** Returns the range of all keys that begin with {@code prefix}. */
  public static KeyRange prefix(byte[] prefix) {
    return new KeyRange(Bytes.copyOf(prefix), prefixEnd(prefix));
  }

  /**
   * Returns the smallest key greater than every key that begins with {@code prefix}, or an empty
   * key if there is none.
   */
  public static Bytes prefixEnd(byte[] prefix) {
    for (int i = prefix.length - 1; i >= 0; i--) {
      if (prefix[i] != (byte) 0xFF) {
        byte[] end = Arrays.copyOf(prefix, i + 1);
        end[i]++;
        return Bytes.wrap(end);
      }
    }
    return Bytes.EMPTY;
  }

  /** Returns whether the range contains no keys. */
  public boolean isEmpty() {
    return !end.isEmpty() && start.compareTo(end) >= 0;
  }

  public boolean contains(Bytes key) {
    return contains(key.unsafeArray());
  }

  public boolean contains(byte[] key) {
    return Arrays.compareUnsigned(key, start.unsafeArray()) >= 0
        && (end.isEmpty() || Arrays.compareUnsigned(key, end.unsafeArray()) < 0);
  }

  /**
   * Returns this range clipped to {@code other}. If they do not overlap, the result {@link #isEmpty
   * is empty}.
   */
  public KeyRange within(KeyRange other) {
    Bytes from = start.compareTo(other.start) >= 0 ? start : other.start;
    boolean endsFirst = !end.isEmpty() && (other.end.isEmpty() || end.compareTo(other.end) <= 0);
    return new KeyRange(from, endsFirst ? end : other.end);
  }

  /** Returns the intersection of the two ranges, or an empty optional if they do not overlap. */
  public Optional<KeyRange> intersection(KeyRange other) {
    KeyRange both = within(other);
    return both.isEmpty() ? Optional.empty() : Optional.of(both);
  }
}
