package io.arrowraft.table.evaluation;

import io.arrowraft.table.Column;
import io.arrowraft.table.ExpressionBinder;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.error.ValueException;
import java.time.DateTimeException;
import java.time.ZoneOffset;
import java.util.List;

/** An expression that is ready for evaluation. */
@FunctionalInterface
public interface CompiledExpression {
  /**
   * Returns the canonical result, or null for NULL.
   *
   * @param row canonical values in column order
   * @param context may be null unless the expression is volatile
   * @throws ValueException on overflow, division by zero or an invalid cast
   */
  Object evaluate(Object[] row, WriteContext context);

  /** Compiles an expression in the form that a schema with these columns stores. */
  static CompiledExpression of(RowExpression stored, List<Column> columns) {
    CompiledExpression root =
        new RowExpressionCompiler(new ExpressionBinder(columns), ZoneOffset.UTC).compile(stored);
    return (row, context) -> {
      try {
        return root.evaluate(row, context);
      } catch (ArithmeticException | DateTimeException failure) {
        throw new ValueException(failure.getMessage(), failure);
      }
    };
  }
}
