package io.arrowraft.sql.expression.mysql;

import static io.arrowraft.spark.planner.catalyst.LibraryCall.isCall;
import static io.arrowraft.sql.expression.mysql.CatalystNodes.call;
import static io.arrowraft.sql.expression.mysql.CatalystNodes.callWithSeverity;
import static io.arrowraft.sql.expression.mysql.CatalystNodes.literal;
import static io.arrowraft.sql.expression.mysql.Decimals.PRECISION_MAX;
import static io.arrowraft.sql.expression.mysql.Decimals.scale;
import static io.arrowraft.sql.expression.mysql.OperandTypes.BINARY;
import static io.arrowraft.sql.expression.mysql.OperandTypes.STRING;
import static io.arrowraft.sql.expression.mysql.OperandTypes.isFloating;
import static io.arrowraft.sql.expression.mysql.OperandTypes.isNumber;

import io.arrowraft.function.Severity;
import io.arrowraft.function.number.MySqlDecimals;
import io.arrowraft.function.number.WideNumbers;
import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.expression.limit.ConstantCall;
import io.arrowraft.sql.result.ResultColumn;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.types.DecimalType;

/**
 * Decimals that can need more than Catalyst's 38 digits, such as the product of two {@code
 * DECIMAL(36,18)} columns.
 *
 * <p>A wide decimal is the call {@code narrow(digits)}, whose argument is a number of {@link
 * WideNumbers}. Operators, assignments to columns and the final select list remove that call, and
 * use all digits. Any other consumer, such as a union, evaluates the call, which returns MySQL's
 * value or fails.
 */
public final class WideDecimals {
  /** The scale of a type whose values have no known scale. It leaves 20 integer digits. */
  private static final int USUAL_SCALE = 18;

  private static final String PREFIX = "mysql.wide_";
  private static final String NARROW = PREFIX + "narrow";
  private static final String RESULT = PREFIX + "result";

  private WideDecimals() {}

  /**
   * Creates a wide decimal.
   *
   * @param shownScale the scale of MySQL's type
   * @param usedScale the fractional digits that typical values need
   */
  static Expression of(Expression digits, int shownScale, int usedScale) {
    boolean mayRecur = digits.exists(part -> isCall(part, PREFIX + "divide"));
    int typeScale =
        Math.min(PRECISION_MAX, mayRecur ? shownScale : Math.min(usedScale, shownScale));
    return call(NARROW, new DecimalType(PRECISION_MAX, typeScale), digits, literal(shownScale));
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
    byte[] digits = (byte[]) compute("decimal", literal(text), literal(Severity.FAIL)).eval(null);
    BigDecimal value = WideNumbers.decode(digits);
    return of(literal(digits), value.scale(), Math.max(0, value.stripTrailingZeros().scale()));
  }

  public static boolean isWide(Expression value) {
    return isCall(ConstantCall.unwrap(value), NARROW);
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
        ? callWithSeverity(
            "mysql.wide_decimal", BINARY, Conversions.numberText(isNumber(value) ? number : value))
        : compute("decimal", Decimals.decimal(number), literal(scale(number)));
  }

  /** Calls a function of {@link WideNumbers} that returns bytes, by its name without the prefix. */
  static Expression compute(String function, Expression... arguments) {
    return call(PREFIX + function, BINARY, arguments);
  }

  /** Replaces the digits of a wide decimal, and keeps its type. */
  static Expression withDigits(Expression wide, Expression digits) {
    return of(digits, List.of(wide));
  }

  /** Applies a function of {@link WideNumbers} that keeps the type of its operand. */
  static Expression apply(String function, Expression wide) {
    return withDigits(wide, compute(function, digits(wide)));
  }

  /** Rounds to a number of digits, which is at most {@code scale} if it is constant. */
  static Expression round(Expression value, Expression count, int scale, RoundingMode mode) {
    return of(
        compute("round", digits(value), count, literal(mode.name())),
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
    return of(compute("cast", digits(value), literal(precision), literal(scale)), scale, usedScale);
  }

  /** Adds three groups of digits separately, because each of Spark's sums has only 38. */
  static Expression sum(Expression wide) {
    IntFunction<Expression> sumOfPart =
        position ->
            FunctionTable.spark(
                "sum",
                call(
                    "mysql.wide_part",
                    new DecimalType(PRECISION_MAX, 0),
                    digits(wide),
                    literal(position)));
    return withDigits(
        wide,
        compute(
            "of_parts",
            sumOfPart.apply(0),
            sumOfPart.apply(1),
            sumOfPart.apply(2),
            literal(scale(wide))));
  }

  /** Returns a binary string that compares as a number does. */
  static Expression key(Expression number) {
    return compute("key", digits(number));
  }

  /** Like {@link #key}, but without the hidden digits, which MySQL ignores in a sort. */
  public static Expression sortKey(Expression wide) {
    return compute("key", shownDigits(wide));
  }

  /** A decimal variable, which is not deterministic, is shown with the scale of its value. */
  private static Expression shownDigits(Expression decimal) {
    boolean padded = decimal.deterministic() || scale(decimal) < MySqlDecimals.SCALE_MAX;
    return compute("shown", digits(decimal), literal(scale(decimal)), literal(padded));
  }

  static Expression text(Expression decimal) {
    return call("mysql.wide_text", STRING, shownDigits(decimal));
  }

  /** Returns all digits as a string, for a consumer that rounds them. */
  public static Expression unroundedText(Expression number) {
    return call("mysql.wide_text", STRING, digits(number));
  }

  /** Returns a binary string for the final select list, which {@link #describe} recognizes. */
  public static Expression asResult(Expression wide, boolean withHiddenDigits) {
    return call(
        RESULT,
        BINARY,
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
