package io.arrowraft.sql.expression.mysql;

import static io.arrowraft.spark.planner.catalyst.Trees.seq;

import io.arrowraft.sql.error.Warnings;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.catalyst.analysis.AnsiTypeCoercion;
import org.apache.spark.sql.catalyst.analysis.TypeCoercionRule;
import org.apache.spark.sql.catalyst.expressions.BoundReference;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.EvalMode;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.Literal$;
import org.apache.spark.sql.catalyst.expressions.OuterReference;
import org.apache.spark.sql.catalyst.expressions.objects.StaticInvoke;
import org.apache.spark.sql.internal.SQLConf;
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
import scala.Option;
import scala.PartialFunction;

/** Short forms for building and classifying Catalyst expressions. */
final class Terms {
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

  /** The settings of a planning with severities of {@link Warnings}. By default, both fail. */
  static final String INVALID_VALUE = "arrowraft.severity.invalidValue";

  static final String DIVISION_BY_ZERO = "arrowraft.severity.divisionByZero";

  /** The setting of a planning with {@code NO_UNSIGNED_SUBTRACTION}. */
  static final String SIGNED_SUBTRACTION = "arrowraft.signedSubtraction";

  private static final PartialFunction<Expression, Expression> SPARK_COERCION =
      ((TypeCoercionRule) AnsiTypeCoercion.typeCoercionRules().last()).transform();

  private Terms() {}

  static Literal literal(Object value) {
    return Literal$.MODULE$.apply(value);
  }

  static Literal nullOf(DataType type) {
    return new Literal(null, type);
  }

  static String sessionZone() {
    return SQLConf.get().sessionLocalTimeZone();
  }

  static int severity(String setting) {
    return Integer.parseInt(SQLConf.get().getConfString(setting, Integer.toString(Warnings.FAIL)));
  }

  /** Calls a static method whose last argument is the severity of an invalid value. */
  static Expression lenient(Class<?> owner, String method, DataType type, Expression... arguments) {
    List<Expression> all = new ArrayList<>(List.of(arguments));
    all.add(literal(severity(INVALID_VALUE)));
    return invoke(owner, method, type, true, all);
  }

  static Expression cast(Expression value, DataType type) {
    return value.dataType().equals(type)
        ? value
        : new Cast(value, type, Option.apply(sessionZone()), EvalMode.ANSI());
  }

  /** Returns the same value as a new node, which has neither metadata nor tags. */
  static Expression copy(Expression value) {
    return new Cast(value, value.dataType(), Option.apply(sessionZone()));
  }

  /** Calls a static method. The result is NULL if an argument is NULL. */
  static Expression invoke(Class<?> owner, String method, DataType type, Expression... arguments) {
    return invoke(owner, method, type, true, List.of(arguments));
  }

  static Expression invoke(
      Class<?> owner,
      String method,
      DataType type,
      boolean deterministic,
      List<Expression> arguments) {
    return new StaticInvoke(
        owner,
        type,
        method,
        seq(arguments),
        seq(List.of()),
        true,
        true,
        deterministic,
        Option.empty());
  }

  /**
   * Applies Spark's implicit casts to the operands of one operator. The analyzer would do the same,
   * but would need one pass over the plan for each level of nesting.
   */
  static Expression coerced(Expression operator) {
    Expression result = operator;
    // An integer literal first becomes a decimal, and then gets the type of the other operand.
    for (int step = 0; step < 2 && !result.resolved(); step++) {
      result = SPARK_COERCION.applyOrElse(result, same -> same);
    }
    return result;
  }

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
