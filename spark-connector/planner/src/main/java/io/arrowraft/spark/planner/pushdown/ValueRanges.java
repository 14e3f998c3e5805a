package io.arrowraft.spark.planner.pushdown;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.ScalarFunction;
import io.arrowraft.function.text.CollationFunctions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.collation.Collation;
import io.arrowraft.table.encoding.KeyBuilder;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Ranges of the values of one column. A bound just before a value is the value's datum, and a bound
 * just after it is the datum followed by {@code FF}. For example, {@code a > 3 AND a <= 7 OR a IS
 * NULL} is {@code [00, 00 FF)} and {@code [datum(3) FF, datum(7) FF)}.
 *
 * @param ranges sorted, disjoint and non-empty
 */
public record ValueRanges(List<KeyRange> ranges) {
  /** NULL, which sorts before all values. */
  public static final KeyRange NULL = point(new KeyBuilder().nullDatum().toBytes());

  /** All non-NULL values. */
  public static final KeyRange VALUES = new KeyRange(NULL.end(), after(Bytes.EMPTY));

  private static final KeyRange BELOW_ALL = new KeyRange(VALUES.start(), VALUES.start());
  private static final KeyRange ABOVE_ALL = new KeyRange(VALUES.end(), VALUES.end());
  private static final long FIRST_DAY = LocalDate.of(0, 1, 1).toEpochDay();
  private static final long LAST_DAY = LocalDate.of(9999, 12, 31).toEpochDay();
  private static final long MICROS_PER_DAY = 86_400_000_000L;

  public ValueRanges {
    List<KeyRange> disjoint = new ArrayList<>();
    for (KeyRange range :
        ranges.stream()
            .filter(each -> !each.isEmpty())
            .sorted(Comparator.comparing(KeyRange::start))
            .toList()) {
      int last = disjoint.size() - 1;
      if (last < 0 || disjoint.get(last).end().compareTo(range.start()) < 0) {
        disjoint.add(range);
      } else if (disjoint.get(last).end().compareTo(range.end()) < 0) {
        disjoint.set(last, new KeyRange(disjoint.get(last).start(), range.end()));
      }
    }
    ranges = List.copyOf(disjoint);
  }

  private static ValueRanges of(KeyRange... ranges) {
    return new ValueRanges(List.of(ranges));
  }

  /**
   * Returns the values of a column that can satisfy all conditions.
   *
   * @param conditions filters over the table's columns
   */
  public static ValueRanges of(TableSchema schema, Column column, List<Expression> conditions) {
    return conditions.stream()
        .flatMap(condition -> allowedBy(schema, column, condition).stream())
        .reduce(column.nullable() ? of(NULL, VALUES) : of(VALUES), ValueRanges::intersection);
  }

  /** Returns whether a condition is exactly equivalent to a set of value ranges of the column. */
  public static boolean express(TableSchema schema, Column column, Expression condition) {
    return comparisons(condition)
        .allMatch(
            each ->
                widenedBy(schema, column, each).isEmpty()
                    && allowedBy(schema, column, each).isPresent());
  }

  /** Like {@link #express}, but the ranges may also contain other spellings of a string. */
  static boolean approximate(TableSchema schema, Column column, Expression condition) {
    return comparisons(condition).allMatch(each -> allowedBy(schema, column, each).isPresent());
  }

  /** Returns the operands of nested ANDs and ORs. */
  private static Stream<Expression> comparisons(Expression condition) {
    return condition instanceof Expression.Call call
            && (call.function() == ScalarFunction.AND || call.function() == ScalarFunction.OR)
        ? call.arguments().stream().flatMap(ValueRanges::comparisons)
        : Stream.of(condition);
  }

  /** Returns a column whose ranges are in the order of a histogram, which ignores collations. */
  public static Column inByteOrder(Column column) {
    return column.collation().isEmpty()
        ? column
        : Column.of(column.id(), column.name(), DataType.STRING, column.nullable());
  }

  /**
   * Returns the expression whose values a key contains: the column, or its sort key if it is
   * collated.
   */
  public static Expression keyOf(TableSchema schema, Column column) {
    return column.collation().isEmpty()
        ? bytesOf(schema, column)
        : collated(CollationFunctions.SORT_KEY, DataType.BINARY, schema, column);
  }

  /** Returns the expression on which {@code LIKE} compares a column by its bytes. */
  public static Expression foldedOf(TableSchema schema, Column column) {
    return column.collation().isEmpty()
        ? bytesOf(schema, column)
        : collated(CollationFunctions.FOLD, DataType.STRING, schema, column);
  }

  private static Expression bytesOf(TableSchema schema, Column column) {
    return Expression.column(
        schema.indexOf(column.id()),
        column.collation().isEmpty() ? column.type() : DataType.STRING);
  }

  private static Expression collated(
      String function, DataType type, TableSchema schema, Column column) {
    Expression name = Expression.Literal.of(column.collation().orElseThrow().sqlName());
    return Expression.call(function, type, bytesOf(schema, column), name);
  }

  /**
   * Returns the sort keys for a condition on the bytes of a collated column, or on its folded
   * value. They are not exact: the range of {@code name = 'Ada'} also contains 'ADA'. The condition
   * {@code name < 'a'} has no range, because bytes and sort keys are ordered differently.
   */
  private static Optional<ValueRanges> widenedBy(
      TableSchema schema, Column column, Expression condition) {
    Collation collation = column.collation().orElse(null);
    if (collation == null
        || !(condition instanceof Expression.Call call)
        || !call.isOperator()
        || call.arguments().size() < 2
        || !hasConstantOperands(call)) {
      return Optional.empty();
    }
    Expression subject = call.arguments().get(0);
    if (!subject.equals(bytesOf(schema, column)) && !subject.equals(foldedOf(schema, column))) {
      return Optional.empty();
    }
    UnaryOperator<byte[]> toKey =
        switch (call.operator()) {
          case EQUAL, NULL_SAFE_EQUAL, IN -> collation::sortKey;
          case STARTS_WITH -> collation::sortKeyPrefix;
          default -> null;
        };
    if (toKey == null) {
      return Optional.empty();
    }
    List<Object> keys =
        operands(call).stream()
            .map(text -> ((String) text).getBytes(StandardCharsets.UTF_8))
            .map(toKey)
            .<Object>map(Bytes::wrap)
            .toList();
    return compared(column, call.operator(), keys).map(ranges -> new ValueRanges(ranges.toList()));
  }

  private static boolean hasConstantOperands(Expression.Call comparison) {
    return comparison.arguments().stream().skip(1).allMatch(Expression.Literal.class::isInstance);
  }

  /** Returns the constants that the first argument is compared with, except for NULL. */
  private static List<Object> operands(Expression.Call comparison) {
    return comparison.arguments().stream()
        .skip(1)
        .flatMap(each -> ((Expression.Literal) each).value().stream())
        .toList();
  }

  /** Returns whether a range is a single value or NULL. */
  public static boolean isPoint(KeyRange range) {
    return range.equals(point(range.start()));
  }

  /** Returns whether all non-NULL values are included. */
  public boolean hasAllValues() {
    return ranges.size() == 1 && ranges.get(0).within(VALUES).equals(VALUES);
  }

  public boolean hasNull() {
    return !ranges.isEmpty() && ranges.get(0).contains(NULL.start());
  }

  /** Returns the single range that encloses all ranges. */
  ValueRanges span() {
    return of(new KeyRange(ranges.get(0).start(), ranges.get(ranges.size() - 1).end()));
  }

  private ValueRanges intersection(ValueRanges other) {
    List<KeyRange> both = new ArrayList<>();
    int mine = 0;
    int theirs = 0;
    while (mine < ranges.size() && theirs < other.ranges.size()) {
      both.add(ranges.get(mine).within(other.ranges.get(theirs)));
      if (ranges.get(mine).end().compareTo(other.ranges.get(theirs).end()) < 0) {
        mine++;
      } else {
        theirs++;
      }
    }
    return new ValueRanges(both);
  }

  /**
   * Returns the values that a condition allows, or empty if it cannot be expressed as ranges of the
   * column.
   */
  private static Optional<ValueRanges> allowedBy(
      TableSchema schema, Column column, Expression condition) {
    Expression reference = keyOf(schema, column);
    if (!(condition instanceof Expression.Call call)) {
      return condition.equals(reference)
          ? Optional.of(of(rangeOf(column, true)))
          : Optional.empty();
    }
    if (!call.isOperator()) {
      return Optional.empty();
    }
    List<Expression> arguments = call.arguments();
    if (call.function() == ScalarFunction.AND) {
      return Optional.of(of(schema, column, arguments));
    }
    if (call.function() == ScalarFunction.OR) {
      return Optional.of(
          new ValueRanges(
              arguments.stream()
                  .flatMap(each -> of(schema, column, List.of(each)).ranges.stream())
                  .toList()));
    }
    Optional<ValueRanges> widened = widenedBy(schema, column, call);
    if (widened.isPresent()) {
      return widened;
    }
    boolean testsNull =
        call.function() == ScalarFunction.IS_NULL || call.function() == ScalarFunction.IS_NOT_NULL;
    if (arguments.isEmpty()
        || !(arguments.get(0).equals(reference)
            || (testsNull && arguments.get(0).equals(bytesOf(schema, column))))
        || !hasConstantOperands(call)) {
      return Optional.empty();
    }
    return compared(column, call.operator(), operands(call))
        .map(ranges -> new ValueRanges(ranges.toList()));
  }

  /**
   * Returns the value ranges that satisfy a comparison, or empty if ranges cannot represent the
   * function.
   *
   * @param values the non-NULL constants that the column is compared with
   */
  private static Optional<Stream<KeyRange>> compared(
      Column column, ScalarFunction function, List<Object> values) {
    Stream<KeyRange> places = values.stream().map(value -> rangeOf(column, value));
    return Optional.ofNullable(
        switch (function) {
          case IS_NULL -> Stream.of(NULL);
          case IS_NOT_NULL -> Stream.of(VALUES);
          case NOT -> Stream.of(rangeOf(column, false));
          case EQUAL, IN -> places;
          case NULL_SAFE_EQUAL -> values.isEmpty() ? Stream.of(NULL) : places;
          case LESS -> places.map(at -> new KeyRange(VALUES.start(), at.start()));
          case LESS_OR_EQUAL -> places.map(at -> new KeyRange(VALUES.start(), at.end()));
          case GREATER -> places.map(at -> new KeyRange(at.end(), VALUES.end()));
          case GREATER_OR_EQUAL -> places.map(at -> new KeyRange(at.start(), VALUES.end()));
          case STARTS_WITH -> values.stream().map(value -> startingWith(column, value));
          default -> null;
        });
  }

  private static KeyRange startingWith(Column column, Object value) {
    Bytes prefix = value instanceof String text ? Bytes.ofUtf8(text) : (Bytes) value;
    Bytes end = KeyRange.prefixEnd(prefix.unsafeArray());
    return new KeyRange(
        KeyDatums.of(column, prefix), end.isEmpty() ? VALUES.end() : KeyDatums.of(column, end));
  }

  /**
   * Returns the point range of a value. If the column cannot represent the value, returns an empty
   * range at the position where it would sort.
   */
  private static KeyRange rangeOf(Column column, Object value) {
    if (column.isUnsigned() || value instanceof BigDecimal) {
      return rangeOfNumber(
          column, value instanceof BigDecimal number ? number : BigDecimal.valueOf((Long) value));
    }
    long day =
        switch (column.type().kind()) {
          case DATE -> (Long) value;
          case TIMESTAMP, TIMESTAMP_NTZ -> Math.floorDiv((Long) value, MICROS_PER_DAY);
          default -> 0;
        };
    return day < FIRST_DAY
        ? BELOW_ALL
        : day > LAST_DAY ? ABOVE_ALL : point(KeyDatums.of(column, value));
  }

  private static KeyRange rangeOfNumber(Column column, BigDecimal number) {
    BigDecimal floor;
    boolean fits;
    if (column.declared() instanceof DataType.Decimal type) {
      floor = number.setScale(type.scale(), RoundingMode.FLOOR);
      fits = floor.precision() <= type.precision();
    } else {
      floor = number.setScale(0, RoundingMode.FLOOR);
      fits = floor.signum() >= 0 && floor.toBigInteger().bitLength() <= Long.SIZE;
    }
    if (!fits) {
      return floor.signum() < 0 ? BELOW_ALL : ABOVE_ALL;
    }
    KeyRange place = point(KeyDatums.of(column, floor));
    return floor.compareTo(number) == 0 ? place : new KeyRange(place.end(), place.end());
  }

  private static KeyRange point(Bytes datum) {
    return new KeyRange(datum, after(datum));
  }

  private static Bytes after(Bytes datum) {
    return new KeyBuilder().raw(datum.unsafeArray()).raw((byte) 0xFF).toBytes();
  }
}
