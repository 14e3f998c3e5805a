package io.arrowraft.sql.expression.mysql;

import static io.arrowraft.sql.expression.mysql.CatalystNodes.call;
import static io.arrowraft.sql.expression.mysql.CatalystNodes.cast;
import static io.arrowraft.sql.expression.mysql.CatalystNodes.coerced;
import static io.arrowraft.sql.expression.mysql.CatalystNodes.literal;
import static io.arrowraft.sql.expression.mysql.Decimals.PRECISION_MAX;
import static io.arrowraft.sql.expression.mysql.Decimals.integerDigits;
import static io.arrowraft.sql.expression.mysql.Decimals.precise;
import static io.arrowraft.sql.expression.mysql.Decimals.scale;
import static io.arrowraft.sql.expression.mysql.Decimals.usedScale;
import static io.arrowraft.sql.expression.mysql.WideDecimals.digits;

import io.arrowraft.function.number.MySqlDecimals;
import java.math.RoundingMode;
import java.util.List;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.Add;
import org.apache.spark.sql.catalyst.expressions.EvalMode;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.If;
import org.apache.spark.sql.catalyst.expressions.LessThan;
import org.apache.spark.sql.catalyst.expressions.Multiply;
import org.apache.spark.sql.catalyst.expressions.NumericEvalContext;
import org.apache.spark.sql.catalyst.expressions.Remainder;
import org.apache.spark.sql.catalyst.expressions.Subtract;
import org.apache.spark.sql.catalyst.expressions.UnaryMinus;
import org.apache.spark.sql.types.DecimalType;

/**
 * Arithmetic on exact numbers with a decimal result, which has MySQL's value or fails.
 *
 * <p>By default, Spark drops fractional digits if a result type exceeds 38 digits. Here it drops
 * integer digits, so that a lost digit is an overflow: the product of two {@code DECIMAL(20,8)} is
 * a {@code DECIMAL(38,16)}, which the stores can compute. If too few integer digits would remain,
 * the result is one of the {@link WideDecimals}.
 */
final class DecimalOperators {
  /** The largest scale of a result that can overflow. It leaves 14 integer digits. */
  private static final int CAPPED_SCALE_MAX = 24;

  /** Spark rounds a negated decimal to this many digits. */
  private static final int NEGATED_DIGITS_MAX = 34;

  private static final NumericEvalContext KEEPING_SCALE =
      NumericEvalContext.apply(EvalMode.ANSI(), false);

  /** The constructor of one of Spark's operators. */
  private interface SparkOperator {
    Expression create(Expression left, Expression right, NumericEvalContext context);
  }

  private DecimalOperators() {}

  /** Returns whether a result with these numbers of digits must be a wide decimal. */
  static boolean needsWide(List<Expression> operands, int integerDigits, int scale) {
    return operands.stream().anyMatch(Decimals::exceedsType)
        || (integerDigits + scale > PRECISION_MAX && scale > CAPPED_SCALE_MAX);
  }

  static Expression add(Expression left, Expression right) {
    return additive(Add::new, "add", left, right);
  }

  static Expression subtract(Expression left, Expression right) {
    return additive(Subtract::new, "subtract", left, right);
  }

  private static Expression additive(
      SparkOperator operator, String function, Expression left, Expression right) {
    List<Expression> operands = List.of(left, right);
    int integerDigits = Math.max(integerDigits(left), integerDigits(right)) + 1;
    return needsWide(operands, integerDigits, Math.max(usedScale(left), usedScale(right)))
        ? WideDecimals.of(WideDecimals.compute(function, digits(left), digits(right)), operands)
        : Decimals.shown(inSpark(operator, left, right), operands);
  }

  static Expression negate(Expression decimal) {
    if (WideDecimals.isWide(decimal)) {
      return WideDecimals.apply("negate", decimal);
    }
    return Decimals.shown(negated(precise(decimal)), List.of(decimal));
  }

  static Expression abs(Expression decimal) {
    Expression value = precise(decimal);
    if (isNegatedExactly(value)) {
      return Decimals.shown(FunctionTable.spark("abs", value), List.of(decimal));
    } else if (WideDecimals.isWide(decimal) || !value.deterministic()) {
      return WideDecimals.apply("abs", decimal);
    }
    return Decimals.shown(
        new If(new LessThan(value, zeroLike(value)), negated(value), value), List.of(decimal));
  }

  private static Expression negated(Expression value) {
    return isNegatedExactly(value)
        ? new UnaryMinus(value)
        : cast(inSpark(Subtract::new, zeroLike(value), value), value.dataType());
  }

  private static boolean isNegatedExactly(Expression value) {
    return ((DecimalType) value.dataType()).precision() <= NEGATED_DIGITS_MAX;
  }

  private static Expression zeroLike(Expression value) {
    return cast(literal(0), value.dataType());
  }

  static Expression multiply(Expression left, Expression right) {
    List<Expression> operands = List.of(left, right);
    int shown = Math.min(scale(left) + scale(right), MySqlDecimals.SCALE_MAX);
    int used = usedScale(left) + usedScale(right);
    if (used <= MySqlDecimals.SCALE_MAX
        && !needsWide(operands, integerDigits(left) + integerDigits(right), used)) {
      return Decimals.shown(inSpark(Multiply::new, left, right), shown);
    }
    int kept = Math.max(CAPPED_SCALE_MAX, Decimals.largest(operands, Decimals::usedScale));
    return WideDecimals.of(
        WideDecimals.compute("multiply", digits(left), digits(right)), shown, Math.min(used, kept));
  }

  static Expression divide(Expression dividend, Expression divisor) {
    int shown = Math.min(scale(dividend) + MySqlDecimals.QUOTIENT_DIGITS, MySqlDecimals.SCALE_MAX);
    int computed = MySqlDecimals.quotientScale(scale(precise(dividend)), scale(precise(divisor)));
    return needsWide(
            List.of(dividend, divisor), integerDigits(dividend) + usedScale(divisor), computed)
        ? WideDecimals.of(wideDivision("divide", dividend, divisor), shown, computed)
        : Decimals.shown(quotient(precise(dividend), precise(divisor), computed), shown);
  }

  /** Implements {@code DIV}, which also converts strings and doubles to decimals. */
  static Expression integerQuotient(Expression dividend, Expression divisor) {
    return Stream.of(dividend, divisor)
            .allMatch(each -> Decimals.isExact(each) && !Decimals.exceedsType(each))
        ? quotient(precise(dividend), precise(divisor), 0)
        : WideDecimals.toInteger(
            WideDecimals.ofUnknownScale(wideDivision("divide", dividend, divisor)),
            RoundingMode.DOWN);
  }

  /** Spark fails if the integer quotient has more than 38 digits. */
  static Expression remainder(Expression dividend, Expression divisor) {
    List<Expression> operands = List.of(dividend, divisor);
    return operands.stream().anyMatch(Decimals::exceedsType)
            || integerDigits(dividend) + usedScale(divisor) > PRECISION_MAX
        ? WideDecimals.of(wideDivision("remainder", dividend, divisor), operands)
        : Decimals.shown(
            inSpark(
                Remainder::new,
                dividend,
                MySqlArithmetic.divisor(Decimals.decimal(precise(divisor)))),
            operands);
  }

  private static Expression wideDivision(String function, Expression dividend, Expression divisor) {
    return WideDecimals.compute(
        function,
        digits(dividend),
        WideDecimals.compute(
            "divisor", digits(divisor), literal(EvaluationModes.divisionByZeroSeverity())));
  }

  /** Prefers Spark's default rules if they give the same type, so that Spark can read a view. */
  private static Expression inSpark(SparkOperator operator, Expression left, Expression right) {
    Expression exact = coerced(operator.create(precise(left), precise(right), KEEPING_SCALE));
    Expression usual =
        operator.create(
            exact.children().head(),
            exact.children().last(),
            NumericEvalContext.apply(EvalMode.ANSI(), true));
    return usual.dataType().equals(exact.dataType()) ? usual : exact;
  }

  /** Returns a quotient that is truncated to a scale. */
  private static Expression quotient(Expression dividend, Expression divisor, int scale) {
    int precision =
        Math.min(PRECISION_MAX, integerDigits(dividend) + usedScale(divisor) + Math.max(1, scale));
    return call(
        "mysql.divide",
        new DecimalType(precision, scale),
        Decimals.decimal(dividend),
        Decimals.decimal(divisor),
        literal(EvaluationModes.divisionByZeroSeverity()));
  }
}
