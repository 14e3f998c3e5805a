package io.arrowraft.sql.expression.mysql;

import org.apache.spark.sql.catalyst.expressions.BoundReference;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.OuterReference;
import org.apache.spark.sql.types.AnsiIntervalType;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.BinaryType;
import org.apache.spark.sql.types.BooleanType;
import org.apache.spark.sql.types.CalendarIntervalType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.DateType;
import org.apache.spark.sql.types.DayTimeIntervalType;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.DoubleType;
import org.apache.spark.sql.types.FloatType;
import org.apache.spark.sql.types.IntegralType;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.NullType;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.types.TimestampNTZType;
import org.apache.spark.sql.types.TimestampType;
import org.apache.spark.sql.types.VariantType;

/** MySQL's types as Catalyst's types, and the tests by which operators classify their operands. */
final class OperandTypes {
  static final DataType BOOLEAN = DataTypes.BooleanType;
  static final DataType INT = DataTypes.IntegerType;
  static final DataType BIGINT = DataTypes.LongType;
  static final DataType DOUBLE = DataTypes.DoubleType;
  static final DataType STRING = DataTypes.StringType;
  static final DataType BINARY = DataTypes.BinaryType;
  static final DataType DATE = DataTypes.DateType;
  static final DataType DATETIME = DataTypes.TimestampNTZType;
  static final DataType JSON = DataTypes.VariantType;

  /** MySQL's {@code TIME}, which is a duration: it can be negative or longer than a day. */
  static final DataType TIME =
      new DayTimeIntervalType(DayTimeIntervalType.HOUR(), DayTimeIntervalType.SECOND());

  private OperandTypes() {}

  /** Returns whether an expression has one value for all rows, as a literal or parameter does. */
  static boolean isConstant(Expression value) {
    return value.references().isEmpty()
        && value.deterministic()
        && !value.exists(part -> part instanceof OuterReference || part instanceof BoundReference);
  }

  /** Returns whether this is the literal NULL, which has no type. */
  static boolean isUntyped(Expression value) {
    return value.dataType() instanceof NullType;
  }

  static boolean isBoolean(Expression value) {
    return value.dataType() instanceof BooleanType;
  }

  static boolean isNumber(Expression value) {
    return value.dataType() instanceof NumericType;
  }

  static boolean isInteger(Expression value) {
    return value.dataType() instanceof IntegralType;
  }

  static boolean isDecimal(Expression value) {
    return value.dataType() instanceof DecimalType;
  }

  static boolean isFloating(Expression value) {
    return value.dataType() instanceof DoubleType || value.dataType() instanceof FloatType;
  }

  static boolean isString(Expression value) {
    return value.dataType() instanceof StringType;
  }

  static boolean isBinary(Expression value) {
    return value.dataType() instanceof BinaryType;
  }

  static boolean isJson(Expression value) {
    return value.dataType() instanceof VariantType;
  }

  static boolean isDate(Expression value) {
    return value.dataType() instanceof DateType;
  }

  static boolean isTimestamp(Expression value) {
    return value.dataType() instanceof TimestampType
        || value.dataType() instanceof TimestampNTZType;
  }

  static boolean isDateOrTimestamp(Expression value) {
    return isDate(value) || isTimestamp(value);
  }

  static boolean isTime(Expression value) {
    return value.dataType().equals(TIME);
  }

  static boolean isInterval(Expression value) {
    return value.dataType() instanceof AnsiIntervalType
        || value.dataType() instanceof CalendarIntervalType;
  }

  /** Returns whether the value is an interval other than a TIME. */
  static boolean isSparkInterval(Expression value) {
    return isInterval(value) && !isTime(value);
  }

  /** Returns whether the value is an array, map or struct, which only Spark has. */
  static boolean isNested(Expression value) {
    DataType type = value.dataType();
    return type instanceof ArrayType || type instanceof MapType || type instanceof StructType;
  }
}
