package io.arrowraft.sql.expression.mysql;

import static io.arrowraft.sql.expression.mysql.CatalystNodes.call;
import static io.arrowraft.sql.expression.mysql.CatalystNodes.literal;
import static io.arrowraft.sql.expression.mysql.OperandTypes.BIGINT;
import static io.arrowraft.sql.expression.mysql.OperandTypes.BINARY;
import static io.arrowraft.sql.expression.mysql.OperandTypes.DOUBLE;
import static io.arrowraft.sql.expression.mysql.OperandTypes.STRING;
import static io.arrowraft.sql.expression.mysql.OperandTypes.isBoolean;
import static io.arrowraft.sql.expression.mysql.OperandTypes.isInteger;
import static io.arrowraft.sql.expression.mysql.OperandTypes.isNumber;

import io.arrowraft.function.Severity;
import io.arrowraft.function.conversion.VariableValues;
import io.arrowraft.spark.planner.catalyst.LibraryCall;
import java.util.function.UnaryOperator;
import org.apache.spark.sql.catalyst.expressions.CaseWhen;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.If;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DecimalType;

/**
 * Reads of a numeric user variable that the statement also assigns.
 *
 * <p>As in MySQL, the initial type of the variable determines the types of expressions, but each
 * operator reads the current value in the type in which it computes. After {@code SET @s = 0},
 * {@code @s := @s + price} is a decimal addition, so it reads the fraction of the previous sum.
 *
 * <p>A read is a call of {@link VariableValues} on the text of the value. A conversion to a
 * decimal, a double or a string replaces that call.
 */
public final class NumericVariables {
  private NumericVariables() {}

  /** Reads a variable of an initial type, given the text of its current value. */
  public static Expression read(String name, DataType type, Expression text) {
    if (type instanceof DecimalType) {
      return WideDecimals.ofUnknownScale(
          call("mysql.variable_decimal", BINARY, text, literal(name)));
    }
    return call(
        type.equals(BIGINT) ? "mysql.variable_integer" : "mysql.variable_double",
        type,
        text,
        literal(name));
  }

  /** Returns whether a value is a result of {@link #read}. */
  public static boolean isRead(Expression value) {
    return readOf(value) != null;
  }

  private static LibraryCall readOf(Expression value) {
    Expression inner = WideDecimals.isWide(value) ? WideDecimals.digits(value) : value;
    return isNumber(value)
            && inner instanceof LibraryCall call
            && call.name().startsWith("mysql.variable_")
        ? call
        : null;
  }

  /** Also accepts {@code IF(same_group, @total, 0)}, which passes a conversion to its branches. */
  static boolean isReadOrChosen(Expression value) {
    return isRead(value)
        || ((value instanceof If || value instanceof CaseWhen)
            && !value.deterministic()
            && value.children().exists(NumericVariables::isReadOrChosen));
  }

  /** Converts a value for which {@link #isReadOrChosen} holds to the digits of a wide decimal. */
  static Expression digits(Expression value) {
    return isRead(value)
        ? call(
            "mysql.wide_decimal",
            BINARY,
            readOf(value).arguments().get(0),
            literal(Severity.IGNORE))
        : mapBranches(value, WideDecimals::digits);
  }

  /** Converts a value for which {@link #isReadOrChosen} holds to a double. */
  static Expression real(Expression value) {
    return isRead(value)
        ? call(
            "mysql.to_double", DOUBLE, readOf(value).arguments().get(0), literal(Severity.IGNORE))
        : mapBranches(value, Conversions::real);
  }

  /** Converts a value for which {@link #isRead} holds to a string. */
  static Expression text(Expression value) {
    Expression text = readOf(value).arguments().get(0);
    return isInteger(value)
        ? call("mysql.variable_text", STRING, text, readOf(value).arguments().get(1))
        : text;
  }

  private static Expression mapBranches(Expression choice, UnaryOperator<Expression> conversion) {
    return choice.mapChildren(part -> isBoolean(part) ? part : conversion.apply(part));
  }
}
