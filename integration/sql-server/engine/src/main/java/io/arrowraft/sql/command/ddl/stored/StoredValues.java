package io.arrowraft.sql.command.ddl.stored;

import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.command.ddl.apply.SchemaExecutor;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.expression.assign.Adjustments;
import io.arrowraft.sql.expression.assign.ColumnConversion;
import io.arrowraft.sql.expression.mysql.MySqlFunctions;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.sql.session.SqlErrors;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnGenerator;
import io.arrowraft.table.DataType;
import io.arrowraft.table.ExpressionBinder;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.RowOperator;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.catalyst.expressions.Literal;

/**
 * Creates the stored form of defaults, generated columns and checks in MySQL's dialect. A constant
 * is computed once. Any other expression is stored with its MySQL text.
 *
 * @param columns the columns that the expressions may refer to
 */
public record StoredValues(SchemaExecutor schemas, List<Column> columns) {
  public RowExpression check(Expr condition) {
    return withText(
        new MySqlExpressions(schemas, columns, DataType.BOOLEAN).translate(condition), condition);
  }

  /** Returns a column whose value is generated, as with {@code AS (a + 1)}. */
  public Column generatedAs(Column column, DeclaredType declared, Expr written) {
    RowExpression value =
        new MySqlExpressions(schemas, columns, column.type()).generated(written, declared);
    return column.withGenerator(
        Optional.of(new ColumnGenerator.Computed(withText(value, written))));
  }

  /** Returns a column with another default. */
  public Column withDefault(Column column, DeclaredType declared, Expr value) {
    if (MySqlExpressions.isConstant(value)) {
      return withConstant(column, declared, value);
    }
    RowExpression formula;
    if (!MySqlExpressions.isCurrentTime(value)) {
      formula =
          withText(
              new MySqlExpressions(schemas, columns, column.type()).assigned(value, declared),
              value);
    } else if (StoredConversions.isTemporal(column.type())) {
      // Without its text, because it is shown with the precision of the column.
      formula = MySqlExpressions.now(column.type()).inTimeZone(schemas.timeZone());
    } else {
      throw invalidDefault(column.name(), null);
    }
    return column
        .withDefault(Optional.empty())
        .withGenerator(Optional.of(new ColumnGenerator.Default(formula)));
  }

  private Column withConstant(Column column, DeclaredType declared, Expr value) {
    try {
      SqlValue given =
          declared.isNumber()
              ? schemas.evaluate(value, MySqlFunctions::unrounded)
              : schemas.evaluate(value);
      Object converted =
          conversion(column, declared)
              .apply(new Literal(given.value(), given.type()), Adjustments.REJECT);
      return column.withGenerator(Optional.empty()).withDefault(Optional.ofNullable(converted));
    } catch (RuntimeException failure) {
      SqlError error = SqlErrors.translate(failure).error();
      boolean isDataError =
          error == SqlError.INVALID_VALUE || error.sqlState().matches("(01|22)...");
      throw isDataError ? invalidDefault(column.name(), failure) : failure;
    }
  }

  public ColumnConversion conversion(Column column, DeclaredType declared) {
    return new ColumnConversion(
        column.withMySqlType(Optional.of(declared.stored())), schemas.context().session());
  }

  /** The cause may be null. */
  public static SqlException invalidDefault(String column, Throwable cause) {
    return new SqlException(
        SqlError.INVALID_DEFAULT, "Invalid default value for '" + column + "'", cause);
  }

  private RowExpression withText(RowExpression value, Expr written) {
    List<RowExpression> parts = new ArrayList<>(List.of(value));
    parts.addAll(StoredExpressionFormatter.format(written));
    return new ExpressionBinder(columns)
        .unbind(new RowExpression.Call(RowOperator.MYSQL_TEXT, parts))
        .inTimeZone(schemas.timeZone());
  }
}
