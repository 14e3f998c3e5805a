package io.arrowraft.sql.command.ddl.stored;

import io.arrowraft.function.EvaluationException;
import io.arrowraft.function.assign.Adjustments;
import io.arrowraft.function.stored.CompiledExpression;
import io.arrowraft.spark.planner.ddl.RowExpressionTranslator;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import io.arrowraft.sql.bind.mysql.MySqlPlanner;
import io.arrowraft.sql.catalog.SqlTable;
import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.command.ddl.apply.SchemaExecutor;
import io.arrowraft.sql.command.ddl.apply.UnsupportedDdl;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.expression.assign.ColumnConversion;
import io.arrowraft.sql.expression.limit.ExpressionLimits;
import io.arrowraft.sql.expression.mysql.MySqlFunctions;
import io.arrowraft.sql.expression.mysql.OperatorCalls;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.sql.session.SqlErrors;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnGenerator;
import io.arrowraft.table.DataType;
import io.arrowraft.table.ExpressionBinder;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.RowOperator;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.error.SchemaException;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.types.DatetimeType;

/**
 * Creates the stored form of defaults, generated columns and checks in MySQL's dialect. A constant
 * is computed once. Any other expression is stored with its MySQL text.
 *
 * @param table has the columns that the expressions may refer to
 * @param zone the time zone of the declaration
 */
public record StoredValues(SchemaExecutor schemas, TableSchema table, ZoneId zone) {
  public StoredValues(SchemaExecutor schemas, TableSchema table) {
    this(schemas, table, schemas.timeZone());
  }

  public RowExpression check(String name, Expr condition) {
    ExpressionOwner.CHECK.requireAllowedFunctions(name, condition);
    return translate(condition, OperatorCalls::truth);
  }

  /** Returns a column whose value is generated, as with {@code AS (a + 1)}. */
  public Column generatedAs(Column column, DeclaredType declared, Expr written) {
    ExpressionOwner.GENERATED_COLUMN.requireAllowedFunctions(column.name(), written);
    return column.withGenerator(
        Optional.of(new ColumnGenerator.Computed(valueOf(column, declared, written))));
  }

  /**
   * Translates the value of a column up to the step that needs the column's limits, which its
   * writers apply.
   */
  public RowExpression valueOf(Column column, DeclaredType declared, Expr written) {
    return translate(
        written, value -> conversion(column, declared).operand(MySqlFunctions.forStorage(value)));
  }

  /** Returns a column with another default. */
  public Column withDefault(Column column, DeclaredType declared, Expr value) {
    ExpressionOwner.DEFAULT.requireAllowedFunctions(column.name(), value);
    if (MySqlExpressions.isConstant(value)) {
      return withConstant(column, declared, value);
    }
    RowExpression formula;
    if (!MySqlExpressions.isCurrentTime(value)) {
      formula = valueOf(column, declared, value);
    } else if (SqlTable.valueTypeOf(column) instanceof DatetimeType) {
      // Without its text, because it is shown with the precision of the column.
      formula =
          RowExpression.call(
                  column.type().equals(DataType.TIMESTAMP)
                      ? RowOperator.CURRENT_TIMESTAMP
                      : RowOperator.LOCAL_TIMESTAMP)
              .inTimeZone(zone);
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

  private RowExpression translate(Expr written, UnaryOperator<Expression> conversion) {
    List<RowExpression> text = StoredExpressionFormatter.format(written);
    // UTC_TIMESTAMP() names its zone "UTC". Unlike the session's zone, no writer may replace that.
    ZoneId distinctName = zone.normalized();
    try {
      RowExpression declared =
          schemas.withPlanning(
              distinctName,
              planning -> {
                Expression bound = MySqlPlanner.bindOnRow(planning, table, written, conversion);
                return new RowExpressionTranslator(ExpressionLimits::applyEverywhere)
                    .translate(bound, RowExpression.Declared.Dialect.MYSQL, text)
                    .inTimeZone(zone);
              });
      requireEvaluable(declared);
      return declared;
    } catch (NotPushableException unsupported) {
      throw UnsupportedDdl.expression(unsupported.getMessage());
    }
  }

  private void requireEvaluable(RowExpression declared) {
    try {
      // The binder does not convert an expression of MySQL, so any type will do.
      CompiledExpression.of(
          new ExpressionBinder(table.columns()).bind(declared, DataType.BOOLEAN), table.columns());
    } catch (SchemaException invalid) {
      throw invalid.getCause() instanceof EvaluationException asInQuery
          ? SqlErrors.translate(asInQuery)
          : UnsupportedDdl.expression("this expression", invalid.getMessage());
    }
  }
}
