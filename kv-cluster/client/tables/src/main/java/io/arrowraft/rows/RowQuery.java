package io.arrowraft.rows;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Describes a scan of a table's rows by primary key or by an index. The range is defined by
 * equality on the leading key columns and optional bounds on the next columns. Immutable.
 *
 * @param index name of the index, or empty to scan by primary key
 * @param equal values of the leading key columns; a null element means NULL
 * @param low lower bound, or null if unbounded
 * @param high upper bound, or null if unbounded
 * @param columns the columns to return, in order; empty for all columns
 * @param continuation the continuation key of the previous page, or a row key at which to start
 */
public record RowQuery(
    Optional<String> index,
    List<Object> equal,
    End low,
    End high,
    boolean isDescending,
    Optional<List<String>> columns,
    Optional<Bytes> continuation) {
  /**
   * A bound on the columns after the equality prefix, compared column by column. A row in which the
   * first of these columns is NULL never satisfies a bound.
   */
  public record End(List<Object> values, boolean inclusive) {
    static End of(Object[] values, boolean inclusive) {
      if (values == null || values.length == 0 || Arrays.asList(values).contains(null)) {
        throw new InvalidRequestException(
            ErrorCode.INVALID_ARGUMENT,
            "The bound of a scan needs one or more values that are not NULL, but is %s. To match NULL, pass null as a value of the prefix."
                .formatted(Arrays.toString(values)));
      }
      return new End(List.of(values), inclusive);
    }
  }

  /** A string bound that is neither padded nor limited to the declared length of its column. */
  record ExactText(String text) {}

  /** Returns a query for all rows in primary key order. */
  public static RowQuery all() {
    return of(Optional.empty());
  }

  /** Returns a query for all rows in the order of an index. */
  public static RowQuery byIndex(String index) {
    return of(Optional.of(index));
  }

  private static RowQuery of(Optional<String> index) {
    return new RowQuery(index, List.of(), null, null, false, Optional.empty(), Optional.empty());
  }

  /** Returns a copy for the rows whose leading key columns equal the given values. */
  public RowQuery prefix(Object... values) {
    // List.of cannot be used because the values may be null.
    List<Object> copy = Collections.unmodifiableList(Arrays.asList(values.clone()));
    return new RowQuery(index, copy, low, high, isDescending, columns, continuation);
  }

  public RowQuery atLeast(Object... values) {
    return between(End.of(values, true), high);
  }

  public RowQuery greaterThan(Object... values) {
    return between(End.of(values, false), high);
  }

  public RowQuery atMost(Object... values) {
    return between(low, End.of(values, true));
  }

  public RowQuery lessThan(Object... values) {
    return between(low, End.of(values, false));
  }

  /** Returns a copy for the rows whose string column after the prefix starts with {@code text}. */
  public RowQuery startsWith(String text) {
    End first = new End(List.of(new ExactText(text)), true);
    // Strings are ordered by their UTF-8 bytes, which is the order of their code points.
    int[] points = text.codePoints().toArray();
    for (int last = points.length - 1; last >= 0; last--) {
      if (points[last] != Character.MAX_CODE_POINT) {
        points[last] =
            points[last] == Character.MIN_SURROGATE - 1
                ? Character.MAX_SURROGATE + 1
                : points[last] + 1;
        ExactText beyond = new ExactText(new String(points, 0, last + 1));
        return between(first, new End(List.of(beyond), false));
      }
    }
    return between(first, null);
  }

  /** Returns a copy with converted values. {@code convert} receives leading key column values. */
  public RowQuery withValues(UnaryOperator<List<Object>> convert) {
    return between(converted(low, convert), converted(high, convert))
        .prefix(convert.apply(equal).toArray());
  }

  private End converted(End bound, UnaryOperator<List<Object>> convert) {
    if (bound == null) {
      return null;
    }
    List<Object> leading = new ArrayList<>(equal);
    leading.addAll(bound.values());
    return new End(convert.apply(leading).subList(equal.size(), leading.size()), bound.inclusive());
  }

  private RowQuery between(End newLow, End newHigh) {
    return new RowQuery(index, equal, newLow, newHigh, isDescending, columns, continuation);
  }

  public RowQuery descending(boolean descending) {
    return new RowQuery(index, equal, low, high, descending, columns, continuation);
  }

  public RowQuery select(List<String> names) {
    return new RowQuery(
        index, equal, low, high, isDescending, Optional.of(List.copyOf(names)), continuation);
  }

  public RowQuery selectAll() {
    return new RowQuery(index, equal, low, high, isDescending, Optional.empty(), continuation);
  }

  /** Returns a copy that continues at {@code key}, or starts at the beginning if it is empty. */
  public RowQuery continuedAt(Optional<Bytes> key) {
    return new RowQuery(index, equal, low, high, isDescending, columns, key);
  }
}
