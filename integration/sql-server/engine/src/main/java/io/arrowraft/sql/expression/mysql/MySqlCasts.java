package io.arrowraft.sql.expression.mysql;

import static io.arrowraft.sql.expression.mysql.Conversions.bytes;
import static io.arrowraft.sql.expression.mysql.Conversions.convert;
import static io.arrowraft.sql.expression.mysql.Conversions.date;
import static io.arrowraft.sql.expression.mysql.Conversions.datetime;
import static io.arrowraft.sql.expression.mysql.Conversions.decimal;
import static io.arrowraft.sql.expression.mysql.Conversions.integer;
import static io.arrowraft.sql.expression.mysql.Conversions.jsonDocument;
import static io.arrowraft.sql.expression.mysql.Conversions.real;
import static io.arrowraft.sql.expression.mysql.Conversions.text;
import static io.arrowraft.sql.expression.mysql.Conversions.time;
import static io.arrowraft.sql.expression.mysql.Terms.BINARY;
import static io.arrowraft.sql.expression.mysql.Terms.INT;
import static io.arrowraft.sql.expression.mysql.Terms.cast;
import static io.arrowraft.sql.expression.mysql.Terms.invoke;
import static io.arrowraft.sql.expression.mysql.Terms.isDate;
import static io.arrowraft.sql.expression.mysql.Terms.isInteger;
import static io.arrowraft.sql.expression.mysql.Terms.isNested;
import static io.arrowraft.sql.expression.mysql.Terms.isNumber;
import static io.arrowraft.sql.expression.mysql.Terms.isSparkInterval;
import static io.arrowraft.sql.expression.mysql.Terms.isTime;
import static io.arrowraft.sql.expression.mysql.Terms.literal;
import static io.arrowraft.sql.expression.mysql.Terms.sessionZone;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.mysql.FunctionTable.CallArguments;
import io.arrowraft.sql.expression.runtime.MySqlDates;
import io.arrowraft.sql.expression.runtime.MySqlStrings;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.Substring;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.DecimalType;
import scala.Option;

/** {@code CAST} and {@code CONVERT}. */
final class MySqlCasts {

  private MySqlCasts() {}

  static void define(FunctionTable table) {
    table.defineInternal("cast", 2, 3, MySqlCasts::toMySqlType);

    // The second argument is a NULL of the target type.
    table.defineInternal(
        "cast_as",
        2,
        2,
        a -> toSparkType(a.get(0), new Literal(null, DataType.fromDDL(a.keyword(1)))));
    table.defineInternal(
        "cast_wide",
        3,
        3,
        a ->
            WideDecimals.castTo(
                a.get(0), Integer.parseInt(a.keyword(1)), Integer.parseInt(a.keyword(2))));
    table.defineInternal("wide_literal", 1, 1, a -> WideDecimals.ofLiteral(a.keyword(0)));
  }

  private static Expression toMySqlType(CallArguments call) {
    Expression value = call.get(0);
    boolean sized = call.size() == 3;
    Expression size = integer(call.get(2, 0));
    return switch (call.keyword(1)) {
      // An explicit cast also removes the collation of a column.
      case "CHAR", "NCHAR" ->
          explicit(
              sized ? new Substring(text(value), literal(1), cast(size, INT)) : text(value),
              DataTypes.StringType);
      case "BINARY" ->
          sized ? invoke(MySqlStrings.class, "resize", BINARY, bytes(value), size) : bytes(value);
      case "SIGNED" -> DeclaredColumns.plain(MySqlArithmetic.bits(value, false));
      case "UNSIGNED" -> Decimals.unsigned(MySqlArithmetic.bits(value, true));
      case "DATETIME" -> roundTime(datetime(value), size);
      case "TIME" -> roundTime(time(value), size);
      case "JSON" -> jsonDocument(value);
      default -> throw SqlError.SYNTAX.exception("%s is not a type.", call.keyword(1));
    };
  }

  private static Expression roundTime(Expression value, Expression digits) {
    return invoke(
        MySqlDates.class,
        isTime(value) ? "roundTime" : "roundDatetime",
        value.dataType(),
        value,
        digits);
  }

  private static Expression toSparkType(Expression value, Expression target) {
    if (isDate(target)) {
      return date(value);
    } else if (isNumber(target) && !isNested(value) && !isSparkInterval(value)) {
      return target.dataType() instanceof DecimalType type
          ? DeclaredColumns.plain(decimal(value, type))
          : isInteger(target)
              ? cast(integer(value), target.dataType())
              : convert(real(value), target.dataType());
    }
    return explicit(value, target.dataType());
  }

  private static Expression explicit(Expression value, DataType type) {
    Expression cast = new Cast(value, type, Option.apply(sessionZone()));
    cast.setTagValue(Cast.USER_SPECIFIED_CAST(), scala.runtime.BoxedUnit.UNIT);
    return cast;
  }
}
