package io.arrowraft.sql.command.ddl.stored;

import static io.arrowraft.sql.command.ddl.stored.StoredConversions.type;
import static io.arrowraft.table.RowExpression.call;

import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.command.ddl.apply.UnsupportedDdl;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.parser.text.LiteralValue;
import io.arrowraft.sql.parser.tree.query.ArithmeticExpression;
import io.arrowraft.sql.parser.tree.query.ArithmeticOperator;
import io.arrowraft.sql.parser.tree.query.CastExpression;
import io.arrowraft.sql.parser.tree.query.CastType;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.sql.parser.tree.query.IntervalExpression;
import io.arrowraft.sql.parser.tree.query.IntervalUnit;
import io.arrowraft.sql.session.SqlMode;
import io.arrowraft.table.DataType;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.RowOperator;
import java.util.concurrent.TimeUnit;

/** Translates arithmetic on numbers and dates for {@link MySqlExpressions}. */
record StoredArithmetic(MySqlExpressions expressions, StoredConversions to) {
  RowExpression translate(ArithmeticExpression node) {
    ArithmeticOperator operator = node.operator();
    if (node.right() instanceof IntervalExpression interval
        && (operator == ArithmeticOperator.ADD || operator == ArithmeticOperator.SUBTRACT)) {
      int sign = operator == ArithmeticOperator.ADD ? 1 : -1;
      return shift(to.temporal(expressions.value(node.left())), interval, sign);
    }
    return switch (operator) {
      case ADD -> onNumbers(RowOperator.ADD, node);
      case SUBTRACT -> onNumbers(RowOperator.SUBTRACT, node);
      case MULTIPLY -> onNumbers(RowOperator.MULTIPLY, node);
      case REMAINDER -> onNumbers(RowOperator.REMAINDER, node);
      case DIVIDE -> quotient(node);
      case INTEGER_DIVIDE -> to.as(quotient(node), DataType.BIGINT);
      case BIT_AND -> onBits(RowOperator.BIT_AND, node);
      case BIT_OR -> onBits(RowOperator.BIT_OR, node);
      case BIT_XOR -> onBits(RowOperator.BIT_XOR, node);
      case SHIFT_LEFT, SHIFT_RIGHT ->
          throw UnsupportedDdl.expression("the operator " + operator.symbol());
    };
  }

  private RowExpression number(Expr operand) {
    return to.number(expressions.value(operand));
  }

  private RowExpression quotient(ArithmeticExpression node) {
    return StoredDecimals.arithmetic(RowOperator.DIVIDE, number(node.left()), number(node.right()));
  }

  private RowExpression onBits(RowOperator operator, ArithmeticExpression node) {
    return new RowExpression.Call(
        operator, expressions.values(node.children(), operand -> to.rounded(operand, 0)));
  }

  /** As in MySQL, {@code stock - 1} fails if {@code stock} is unsigned and 0. */
  private RowExpression onNumbers(RowOperator operator, ArithmeticExpression node) {
    RowExpression left = to.widenedNumber(expressions.value(node.left()));
    RowExpression result = StoredDecimals.arithmetic(operator, left, number(node.right()));
    return type(result).isInteger() && isUnsigned(node) && mayBeNegative(node)
        ? failingIfNegative(result)
        : result;
  }

  /** The inner subtraction overflows exactly if the value is negative. */
  private static RowExpression failingIfNegative(RowExpression value) {
    return call(
        RowOperator.SUBTRACT, Long.MAX_VALUE, call(RowOperator.SUBTRACT, Long.MAX_VALUE, value));
  }

  private boolean mayBeNegative(ArithmeticExpression node) {
    return node.operator() == ArithmeticOperator.SUBTRACT
        || !isNonNegative(node.left())
        || !isNonNegative(node.right());
  }

  private boolean isNonNegative(Expr value) {
    return isUnsigned(value)
        || (value instanceof Expr.Constant constant
            && constant.value() instanceof LiteralValue.Int number
            && number.value() >= 0);
  }

  /** Returns whether MySQL gives an integer expression an unsigned type. */
  private boolean isUnsigned(Expr value) {
    if (value instanceof ArithmeticExpression node) {
      return switch (node.operator()) {
        case ADD, MULTIPLY, INTEGER_DIVIDE -> hasUnsignedOperand(node);
        case SUBTRACT -> hasUnsignedDifferences() && hasUnsignedOperand(node);
        case BIT_AND, BIT_OR, BIT_XOR -> true;
        default -> false;
      };
    } else if (value instanceof CastExpression cast) {
      return cast.type().equals(CastType.Plain.UNSIGNED);
    }
    return value instanceof Expr.Name name
        && to.isDeclared(expressions.column(name), DeclaredType::isUnsignedInteger);
  }

  private boolean hasUnsignedOperand(ArithmeticExpression node) {
    return isUnsigned(node.left()) || isUnsigned(node.right());
  }

  private boolean hasUnsignedDifferences() {
    return !to.schemas().context().session().modes().contains(SqlMode.NO_UNSIGNED_SUBTRACTION);
  }

  /**
   * Moves a date or a timestamp by an interval. The amount must be constant, except for the days or
   * weeks that are added to a date, as in {@code issued + INTERVAL term DAY}.
   */
  private RowExpression shift(RowExpression start, IntervalExpression interval, int sign) {
    RowExpression amount = expressions.value(interval.amount());
    IntervalUnit unit = interval.unit();
    if (type(start).equals(DataType.DATE)
        && type(amount).isInteger()
        && (unit == IntervalUnit.DAY || unit == IntervalUnit.WEEK)) {
      int days = unit == IntervalUnit.DAY ? 1 : 7;
      return call(RowOperator.DATE_ADD, start, amount.times(sign * days));
    } else if (amount instanceof RowExpression.Constant constant
        && constant.value().orElse(null) instanceof Integer count) {
      return shiftByConstant(start, (long) sign * count, unit);
    }
    throw unsupportedInterval();
  }

  private static RowExpression shiftByConstant(RowExpression start, long count, IntervalUnit unit) {
    return switch (unit) {
      case YEAR -> plusMonths(start, 12 * count);
      case QUARTER -> plusMonths(start, 3 * count);
      case MONTH -> plusMonths(start, count);
      case WEEK -> plusTime(start, 7 * count, TimeUnit.DAYS);
      case DAY -> plusTime(start, count, TimeUnit.DAYS);
      case HOUR -> plusTime(start, count, TimeUnit.HOURS);
      case MINUTE -> plusTime(start, count, TimeUnit.MINUTES);
      case SECOND -> plusTime(start, count, TimeUnit.SECONDS);
      case MICROSECOND -> plusTime(start, count, TimeUnit.MICROSECONDS);
      default -> throw unsupportedInterval();
    };
  }

  private static RowExpression plusMonths(RowExpression start, long months) {
    return call(RowOperator.ADD_MONTHS, start, Math.toIntExact(months));
  }

  private static RowExpression plusTime(RowExpression start, long count, TimeUnit unit) {
    RowExpression timestamp =
        type(start).equals(DataType.DATE) ? start.cast(DataType.TIMESTAMP_NTZ) : start;
    return call(
        RowOperator.ADD_MICROSECONDS, timestamp, Math.multiplyExact(count, unit.toMicros(1)));
  }

  private static SqlException unsupportedInterval() {
    return UnsupportedDdl.expression("this interval", "Use a constant integer and one unit.");
  }
}
