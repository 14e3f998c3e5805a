package io.arrowraft.sql.dialect;

import static java.util.concurrent.TimeUnit.DAYS;

import io.arrowraft.sql.error.SqlError;
import org.apache.spark.sql.catalyst.expressions.ArrayInsert;
import org.apache.spark.sql.catalyst.expressions.ArrayRepeat;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.Sequence;
import org.apache.spark.sql.catalyst.expressions.StringLPad;
import org.apache.spark.sql.catalyst.expressions.StringRPad;
import org.apache.spark.sql.catalyst.expressions.StringRepeat;
import org.apache.spark.sql.catalyst.expressions.StringReplace;
import org.apache.spark.sql.catalyst.expressions.StringSpace;
import org.apache.spark.sql.catalyst.expressions.objects.StaticInvoke;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DateType;
import org.apache.spark.sql.types.IntegralType;
import org.apache.spark.sql.types.YearMonthIntervalType;
import org.apache.spark.unsafe.types.ByteArray;
import org.apache.spark.unsafe.types.CalendarInterval;
import org.apache.spark.unsafe.types.UTF8String;

/** Limits the results of Spark's functions that build a long string or array from short input. */
final class ResultSizes {
  /** MySQL's default packet size. */
  private static final long BYTES_MAX = 64 << 20;

  private static final long ELEMENTS_MAX = 10_000_000;
  private static final double DAY_MICROS = (double) DAYS.toMicros(1);
  private static final double MONTH_MICROS = 28 * DAY_MICROS;

  private ResultSizes() {}

  /** A call whose literals show it to be harmless is left for the stores to evaluate. */
  static boolean mayBeLarge(Expression node) {
    if (node instanceof StringReplace replace) {
      return !(replace.searchExpr() instanceof Literal sought
          && replace.replaceExpr() instanceof Literal inserted
          && bytes(inserted.value()) <= bytes(sought.value()));
    }
    if (isPadding(node)) {
      return !(node.children().apply(1) instanceof Literal length
          && number(length.value()) <= BYTES_MAX);
    }
    return node instanceof StringRepeat
        || node instanceof StringSpace
        || node instanceof ArrayRepeat
        || node instanceof ArrayInsert
        || node instanceof Sequence;
  }

  private static boolean isPadding(Expression node) {
    return node instanceof StringLPad
        || node instanceof StringRPad
        || (node instanceof StaticInvoke call
            && call.staticObject() == ByteArray.class
            && call.functionName().endsWith("pad"));
  }

  /** Fails if the result of a call would be too large. Any argument may be null. */
  static void check(Expression call, Object[] arguments) {
    if (call instanceof StringRepeat) {
      requireBytes(call, bytes(arguments[0]) * number(arguments[1]));
    } else if (call instanceof StringSpace) {
      requireBytes(call, number(arguments[0]));
    } else if (call instanceof StringReplace) {
      requireBytes(call, growth(arguments));
    } else if (call instanceof Sequence sequence) {
      requireElements(call, length(sequence, arguments));
    } else if (call instanceof ArrayRepeat) {
      requireElements(call, number(arguments[1]));
    } else if (call instanceof ArrayInsert) {
      requireElements(call, Math.abs(number(arguments[1])));
    } else {
      requireBytes(call, number(arguments[1]));
    }
  }

  /** Returns the bytes that {@code replace} adds, or a harmless bound on them. */
  private static double growth(Object[] arguments) {
    double each = bytes(arguments[2]) - bytes(arguments[1]);
    if (bytes(arguments[1]) == 0 || each * bytes(arguments[0]) <= BYTES_MAX) {
      return 0;
    }
    UTF8String rest =
        ((UTF8String) arguments[0]).replace((UTF8String) arguments[1], UTF8String.EMPTY_UTF8);
    return each * (bytes(arguments[0]) - bytes(rest)) / bytes(arguments[1]);
  }

  private static double length(Sequence sequence, Object[] arguments) {
    if (arguments[0] == null || arguments[1] == null) {
      return 0;
    }
    DataType type = sequence.start().dataType();
    double span = number(arguments[1]) - number(arguments[0]);
    double step = type instanceof IntegralType ? 1 : DAY_MICROS;
    if (arguments.length > 2 && arguments[2] instanceof CalendarInterval interval) {
      step = interval.months * MONTH_MICROS + interval.days * DAY_MICROS + interval.microseconds;
    } else if (arguments.length > 2) {
      boolean months = sequence.stepOpt().get().dataType() instanceof YearMonthIntervalType;
      step = number(arguments[2]) * (months ? MONTH_MICROS : 1);
    }
    return step == 0 ? 0 : Math.abs(span * (type instanceof DateType ? DAY_MICROS : 1) / step);
  }

  private static double bytes(Object text) {
    return text == null ? 0 : ((UTF8String) text).numBytes();
  }

  private static double number(Object value) {
    return value == null ? 0 : ((Number) value).doubleValue();
  }

  static void requireBytes(Expression call, double bytes) {
    require(call, bytes, BYTES_MAX, "bytes");
  }

  private static void requireElements(Expression call, double elements) {
    require(call, elements, ELEMENTS_MAX, "elements");
  }

  private static void require(Expression call, double size, long limit, String unit) {
    if (size > limit) {
      throw SqlError.VALUE_TOO_LONG.exception(
          "The result of %s would have at least %.0f %s, which exceeds the limit of %d. Build smaller values.",
          call.prettyName(), size, unit, limit);
    }
  }
}
