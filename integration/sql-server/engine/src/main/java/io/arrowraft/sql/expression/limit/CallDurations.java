package io.arrowraft.sql.expression.limit;

import io.arrowraft.sql.error.SqlError;
import java.util.Arrays;
import java.util.function.IntToDoubleFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.spark.sql.catalyst.expressions.ArrayDistinct;
import org.apache.spark.sql.catalyst.expressions.ArrayExcept;
import org.apache.spark.sql.catalyst.expressions.ArrayIntersect;
import org.apache.spark.sql.catalyst.expressions.ArrayUnion;
import org.apache.spark.sql.catalyst.expressions.ArraysOverlap;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Contains;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Levenshtein;
import org.apache.spark.sql.catalyst.expressions.String2TrimExpression;
import org.apache.spark.sql.catalyst.expressions.StringInstr;
import org.apache.spark.sql.catalyst.expressions.StringLocate;
import org.apache.spark.sql.catalyst.expressions.StringReplace;
import org.apache.spark.sql.catalyst.expressions.StringSplitSQL;
import org.apache.spark.sql.catalyst.expressions.SubstringIndex;
import org.apache.spark.sql.catalyst.util.TypeUtils;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.StringType;

/**
 * Rejects a call whose time can grow with the product of its arguments' sizes, if that product is
 * too large. A cancellation cannot interrupt such a call. A step takes about a nanosecond.
 */
final class CallDurations {
  private static final double STEPS_MAX = 3e10;

  /** The steps for each pair of bytes of the arguments, in the worst case. */
  private static final double BINARY_SEARCH = 0.5;

  private static final double BY_CHARACTER = 5;
  private static final double COLLATED = 50;

  /** The steps for each pair of an element and a byte, if arrays are compared without hashing. */
  private static final double BY_ELEMENT = 3;

  /** The steps for each pair of digits of a number that is converted to a decimal. */
  private static final double BY_DIGIT = 0.05;

  private static final Pattern EXPONENT = Pattern.compile("[eE]-(\\p{Nd}++)");

  private CallDurations() {}

  /** Returns whether a call needs {@link #check} for some arguments. */
  static boolean mayBeLong(Expression call) {
    return mayBeLong(call, i -> Double.POSITIVE_INFINITY);
  }

  /** Returns whether a call needs {@link #check}, given the largest sizes of its arguments. */
  static boolean mayBeLong(Expression call, IntToDoubleFunction bytes) {
    return parsesDecimal(call) || comparesElements(call) || steps(call, bytes) > STEPS_MAX;
  }

  static void check(Expression call, Object[] arguments) {
    double steps = steps(call, i -> ValueSizes.of(arguments[i]));
    if (parsesDecimal(call)) {
      steps = BY_DIGIT * Math.pow(digits(String.valueOf(arguments[0])), 2);
    } else if (comparesElements(call)) {
      double elements = Arrays.stream(arguments).mapToDouble(ResultSizes::count).sum();
      steps = BY_ELEMENT * elements * ValueSizes.of(arguments);
    }
    if (steps > STEPS_MAX) {
      throw SqlError.VALUE_TOO_LONG.exception(
          "One call of %s could take %.0f steps, which exceeds the limit of %.0f. Pass shorter arguments.",
          ResultSizes.method(call).isEmpty() ? call.prettyName() : ResultSizes.method(call),
          steps,
          STEPS_MAX);
    }
  }

  private static boolean parsesDecimal(Expression call) {
    return call instanceof Cast cast
        && cast.dataType() instanceof DecimalType
        && cast.child().dataType() instanceof StringType;
  }

  /** To round 1e-999, Spark computes a number with 999 digits. */
  private static double digits(String number) {
    Matcher exponent = EXPONENT.matcher(number);
    double zeros =
        exponent.find()
            ? exponent
                .group(1)
                .chars()
                .mapToDouble(digit -> Character.digit(digit, 10))
                .reduce(0, (value, digit) -> 10 * value + digit)
            : 0;
    return number.length() + zeros;
  }

  private static double steps(Expression call, IntToDoubleFunction bytes) {
    double factor = stepsPerPair(call);
    return factor == 0 || call.children().size() < 2
        ? 0
        : factor * bytes.applyAsDouble(0) * bytes.applyAsDouble(1);
  }

  private static double stepsPerPair(Expression call) {
    String method = ResultSizes.method(call);
    if (call instanceof Contains
        || call instanceof StringInstr
        || call instanceof StringLocate
        || call instanceof StringReplace
        || call instanceof SubstringIndex
        || method.equals("contains")) {

      return isCollated(call) ? COLLATED : BINARY_SEARCH;
    } else if (call instanceof Levenshtein
        || call instanceof String2TrimExpression
        || call instanceof StringSplitSQL) {
      return isCollated(call) ? COLLATED : BY_CHARACTER;
    }
    return 0;
  }

  /** Spark hashes only the elements that Java can compare. */
  private static boolean comparesElements(Expression call) {
    return (call instanceof ArrayDistinct
            || call instanceof ArrayUnion
            || call instanceof ArrayExcept
            || call instanceof ArrayIntersect
            || call instanceof ArraysOverlap)
        && call.children().head().dataType() instanceof ArrayType array
        && !TypeUtils.typeWithProperEquals(array.elementType());
  }

  private static boolean isCollated(Expression call) {
    return call.children().head().dataType() instanceof StringType text
        && !text.isUTF8BinaryCollation();
  }
}
