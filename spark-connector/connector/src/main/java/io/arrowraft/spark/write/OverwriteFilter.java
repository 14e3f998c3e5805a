package io.arrowraft.spark.write;

import io.arrowraft.spark.planner.error.TikvException;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.catalyst.util.QuotingUtils;
import org.apache.spark.sql.classic.ExpressionUtils;
import org.apache.spark.sql.connector.expressions.Cast;
import org.apache.spark.sql.connector.expressions.Expression;
import org.apache.spark.sql.connector.expressions.Extract;
import org.apache.spark.sql.connector.expressions.GeneralScalarExpression;
import org.apache.spark.sql.connector.expressions.Literal;
import org.apache.spark.sql.connector.expressions.NamedReference;
import org.apache.spark.sql.connector.expressions.filter.Predicate;
import org.apache.spark.sql.functions;

/**
 * Converts the filter of an overwrite back into a condition that Spark can evaluate. Expressions
 * that might change meaning in the conversion are rejected, because omitting part of the filter
 * would delete too many rows.
 */
final class OverwriteFilter {
  private OverwriteFilter() {}

  static Column of(Predicate[] predicates) {
    return Arrays.stream(predicates).map(OverwriteFilter::column).reduce(Column::and).orElseThrow();
  }

  private static Column column(Expression expression) {
    if (expression instanceof Literal<?> literal) {
      return ExpressionUtils.column(
          new org.apache.spark.sql.catalyst.expressions.Literal(
              literal.value(), literal.dataType()));
    }
    if (expression instanceof NamedReference reference) {
      return functions.col(
          Arrays.stream(reference.fieldNames())
              .map(QuotingUtils::quoteIdentifier)
              .collect(Collectors.joining(".")));
    }
    if (expression instanceof Cast cast) {
      return column(cast.expression()).cast(cast.dataType());
    }
    if (expression instanceof Extract extract) {
      return switch (extract.field()) {
        case "YEAR", "QUARTER", "MONTH", "DAY", "HOUR", "MINUTE" ->
            call(extract.field(), column(extract.source()));
        default -> throw unsupported(expression);
      };
    }
    if (expression instanceof GeneralScalarExpression scalar) {
      return scalar(scalar);
    }
    throw unsupported(expression);
  }

  private static Column scalar(GeneralScalarExpression scalar) {
    Column[] of =
        Arrays.stream(scalar.children()).map(OverwriteFilter::column).toArray(Column[]::new);
    return switch (scalar.name()) {
      case "BOOLEAN_EXPRESSION" -> of[0];
      case "<>" -> of[0].notEqual(of[1]);
      case "-" -> of.length == 1 ? functions.negate(of[0]) : of[0].minus(of[1]);
      case "IN" -> of[0].isin((Object[]) Arrays.copyOfRange(of, 1, of.length));
      case "IS_NULL", "IS_NOT_NULL", "STARTS_WITH", "ENDS_WITH" ->
          call(scalar.name().replace("_", ""), of);
      case "AND", "OR", "NOT", "=", "<=>", "<", "<=", ">", ">=" -> call(scalar.name(), of);
      case "+", "*", "/", "%", "ABS", "COALESCE", "GREATEST", "LEAST" -> call(scalar.name(), of);
      case "CONTAINS", "UPPER", "LOWER", "SUBSTRING", "CHAR_LENGTH" -> call(scalar.name(), of);
      case "DATE_ADD", "DATE_DIFF", "TRUNC" -> call(scalar.name(), of);
      default -> throw unsupported(scalar);
    };
  }

  private static Column call(String function, Column... arguments) {
    return functions.call_function(QuotingUtils.quoteIdentifier(function), arguments);
  }

  private static RuntimeException unsupported(Expression expression) {
    return TikvException.of(
        TikvException.Code.UNSUPPORTED,
        "The filter of an overwrite does not support "
            + expression.describe()
            + ". Use MERGE with WHEN NOT MATCHED BY SOURCE AND ... THEN DELETE instead.");
  }
}
