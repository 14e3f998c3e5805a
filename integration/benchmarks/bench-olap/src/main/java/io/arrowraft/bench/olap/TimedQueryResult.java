package io.arrowraft.bench.olap;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * The rows that a query returned, and the time from submitting it to receiving the last row.
 *
 * @param planning the part of that time until Spark had a physical plan; zero for other systems
 */
record TimedQueryResult(List<List<Object>> rows, Duration elapsed, Duration planning) {
  /** DuckDB divides decimals as doubles, where Spark rounds to six places or more. */
  private static final double QUOTIENT_TOLERANCE = 1e-6;

  TimedQueryResult(List<List<Object>> rows, Duration elapsed) {
    this(rows, elapsed, Duration.ZERO);
  }

  /**
   * Describes the first difference from the expected result, if any. Ignores row order, because
   * queries leave the order of ties unspecified.
   */
  Optional<String> differenceFrom(TimedQueryResult expected) {
    if (rows.size() != expected.rows.size()) {
      return Optional.of(rows.size() + " rows instead of " + expected.rows.size());
    }
    if (rows.equals(expected.rows)) {
      return Optional.empty();
    }
    Iterator<List<Object>> others = expected.sorted().iterator();
    for (List<Object> row : sorted()) {
      List<Object> other = others.next();
      if (row.size() != other.size()
          || !IntStream.range(0, row.size()).allMatch(i -> isSame(row.get(i), other.get(i)))) {
        return Optional.of(row + " instead of " + other);
      }
    }
    return Optional.empty();
  }

  /** Removes trailing spaces, which PostgreSQL adds to {@code CHAR} values and MySQL does not. */
  TimedQueryResult withoutPadding() {
    UnaryOperator<Object> strip = value -> value instanceof String s ? s.stripTrailing() : value;
    return new TimedQueryResult(
        rows.stream().map(row -> row.stream().map(strip).toList()).toList(), elapsed);
  }

  private List<List<Object>> sorted() {
    return rows.stream()
        .map(row -> Map.entry(row.toString(), row))
        .sorted(Map.Entry.comparingByKey())
        .map(Map.Entry::getValue)
        .toList();
  }

  private static boolean isSame(Object value, Object expected) {
    if (value instanceof Double quotient && expected instanceof Number number) {
      return Math.abs(quotient - number.doubleValue()) <= QUOTIENT_TOLERANCE;
    }
    return String.valueOf(value).equals(String.valueOf(expected));
  }
}
