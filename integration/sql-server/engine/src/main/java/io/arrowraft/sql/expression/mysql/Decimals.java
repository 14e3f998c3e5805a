package io.arrowraft.sql.expression.mysql;

import static io.arrowraft.sql.expression.mysql.CatalystNodes.call;
import static io.arrowraft.sql.expression.mysql.CatalystNodes.cast;
import static io.arrowraft.sql.expression.mysql.CatalystNodes.literal;
import static io.arrowraft.sql.expression.mysql.Conversions.number;
import static io.arrowraft.sql.expression.mysql.OperandTypes.BIGINT;
import static io.arrowraft.sql.expression.mysql.OperandTypes.isDecimal;
import static io.arrowraft.sql.expression.mysql.OperandTypes.isInteger;

import io.arrowraft.spark.planner.catalyst.LibraryCall;
import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.expression.limit.ConstantCall;
import java.util.List;
import java.util.function.ToIntFunction;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.FrameLessOffsetWindowFunction;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.aggregate.AggregateExpression;
import org.apache.spark.sql.catalyst.expressions.aggregate.Max;
import org.apache.spark.sql.catalyst.expressions.aggregate.Min;
import org.apache.spark.sql.catalyst.trees.TreeNodeTag;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.sql.types.DecimalType;

/**
 * The kinds of exact numbers that Catalyst has no type for. Each is an outer node that numeric
 * operators remove, and that all other consumers see.
 *
 * <ul>
 *   <li>A quotient has more digits than its type shows: {@code 2 / 3} is 0.666666666, shown as
 *       0.6667. The outer node is the cast that rounds.
 *   <li>A {@code DECIMAL(65,30)} column shows more digits than its stored type has, and so does a
 *       result that is computed from it. The outer node is a cast that changes nothing.
 *   <li>{@link WideDecimals} can have more than 38 digits.
 *   <li>A {@code BIGINT UNSIGNED} is a {@code DECIMAL(20)}. The outer node converts its 64 bits.
 * </ul>
 */
final class Decimals {
  static final int PRECISION_MAX = DecimalType.MAX_PRECISION();

  static final DataType UNSIGNED = new DecimalType(20, 0);
  private static final String TO_UNSIGNED = "mysql.unsigned";
  private static final TreeNodeTag<Boolean> SHOWN = new TreeNodeTag<>("arrowraft.shown");

  private static final TreeNodeTag<Integer> PADDED_SCALE =
      new TreeNodeTag<>("arrowraft.paddedScale");

  private Decimals() {}

  /** Returns the scale of a value's type in MySQL. */
  static int scale(Expression value) {
    if (!isDecimal(value)) {
      return 0;
    }
    Expression origin = DeclaredColumns.origin(value);
    if (origin instanceof FrameLessOffsetWindowFunction shifted) {
      return scale(shifted.input());
    }
    int declared =
        WideDecimals.isWide(origin)
            ? WideDecimals.shownScale(origin)
            : origin.containsTag(PADDED_SCALE)
                ? origin.getTagValue(PADDED_SCALE).get()
                : DeclaredType.of(origin).map(DeclaredType::scale).orElse(0);
    return Math.max(declared, typeScale(value));
  }

  /** Returns the scale of a value's type in Catalyst. */
  static int typeScale(Expression value) {
    return value.dataType() instanceof DecimalType type ? type.scale() : 0;
  }

  /** Like {@link #typeScale}, but includes the hidden digits of a quotient. */
  static int usedScale(Expression value) {
    return typeScale(precise(value));
  }

  static int largest(List<Expression> values, ToIntFunction<Expression> digits) {
    return values.stream().mapToInt(digits).max().orElse(0);
  }

  static boolean isExact(Expression value) {
    return isDecimal(value) || isInteger(value);
  }

  /** Returns whether a number can have digits that only {@link WideDecimals#digits} returns. */
  static boolean exceedsType(Expression value) {
    return WideDecimals.isWide(value) || NumericVariables.isReadOrChosen(value);
  }

  /** If one operand is floating, converts those for which Spark's own cast would lack digits. */
  static List<Expression> besideDoubles(List<Expression> operands) {
    return operands.stream().noneMatch(OperandTypes::isFloating)
        ? operands
        : operands.stream()
            .map(value -> exceedsType(value) ? Conversions.real(value) : value)
            .toList();
  }

  /** Returns the number of digits before the point of an integer or a decimal. */
  static int integerDigits(Expression exact) {
    return exact.dataType() instanceof DecimalType type
        ? type.precision() - type.scale()
        : exact.dataType().equals(BIGINT) ? 19 : 10;
  }

  /** Converts an integer to a decimal. */
  static Expression decimal(Expression exact) {
    return isDecimal(exact) ? exact : cast(exact, new DecimalType(integerDigits(exact), 0));
  }

  /** Returns a value with all the digits that were computed for it. */
  static Expression precise(Expression value) {
    return ConstantCall.unwrap(value) instanceof Cast cast && cast.containsTag(SHOWN)
        ? cast.child()
        : value;
  }

  /** Gives a decimal result the largest scale of some operands. */
  static Expression shown(Expression result, List<Expression> operands) {
    return shown(result, largest(operands, Decimals::scale));
  }

  /** Gives a decimal result another scale, and keeps its digits for {@link #precise}. */
  static Expression shown(Expression result, int scale) {
    if (isDecimal(result) && scale(result) < scale) {
      Expression padded = CatalystNodes.copy(result);
      padded.setTagValue(PADDED_SCALE, scale);
      return padded;
    } else if (typeScale(result) <= scale) {
      return result;
    }
    Expression rounded = cast(result, new DecimalType(integerDigits(result) + 1 + scale, scale));
    rounded.setTagValue(SHOWN, true);
    return rounded;
  }

  /**
   * Moves the rounding of a quotient out of {@code MIN} or {@code MAX}. Other calls are unchanged.
   */
  static Expression extremeWithHiddenDigits(Expression call) {
    if (call instanceof AggregateExpression aggregate
        && (aggregate.aggregateFunction() instanceof Min
            || aggregate.aggregateFunction() instanceof Max)) {
      Expression operand = aggregate.aggregateFunction().children().head();
      if (usedScale(operand) > typeScale(operand)) {
        return shown(
            call.mapChildren(extreme -> extreme.mapChildren(Decimals::precise)), scale(operand));
      }
    }
    return call;
  }

  /** Reads 64 bits as a BIGINT UNSIGNED. */
  static Expression unsigned(Expression bits) {
    return call(TO_UNSIGNED, UNSIGNED, bits);
  }

  /** Returns the 64 bits of a BIGINT UNSIGNED, or null if the value has another type. */
  static Expression unsignedBits(Expression value) {
    if (value instanceof Literal literal
        && literal.value() instanceof Decimal number
        && number.scale() == 0
        && number.toDouble() > 0
        && number.toJavaBigInteger().bitLength() == Long.SIZE) {
      return literal(number.toJavaBigInteger().longValue());
    }
    return ConstantCall.unwrap(value) instanceof LibraryCall call && call.name().equals(TO_UNSIGNED)
        ? call.arguments().get(0)
        : null;
  }

  static boolean isUnsigned(Expression value) {
    return unsignedBits(value) != null;
  }

  /** Converts a decimal without a fraction to a signed or unsigned BIGINT, or fails. */
  static Expression checked(Expression integer, boolean unsigned) {
    Expression bits = call("mysql.checked_bits", BIGINT, integer, literal(unsigned));
    return unsigned ? unsigned(bits) : bits;
  }
}
