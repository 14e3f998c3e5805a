package io.arrowraft.table;

import static io.arrowraft.table.DataType.BIGINT;
import static io.arrowraft.table.DataType.BOOLEAN;
import static io.arrowraft.table.DataType.DATE;
import static io.arrowraft.table.DataType.DOUBLE;
import static io.arrowraft.table.DataType.INTEGER;
import static io.arrowraft.table.DataType.STRING;
import static io.arrowraft.table.DataType.TIMESTAMP;
import static io.arrowraft.table.DataType.TIMESTAMP_NTZ;

import java.util.List;

/**
 * The operators and functions of a {@link RowExpression}. Each takes the arguments of its Spark SQL
 * equivalent, in the same order. Patterns, formats, paths, intervals and the scale of {@link
 * #ROUND} must be constants.
 *
 * <p>Schemas store the names of these constants. Neither a name nor its meaning may change.
 */
@SuppressWarnings("ImmutableEnumChecker") // Data types and lists of them are immutable.
public enum RowOperator {
  AND("AND", 2, 2, BOOLEAN, BOOLEAN),
  OR("OR", 2, 2, BOOLEAN, BOOLEAN),
  NOT("NOT", 1, 1, BOOLEAN, BOOLEAN),
  EQUAL("=", 2, 2),
  NULL_SAFE_EQUAL("<=>", 2, 2),
  LESS("<", 2, 2),
  LESS_OR_EQUAL("<=", 2, 2),
  GREATER(">", 2, 2),
  GREATER_OR_EQUAL(">=", 2, 2),
  IS_NULL("IS NULL", 1, 1),
  IS_NOT_NULL("IS NOT NULL", 1, 1),
  /** The value, followed by the candidates. */
  IN("IN", 2, Integer.MAX_VALUE),
  LIKE("LIKE", 2, 2, BOOLEAN, STRING),
  RLIKE("RLIKE", 2, 2, BOOLEAN, STRING),
  /** Pairs of a condition and a result, optionally followed by the ELSE result. */
  CASE("CASE", 2, Integer.MAX_VALUE),
  COALESCE("coalesce", 1, Integer.MAX_VALUE),
  GREATEST("greatest", 2, Integer.MAX_VALUE),
  LEAST("least", 2, Integer.MAX_VALUE),

  ADD("+", 2, 2),
  SUBTRACT("-", 2, 2),
  MULTIPLY("*", 2, 2),
  DIVIDE("/", 2, 2),
  INTEGER_DIVIDE("DIV", 2, 2, BIGINT, BIGINT),
  REMAINDER("%", 2, 2),
  NEGATE("-", 1, 1),
  ABS("abs", 1, 1),
  ROUND("round", 2, 2),
  FLOOR("floor", 1, 1),
  CEIL("ceil", 1, 1),
  SQRT("sqrt", 1, 1, DOUBLE, DOUBLE),
  POWER("power", 2, 2, DOUBLE, DOUBLE),

  CONCAT("concat", 1, Integer.MAX_VALUE, STRING, STRING),
  CONCAT_WS("concat_ws", 1, Integer.MAX_VALUE, STRING, STRING),
  LENGTH("length", 1, 1),
  LOWER("lower", 1, 1, STRING, STRING),
  UPPER("upper", 1, 1, STRING, STRING),
  TRIM("trim", 1, 1, STRING, STRING),
  LTRIM("ltrim", 1, 1, STRING, STRING),
  RTRIM("rtrim", 1, 1, STRING, STRING),
  SUBSTRING("substring", 2, 3, STRING, STRING, INTEGER),
  SUBSTRING_INDEX("substring_index", 3, 3, STRING, STRING, STRING, INTEGER),
  REPLACE("replace", 3, 3, STRING, STRING),
  LPAD("lpad", 3, 3, STRING, STRING, INTEGER, STRING),
  RPAD("rpad", 3, 3, STRING, STRING, INTEGER, STRING),
  INSTR("instr", 2, 2, INTEGER, STRING),
  STARTS_WITH("startswith", 2, 2, BOOLEAN, STRING),
  ENDS_WITH("endswith", 2, 2, BOOLEAN, STRING),
  CONTAINS("contains", 2, 2, BOOLEAN, STRING),
  MD5("md5", 1, 1),
  SHA2("sha2", 2, 2),
  /** The number of elements of an array or a map. */
  SIZE("size", 1, 1),
  /** A variant, a path, and the name of the result type. */
  VARIANT_GET("variant_get", 3, 3),

  YEAR("year", 1, 1, INTEGER, DATE),
  QUARTER("quarter", 1, 1, INTEGER, DATE),
  MONTH("month", 1, 1, INTEGER, DATE),
  DAY("day", 1, 1, INTEGER, DATE),
  DAY_OF_WEEK("dayofweek", 1, 1, INTEGER, DATE),
  DAY_OF_YEAR("dayofyear", 1, 1, INTEGER, DATE),
  WEEK_OF_YEAR("weekofyear", 1, 1, INTEGER, DATE),
  HOUR("hour", 1, 1),
  MINUTE("minute", 1, 1),
  SECOND("second", 1, 1),
  DATE_ADD("date_add", 2, 2, DATE, DATE, INTEGER),
  DATE_SUB("date_sub", 2, 2, DATE, DATE, INTEGER),
  DATE_DIFF("datediff", 2, 2, INTEGER, DATE),
  /** A date or timestamp plus an interval in months. */
  ADD_MONTHS("+", 2, 2),
  /** A timestamp plus a day-time interval in microseconds. */
  ADD_MICROSECONDS("+", 2, 2),
  DATE_TRUNC("date_trunc", 2, 2, TIMESTAMP, STRING, TIMESTAMP),
  DATE_FORMAT("date_format", 2, 2, STRING, TIMESTAMP, STRING),
  UNIX_TIMESTAMP("unix_timestamp", 1, 1, BIGINT, TIMESTAMP),

  CURRENT_TIMESTAMP("current_timestamp", 0, 0, TIMESTAMP),
  CURRENT_DATE("current_date", 0, 0, DATE),
  LOCAL_TIMESTAMP("localtimestamp", 0, 0, TIMESTAMP_NTZ),
  UUID("uuid", 0, 0, STRING),
  OCTET_LENGTH("octet_length", 1, 1),

  // These have MySQL's meaning, and only its dialect can declare them. The bit operators fail if
  // their unsigned result does not fit a BIGINT.
  BIT_AND("mysql_bit_and", 2, 2, BIGINT, BIGINT),
  BIT_OR("mysql_bit_or", 2, 2, BIGINT, BIGINT),
  BIT_XOR("mysql_bit_xor", 2, 2, BIGINT, BIGINT),
  /** Unlike {@link #LOWER}, maps each character to one. */
  SIMPLE_LOWER("mysql_lower", 1, 1, STRING, STRING),
  SIMPLE_UPPER("mysql_upper", 1, 1, STRING, STRING),
  JSON_VALID("json_valid", 1, 1, BOOLEAN, STRING),
  JSON_PARSE("parse_json", 1, 1, DataType.VARIANT, STRING),
  /** A variant, and a path as for {@link #VARIANT_GET}. */
  JSON_EXTRACT("json_extract", 2, 2, DataType.VARIANT, DataType.VARIANT, STRING),
  JSON_TEXT("json_text", 1, 1, STRING, DataType.VARIANT),
  JSON_UNQUOTE("json_unquote", 1, 1, STRING, DataType.VARIANT),
  JSON_TYPE("json_type", 1, 1, STRING, DataType.VARIANT),
  JSON_LENGTH("json_length", 1, 1, INTEGER, DataType.VARIANT),
  /**
   * A number, padded to a least scale. This operator and the next six return all digits that MySQL
   * computes, regardless of their type {@link ExpressionTypes#UNBOUNDED_DECIMAL}.
   */
  DECIMAL_OF("mysql_decimal", 2, 2),
  DECIMAL_ADD("mysql_add", 2, 2),
  DECIMAL_SUBTRACT("mysql_subtract", 2, 2),
  DECIMAL_MULTIPLY("mysql_multiply", 2, 2),
  DECIMAL_DIVIDE("mysql_divide", 2, 2),
  DECIMAL_REMAINDER("mysql_remainder", 2, 2),
  DECIMAL_ROUND("mysql_round", 2, 2),
  /** Converts a decimal to 38 digits with a constant scale, and fails if that would round it. */
  DECIMAL_EXACT("mysql_exact", 2, 2),
  /**
   * The value of the first argument. The others are not evaluated: they are the strings and columns
   * that form the text with which MySQL's dialect declared it.
   */
  MYSQL_TEXT("", 2, Integer.MAX_VALUE);

  private final String sql;
  private final int argumentsMin;
  private final int argumentsMax;
  private final List<DataType> types;

  /**
   * @param types the result type and the parameter types, of which the last one repeats; empty if
   *     {@link ExpressionTypes} derives them from the arguments
   */
  RowOperator(String sql, int argumentsMin, int argumentsMax, DataType... types) {
    this.sql = sql;
    this.argumentsMin = argumentsMin;
    this.argumentsMax = argumentsMax;
    this.types = List.of(types);
  }

  /** Returns the symbol, keyword or function name in SQL. */
  public String sql() {
    return sql;
  }

  boolean acceptsArgumentCount(int count) {
    return count >= argumentsMin && count <= argumentsMax;
  }

  List<DataType> types() {
    return types;
  }

  boolean isComparison() {
    return switch (this) {
      case EQUAL, NULL_SAFE_EQUAL, LESS, LESS_OR_EQUAL, GREATER, GREATER_OR_EQUAL, IN -> true;
      default -> false;
    };
  }

  boolean isVolatile() {
    return argumentsMax == 0;
  }
}
