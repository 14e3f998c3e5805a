package io.arrowraft.table;

import static io.arrowraft.table.DataType.BOOLEAN;
import static io.arrowraft.table.DataType.DATE;
import static io.arrowraft.table.DataType.STRING;
import static io.arrowraft.table.DataType.TIMESTAMP;
import static io.arrowraft.table.DataType.TIMESTAMP_NTZ;

import java.util.List;

/**
 * The operators of a {@link RowExpression}, and the values that its writer provides. Everything
 * else is a {@link RowExpression.FunctionCall}.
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

  /** Pairs of a condition and a result, optionally followed by the ELSE result. */
  CASE("CASE", 2, Integer.MAX_VALUE),
  COALESCE("coalesce", 1, Integer.MAX_VALUE),

  ADD("+", 2, 2),
  SUBTRACT("-", 2, 2),
  MULTIPLY("*", 2, 2),
  DIVIDE("/", 2, 2),

  REMAINDER("%", 2, 2),
  NEGATE("-", 1, 1),

  /** The number of elements of an array or a map. */
  SIZE("size", 1, 1),

  CURRENT_TIMESTAMP("current_timestamp", 0, 0, TIMESTAMP),
  CURRENT_DATE("current_date", 0, 0, DATE),
  LOCAL_TIMESTAMP("localtimestamp", 0, 0, TIMESTAMP_NTZ),
  UUID("uuid", 0, 0, STRING),
  /** The name of the expression's time zone, as the argument of a function. */
  TIME_ZONE("current_timezone", 0, 0, STRING);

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

  public boolean isComparison() {
    return switch (this) {
      case EQUAL, NULL_SAFE_EQUAL, LESS, LESS_OR_EQUAL, GREATER, GREATER_OR_EQUAL, IN -> true;
      default -> false;
    };
  }

  boolean isVolatile() {
    return argumentsMax == 0 && this != TIME_ZONE;
  }
}
