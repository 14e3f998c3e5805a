package io.arrowraft.sql.expression.mysql;

import static io.arrowraft.spark.planner.catalyst.Trees.list;
import static io.arrowraft.sql.expression.mysql.OperandTypes.isDate;
import static io.arrowraft.sql.expression.mysql.OperandTypes.isDateOrTimestamp;
import static io.arrowraft.sql.expression.mysql.OperandTypes.isFloating;
import static io.arrowraft.sql.expression.mysql.OperandTypes.isInterval;
import static io.arrowraft.sql.expression.mysql.OperandTypes.isString;
import static io.arrowraft.sql.expression.mysql.OperandTypes.isTime;
import static io.arrowraft.sql.expression.mysql.OperandTypes.isTimestamp;

import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.parser.tree.query.CastType;
import io.arrowraft.sql.parser.tree.query.IntervalUnit;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.LeafExpression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.OffsetWindowFunction;
import org.apache.spark.sql.catalyst.trees.TreeNodeTag;

/**
 * Derives the {@code n} of MySQL's {@code DATETIME(n)} and {@code TIME(n)}, which Catalyst's types
 * lack. A column has it in its metadata, and a call in a tag. It is unknown for a parameter and for
 * a function that only Spark has.
 */
final class FractionDigits {
  static final int MAX = 6;

  private static final TreeNodeTag<Integer> DIGITS = new TreeNodeTag<>("arrowraft.fractionDigits");

  /** Dots can also separate the parts of a date. */
  private static final Pattern FRACTION = Pattern.compile("(?:^[^.]*+|:\\d++)\\.(\\d*+)[^.]*+$");

  private FractionDigits() {}

  /** Returns the fractional digits that a value has as a time, after any conversion. */
  static OptionalInt of(Expression given) {
    if (given.containsTag(DIGITS)) {
      return OptionalInt.of(given.getTagValue(DIGITS).get());
    }
    Expression value = DeclaredColumns.origin(given);
    if (value instanceof OffsetWindowFunction) {
      return widestTemporal(list(value.children()));
    } else if (isString(value) && value instanceof Literal text) {
      Matcher fraction = FRACTION.matcher(String.valueOf(text.value()));
      return OptionalInt.of(fraction.find() ? Math.min(MAX, fraction.group(1).length()) : 0);
    } else if (isString(value) || isFloating(value)) {
      return OperandTypes.isConstant(value) ? OptionalInt.empty() : OptionalInt.of(MAX);
    } else if (isDate(value) || !isTemporal(value)) {
      return OptionalInt.of(Math.min(MAX, Decimals.scale(value)));
    }
    return DeclaredType.of(value).map(DeclaredType::timePrecision).stream()
        .mapToInt(digits -> digits)
        .findFirst();
  }

  /** Records the digits of a resolved call, if it returns a time or an interval. */
  static Expression record(Expression call, Supplier<OptionalInt> digits) {
    return isTemporal(call) && !isDate(call) ? with(call, digits.get()) : call;
  }

  /** Gives a time the largest digits of the values that it may stand for. */
  static Expression shared(Expression value, List<Expression> alternatives) {
    return isTimestamp(value) || isTime(value) ? with(value, widest(alternatives)) : value;
  }

  private static Expression with(Expression value, OptionalInt digits) {
    if (digits.isEmpty() || of(value).equals(digits)) {
      return value;
    }
    // Other calls can share a leaf.
    Expression own = value instanceof LeafExpression ? CatalystNodes.copy(value) : value;
    own.setTagValue(DIGITS, digits.getAsInt());
    return own;
  }

  static OptionalInt ofCall(String function, List<Expression> arguments) {
    return switch (function) {
      case "now",
          "current_timestamp",
          "localtime",
          "localtimestamp",
          "sysdate",
          "utc_timestamp",
          "curtime",
          "current_time",
          "utc_time" ->
          arguments.isEmpty() ? OptionalInt.of(0) : requested(arguments.get(0));
      case "convert_tz", "from_unixtime", "nullif", "sec_to_time" -> of(arguments.get(0));
      case "timestamp", "time", "timediff", "addtime", "subtime", "maketime" -> widest(arguments);
      case "if",
          "coalesce",
          "ifnull",
          "greatest",
          "least",
          "date_add",
          "adddate",
          "date_sub",
          "subdate" ->
          widestTemporal(arguments);
      case "str_to_date" ->
          OptionalInt.of(
              arguments.get(1) instanceof Literal && !contains(arguments.get(1), "%f") ? 0 : MAX);
      default -> OptionalInt.empty();
    };
  }

  private static boolean contains(Expression constant, String part) {
    return String.valueOf(constant.eval(null)).contains(part);
  }

  /** Returns the 3 of {@code NOW(3)}. */
  private static OptionalInt requested(Expression argument) {
    return argument instanceof Literal size && size.value() instanceof Number digits
        ? clamped(digits.intValue())
        : OptionalInt.empty();
  }

  private static OptionalInt clamped(long digits) {
    return OptionalInt.of((int) Math.max(0, Math.min(MAX, digits)));
  }

  static OptionalInt ofCast(CastType type) {
    if (type instanceof CastType.Datetime datetime) {
      return clamped(datetime.fractionDigits());
    }
    return type instanceof CastType.Time time
        ? clamped(time.fractionDigits())
        : OptionalInt.empty();
  }

  /** {@code INTERVAL 1.25 SECOND} has two digits, and {@code INTERVAL 1.25 HOUR} has none. */
  static OptionalInt ofInterval(Expression amount, IntervalUnit unit) {
    return unit == IntervalUnit.SECOND
        ? of(amount)
        : OptionalInt.of(unit.hasMicroseconds() ? MAX : 0);
  }

  /** Returns the largest digits among those values that are times or intervals. */
  static OptionalInt widestTemporal(List<Expression> values) {
    return widest(values.stream().filter(FractionDigits::isTemporal).toList());
  }

  private static OptionalInt widest(List<Expression> values) {
    List<OptionalInt> all = values.stream().map(FractionDigits::of).toList();
    return all.contains(OptionalInt.empty())
        ? OptionalInt.empty()
        : all.stream().mapToInt(OptionalInt::getAsInt).max();
  }

  private static boolean isTemporal(Expression value) {
    return isDateOrTimestamp(value) || isInterval(value);
  }
}
