package io.arrowraft.spark.keyvalue;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.connector.expressions.Cast;
import org.apache.spark.sql.connector.expressions.Expression;
import org.apache.spark.sql.connector.expressions.Literal;
import org.apache.spark.sql.connector.expressions.NamedReference;
import org.apache.spark.sql.connector.expressions.filter.And;
import org.apache.spark.sql.connector.expressions.filter.Or;
import org.apache.spark.sql.connector.expressions.filter.Predicate;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * Converts predicates on the key, as binary or cast to a string, to key ranges. Spark orders both
 * types in the same way as the stores.
 */
final class KeyPredicates {
  private static final List<KeyRange> ALL = List.of(KeyRange.ALL);

  private KeyPredicates() {}

  /** Returns sorted, disjoint ranges that contain every key that satisfies all predicates. */
  static List<KeyRange> ranges(Predicate... predicates) {
    return Arrays.stream(predicates)
        .map(KeyPredicates::of)
        .reduce(ALL, KeyPredicates::intersection);
  }

  private static List<KeyRange> of(Predicate predicate) {
    if (predicate instanceof And both) {
      return ranges(both.left(), both.right());
    }
    if (predicate instanceof Or either) {
      return union(Stream.concat(of(either.left()).stream(), of(either.right()).stream()));
    }
    Expression[] arguments = predicate.children();
    if (arguments.length < 2 || !isKey(arguments[0])) {
      return ALL;
    }
    return union(
        Arrays.stream(arguments)
            .skip(1)
            .map(
                argument ->
                    bytes(argument)
                        .map(value -> compared(predicate.name(), value))
                        .orElse(KeyRange.ALL)));
  }

  private static KeyRange compared(String comparison, Bytes value) {
    return switch (comparison) {
      case "=", "<=>", "IN" -> KeyRange.point(value);
      case "<" -> new KeyRange(Bytes.EMPTY, value);
      case "<=" -> new KeyRange(Bytes.EMPTY, value.next());
      case ">" -> new KeyRange(value.next(), Bytes.EMPTY);
      case ">=" -> new KeyRange(value, Bytes.EMPTY);
      case "STARTS_WITH" -> KeyRange.prefix(value.unsafeArray());
      default -> KeyRange.ALL;
    };
  }

  private static boolean isKey(Expression expression) {
    return expression instanceof Cast cast
        ? cast.dataType().equals(DataTypes.StringType) && isKey(cast.expression())
        : expression instanceof NamedReference column
            && column.fieldNames()[0].equals(KeyValueScan.KEY);
  }

  private static Optional<Bytes> bytes(Expression expression) {
    Object value = expression instanceof Literal<?> literal ? literal.value() : null;
    if (value instanceof UTF8String text) {
      return Optional.of(Bytes.copyOf(text.getBytes()));
    }
    return value instanceof byte[] bytes ? Optional.of(Bytes.copyOf(bytes)) : Optional.empty();
  }

  static List<KeyRange> intersection(List<KeyRange> some, List<KeyRange> others) {
    return some.stream()
        .flatMap(range -> others.stream().flatMap(other -> range.intersection(other).stream()))
        .toList();
  }

  /** Sorts the ranges and trims their overlaps, so that the result is disjoint. */
  private static List<KeyRange> union(Stream<KeyRange> ranges) {
    List<KeyRange> disjoint = new ArrayList<>();
    Bytes covered = Bytes.EMPTY;
    for (KeyRange range : ranges.sorted(Comparator.comparing(KeyRange::start)).toList()) {
      range.intersection(new KeyRange(covered, Bytes.EMPTY)).ifPresent(disjoint::add);
      covered = disjoint.get(disjoint.size() - 1).end();
      if (covered.isEmpty()) {
        break;
      }
    }
    return disjoint;
  }
}
