package io.arrowraft.kv.keyvalue;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import java.util.Objects;

/**
 * The key range and the timestamp interval of a change query. Immutable.
 *
 * @param start start key, inclusive; empty to start at the first key
 * @param end end key, exclusive; empty for no upper bound
 * @param after lower bound of the commit timestamp, exclusive; the GC safe point must not have
 *     passed it
 * @param upTo upper bound of the commit timestamp, inclusive
 * @param previousValues whether to also return the value that each change replaced
 * @param newestOnly whether to return only the last change of each key; its previous value is then
 *     the value as of {@code after}
 * @param from upper bound of the commit timestamp for the start key only; used to resume when a
 *     page ended partway through the versions of a key
 */
public record ChangeRange(
    Bytes start,
    Bytes end,
    Timestamp after,
    Timestamp upTo,
    boolean previousValues,
    boolean newestOnly,
    Timestamp from) {
  public ChangeRange {
    Objects.requireNonNull(start, "start");
    Objects.requireNonNull(end, "end");
    Objects.requireNonNull(from, "from");
    if (after.isAfter(upTo) || upTo.equals(Timestamp.MAX)) {
      throw new IllegalArgumentException(
          "Invalid change interval ("
              + after
              + ", "
              + upTo
              + "]: the end must not precede the start and must not be Timestamp.MAX");
    }
  }

  /**
   * Returns a query for all changes in a key range that were committed in {@code (after, upTo]}.
   */
  public static ChangeRange of(Bytes start, Bytes end, Timestamp after, Timestamp upTo) {
    return new ChangeRange(start, end, after, upTo, false, false, upTo);
  }

  /**
   * Returns a query for the state of a key range at a timestamp, including the transaction that
   * wrote each key.
   */
  public static ChangeRange state(Bytes start, Bytes end, Timestamp at) {
    return of(start, end, Timestamp.ZERO, at).newestOnes();
  }

  /** Returns a copy that also reads the replaced values. */
  public ChangeRange withPreviousValues() {
    return new ChangeRange(start, end, after, upTo, true, newestOnly, from);
  }

  /** Returns a copy that reads only the last change of each key. */
  public ChangeRange newestOnes() {
    return new ChangeRange(start, end, after, upTo, previousValues, true, from);
  }

  /**
   * Returns the remainder of this range, starting at the changes of {@code key} up to {@code
   * keyUpTo}.
   */
  public ChangeRange continuedAt(Bytes key, Timestamp keyUpTo) {
    return new ChangeRange(key, end, after, upTo, previousValues, newestOnly, keyUpTo);
  }

  public boolean isEmpty() {
    return !end.isEmpty() && start.compareTo(end) >= 0;
  }
}
