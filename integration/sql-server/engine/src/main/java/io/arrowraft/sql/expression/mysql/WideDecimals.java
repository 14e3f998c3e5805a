package io.arrowraft.sql.expression.mysql;

import static io.arrowraft.sql.expression.mysql.CatalystNodes.cast;
import static io.arrowraft.sql.expression.mysql.CatalystNodes.invoke;
import static io.arrowraft.sql.expression.mysql.CatalystNodes.invokeWithSeverity;
import static io.arrowraft.sql.expression.mysql.CatalystNodes.literal;
import static io.arrowraft.sql.expression.mysql.Decimals.PRECISION_MAX;
import static io.arrowraft.sql.expression.mysql.Decimals.scale;
import static io.arrowraft.sql.expression.mysql.OperandTypes.BINARY;
import static io.arrowraft.sql.expression.mysql.OperandTypes.STRING;
import static io.arrowraft.sql.expression.mysql.OperandTypes.isFloating;
import static io.arrowraft.sql.expression.mysql.OperandTypes.isNumber;

import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.error.Warnings;
import io.arrowraft.sql.expression.limit.ConstantCall;
import io.arrowraft.sql.expression.runtime.WideNumbers;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.table.evaluation.MySqlDecimals;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.objects.StaticInvoke;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * Decimals that can need more than Catalyst's 38 digits, such as the product of two {@code
 * DECIMAL(36,18)} columns.
 *
 * <p>A wide decimal is the call {@code narrow(digits)}, whose argument is a number of {@link
 * WideNumbers}. Operators, assignments to columns and the final select list remove that call, and
 * use all digits. Any other consumer, such as a union, evaluates the call, which returns MySQL's
 * value or fails. The stores cannot evaluate a wide decimal.
 */
public final class WideDecimals {
  /** The scale of a type whose values have no known scale. It leaves 20 integer digits. */
  private static final int USUAL_SCALE = 18;

  private static final String NARROW = "narrow";
  private static final String RESULT = "result";

  private WideDecimals() {}

  /**
   * Creates a wide decimal.
   *
   * @param shownScale the scale of MySQL's type
   * @param usedScale the fractional digits that typical values need
   */
  static Expression of(Expression digits, int shownScale, int usedScale) {
    boolean mayRecur = digits.exists(part -> isCall(part, "divide"));
    int typeScale =
        Math.min(PRECISION_MAX, mayRecur ? shownScale : Math.min(usedScale, shownScale));
    return invoke(
        WideNumbers.class,
        NARROW,
        new DecimalType(PRECISION_MAX, typeScale),
        digits,
        literal(shownScale),
        literal(typeScale));
  }

  /** Creates a wide decimal with the largest scales of some operands. */
  static Expression of(Expression digits, List<Expression> operands) {
    return of(
        digits,
        Decimals.largest(operands, Decimals::scale),
        Decimals.largest(operands, Decimals::usedScale));
  }

  /** Creates the {@code DECIMAL(65,30)} that MySQL uses for variables and placeholders. */
  static Expression ofUnknownScale(Expression digits) {
    return of(digits, MySqlDecimals.SCALE_MAX, USUAL_SCALE);
  }

  /** Reads a string as a decimal instead of a double. */
  public static Expression ofText(Expression text) {
    return ofUnknownScale(digits(text));
  }

  /** Reads the text of a literal with more than 38 digits. */
  static Expression ofLiteral(String text) {
    byte[] digits = WideNumbers.ofText(UTF8String.fromString(text), Warnings.FAIL);
    BigDecimal value = WideNumbers.decode(digits);
    return of(literal(digits), value.scale(), Math.max(0, value.stripTrailingZeros().scale()));
  }

  public static boolean isWide(Expression value) {
    return isCall(ConstantCall.unwrap(value), NARROW);
  }

  private static boolean isCall(Expression value, String method) {
    return value instanceof StaticInvoke call
        && call.staticObject() == WideNumbers.class
        && call.functionName().equals(method);
  }

  private static int constantArgument(Expression call, int position) {
    return (Integer) call.children().apply(position).eval(null);
  }

  static int shownScale(Expression wide) {
    return constantArgument(ConstantCall.unwrap(wide), 1);
  }

  /** Converts any value to a number of {@link WideNumbers}. */
  public static Expression digits(Expression given) {
    if (isWide(given)) {
      return ConstantCall.unwrap(given).children().head();
    } else if (NumericVariables.isReadOrChosen(given)) {
      return NumericVariables.digits(given);
    }
    Expression value = DeclaredColumns.numberedChoice(given);
    Expression number = Conversions.number(value);
    return isFloating(number)
        ? invokeWithSeverity(
            WideNumbers.class,
            "ofText",
            BINARY,
            Conversions.numberText(isNumber(value) ? number : value))
        : call("ofDecimal", Decimals.decimal(number), literal(scale(number)));
  }

  /** Calls a method of {@link WideNumbers} that returns bytes. */
  static Expression call(String method, Expression... arguments) {
    return invoke(WideNumbers.class, method, BINARY, arguments);
  }

  /** Replaces the digits of a wide decimal, and keeps its type. */
  static Expression withDigits(Expression wide, Expression digits) {
    return of(digits, List.of(wide));
  }

  /** Applies a method of {@link WideNumbers} that keeps the type of its operand. */
  static Expression apply(String method, Expression wide) {
    return withDigits(wide, call(method, digits(wide)));
  }

  /** Rounds to a number of digits, which is at most {@code scale} if it is constant. */
  static Expression round(Expression value, Expression count, int scale, RoundingMode mode) {
    return of(
        call("round", digits(value), count, literal(mode.name())),
        Math.min(scale, scale(value)),
        Math.min(scale, Decimals.usedScale(value)));
  }

  static Expression toInteger(Expression value, RoundingMode mode) {
    return round(value, literal(0L), 0, mode);
  }

  /** Implements {@code CAST(value AS DECIMAL(precision, scale))}. */
  static Expression castTo(Expression value, int precision, int scale) {
    int usedScale =
        Math.max(
            DeclaredType.storedDecimal(precision, scale).scale(),
            Math.min(scale, Decimals.usedScale(value)));
    return of(call("cast", digits(value), literal(precision), literal(scale)), scale, usedScale);
  }

  /** Adds three groups of digits separately, because each of Spark's sums has only 38. */
  static Expression sum(Expression wide) {
    IntFunction<Expression> sumOfPart =
        position ->
            FunctionTable.spark(
                "sum",
                invoke(
                    WideNumbers.class,
                    "part",
                    new DecimalType(PRECISION_MAX, 0),
                    digits(wide),
                    literal(position)));
    return withDigits(
        wide,
        call(
            "ofParts",
            sumOfPart.apply(0),
            sumOfPart.apply(1),
            sumOfPart.apply(2),
            literal(scale(wide))));
  }

  /** Returns a binary string that compares as a number does. */
  static Expression key(Expression number) {
    return call("key", digits(number));
  }

  /** Like {@link #key}, but without the hidden digits, which MySQL ignores in a sort. */
  public static Expression sortKey(Expression wide) {
    return call("key", shownDigits(wide));
  }

  /** A decimal variable, which is not deterministic, is shown with the scale of its value. */
  private static Expression shownDigits(Expression decimal) {
    boolean padded = decimal.deterministic() || scale(decimal) < MySqlDecimals.SCALE_MAX;
    return call("shown", digits(decimal), literal(scale(decimal)), literal(padded));
  }

  static Expression text(Expression decimal) {
    return cast(shownDigits(decimal), STRING);
  }

  /** Returns all digits as a string, for a consumer that rounds them. */
  public static Expression unroundedText(Expression number) {
    return cast(digits(number), STRING);
  }

  /** Returns a binary string for the final select list, which {@link #describe} recognizes. */
  public static Expression asResult(Expression wide, boolean withHiddenDigits) {
    return call(
        RESULT,
        withHiddenDigits ? digits(wide) : shownDigits(wide),
        literal(scale(wide)),
        literal(Decimals.typeScale(wide)));
  }

  /** Describes a column if {@link #asResult} has created its definition. */
  public static Optional<ResultColumn> describe(String name, Expression definition) {
    return Optional.of(definition)
        .filter(value -> isCall(value, RESULT))
        .map(
            result ->
                ResultColumn.ofWideDecimal(
                    name,
                    new DecimalType(PRECISION_MAX, constantArgument(result, 2)),
                    constantArgument(result, 1)));
  }
}
