package io.arrowraft.sql.expression.assign;

import static io.arrowraft.spark.planner.catalyst.Trees.everywhere;

import io.arrowraft.function.EvaluationException;
import io.arrowraft.function.assign.Adjustments;
import io.arrowraft.function.assign.ValueConverter;
import io.arrowraft.function.assign.ZeroDateMode;
import io.arrowraft.spark.planner.types.SparkValues;
import io.arrowraft.sql.catalog.SqlTable;
import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.expression.limit.ConstantCall;
import io.arrowraft.sql.expression.mysql.MySqlFunctions;
import io.arrowraft.sql.expression.mysql.WideDecimals;
import io.arrowraft.sql.session.SessionState;
import io.arrowraft.sql.session.SqlErrors;
import io.arrowraft.sql.session.SqlMode;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnValue;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.RuntimeReplaceable;
import org.apache.spark.sql.types.BinaryType;
import org.apache.spark.sql.types.BooleanType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.DatetimeType;
import org.apache.spark.sql.types.NullType;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.sql.types.StringType;

/**
 * Converts values for one column, in two steps. A query computes the {@link #operand}, and the
 * writer passes the result to {@link #apply}. The second step is the one that depends on the
 * column's limits, so it can report the row, and can warn on whichever route the query ran.
 */
public final class ColumnConversion {
  private final Column column;
  private final DeclaredType declared;
  private final DataType type;

  /** Null for JSON and for Spark's own types, which the operand converts. */
  private final ValueConverter converter;

  /** Uses only the session's time zone and {@code sql_mode}, so a cached plan can keep it. */
  public ColumnConversion(Column column, SessionState session) {
    this.column = column;
    this.declared = DeclaredType.of(column);
    this.type = SqlTable.valueTypeOf(column).asNullable();
    Set<ZeroDateMode> modes = EnumSet.allOf(ZeroDateMode.class);
    modes.removeIf(mode -> !session.modes().contains(SqlMode.valueOf(mode.name())));
    this.converter = ValueConverter.of(column, session.timeZone(), modes).orElse(null);
  }

  private static boolean isNumber(DataType type) {
    return type instanceof NumericType || type instanceof BooleanType;
  }

  private static boolean isString(DataType type) {
    return type instanceof StringType || type instanceof BinaryType;
  }

  /** Converts a resolved value to one of the types that {@link #apply} accepts. */
  public Expression operand(Expression value) {
    DataType from = value.dataType();
    if (converter == null || from instanceof NullType) {
      return MySqlFunctions.assign(value, type);
    } else if (isNumber(type)) {
      return numericOperand(value);
    } else if (isString(type)) {
      boolean numbered = isNumber(from) && declared.hasMembers();
      return isString(from) || numbered ? value : text(value);
    } else if (type instanceof DatetimeType && (isNumber(from) || from instanceof DatetimeType)) {
      return value;
    }
    return isString(from) || isNumber(from) ? text(value) : MySqlFunctions.assign(value, type);
  }

  private Expression numericOperand(Expression value) {
    DataType from = value.dataType();
    if (WideDecimals.isWide(value) && declared.isNumber()) {
      return WideDecimals.unroundedText(value);
    } else if (isNumber(from)
        || DeclaredType.of(value).filter(DeclaredType::hasMembers).isPresent()) {
      return MySqlFunctions.number(value);
    } else if (from instanceof StringType) {
      return value;
    } else if (from instanceof BinaryType) {
      if (declared.name().equals("bit")) {
        return value;
      }
      // 0x41 is 65. Other bytes are parsed like a string, and not as a double, which would lose
      // digits.
      return MySqlFunctions.mayBeHexadecimalLiteral(value)
          ? MySqlFunctions.number(value)
          : text(value);
    } else if (from instanceof DatetimeType) {
      return declared.name().equals("year")
          ? MySqlFunctions.call("year", List.of(value))
          : MySqlFunctions.number(value);
    }
    return MySqlFunctions.assign(value, type);
  }

  private static Expression text(Expression value) {
    return MySqlFunctions.assign(value, DataTypes.StringType);
  }

  /** Converts the value of an operand. Both values have the client's Java types, or are null. */
  public Object apply(Object operand, Adjustments adjustments) {
    try {
      return operand == null || converter == null
          ? operand
          : converter.convert(operand, adjustments);
    } catch (EvaluationException invalid) {
      throw SqlErrors.translate(invalid);
    }
  }

  /** Like {@link #apply}, for an operand in Catalyst's representation. */
  public Object apply(Object operand, DataType type, Adjustments adjustments) {
    return apply(
        SparkValues.value(new GenericInternalRow(new Object[] {operand}), 0, type, column.name()),
        adjustments);
  }

  /** Converts a constant without a query. */
  public Object apply(Literal value, Adjustments adjustments) {
    Expression operand = evaluable(operand(value));
    return apply(operand.eval(null), operand.dataType(), adjustments);
  }

  /** Prepares an operand for evaluation outside a plan, as the optimizer would. */
  public static Expression evaluable(Expression operand) {
    return operand
        .transformUp(everywhere(ConstantCall::unwrap))
        .transformDown(
            everywhere(
                node ->
                    node instanceof RuntimeReplaceable shorthand ? shorthand.replacement() : node));
  }

  /** Returns the value that the column gets from an operand, for later assignments to read. */
  public Expression stored(Expression operand) {
    return converter == null ? operand : new StoredValue(operand, this);
  }

  DataType type() {
    return type;
  }

  /** Returns the value that replaces a missing one in a {@code NOT NULL} column. */
  public Object implicitDefault() {
    return converter == null ? ColumnValue.zero(column.declared()) : converter.implicitDefault();
  }

  /** Returns the value that replaces NULL in a {@code NOT NULL} column. */
  public Object replacementOfNull() {
    return converter == null ? implicitDefault() : converter.replacementOfNull();
  }

  @Override
  public String toString() {
    return declared.sql();
  }
}
