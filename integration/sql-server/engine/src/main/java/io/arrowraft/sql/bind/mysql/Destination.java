package io.arrowraft.sql.bind.mysql;

import io.arrowraft.sql.expression.mysql.MySqlFunctions;
import io.arrowraft.sql.expression.mysql.WideDecimals;
import org.apache.spark.sql.catalyst.expressions.Expression;

/**
 * The consumer of a statement's outermost select list. Unlike a column within a plan, it can accept
 * more than 38 digits, and the hidden digits of a quotient.
 */
interface Destination {
  Destination PLAN = (position, value) -> value;

  Destination CLIENT =
      (position, value) ->
          WideDecimals.isWide(value)
              ? WideDecimals.asResult(value, /* withHiddenDigits= */ false)
              : value;

  Destination VARIABLES =
      (position, value) ->
          WideDecimals.isWide(value)
              ? WideDecimals.asResult(value, /* withHiddenDigits= */ true)
              : MySqlFunctions.precise(value);

  /** Converts an item of the select list. */
  Expression convert(int position, Expression value);
}
