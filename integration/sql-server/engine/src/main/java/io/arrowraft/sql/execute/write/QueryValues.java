package io.arrowraft.sql.execute.write;

import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.assign.Adjustments;
import io.arrowraft.spark.planner.types.SparkValues;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.assign.ColumnConversion;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.plan.QueryPlan;
import io.arrowraft.sql.plan.WritePlan.ColumnInput;
import io.arrowraft.sql.session.SqlErrors;
import io.arrowraft.sql.session.SqlMode;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnValue;
import io.arrowraft.table.TableSchema;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.catalyst.InternalRow;

/**
 * Converts the rows of a statement's query to the values of a table. A value that does not fit
 * fails the statement, unless {@code sql_mode} is not strict or the statement has {@code IGNORE}.
 * Then it is adjusted, with a warning.
 */
final class QueryValues implements Adjustments {
  private final StatementContext context;
  private final TableSchema table;
  private final boolean mysql;
  private final boolean lenient;
  private final boolean replacesNull;

  /** The implicit defaults that the statement has used, by the position of their column. */
  private final Map<Integer, Object> omitted = new HashMap<>();

  private long rowNumber;

  /**
   * @param singleRow whether the statement is an {@code INSERT} of one row of values, for which
   *     only {@code IGNORE} replaces NULL
   */
  QueryValues(StatementContext context, TableSchema table, boolean ignore, boolean singleRow) {
    this.context = context;
    this.table = table;
    this.mysql = context.session().dialect() == Dialect.MYSQL;
    this.lenient = mysql && (ignore || !SqlMode.isStrict(context.session().modes()));
    this.replacesNull = lenient && (ignore || !singleRow);
  }

  static Object get(QueryPlan query, InternalRow row, int ordinal, String column) {
    return SparkValues.value(row, ordinal, query.columns().get(ordinal).type(), column);
  }

  /**
   * Returns one value for each input, which may be {@link ColumnValue#DEFAULT}.
   *
   * @param number the position of the row in the statement, from 1
   */
  Object[] of(List<ColumnInput> inputs, QueryPlan query, InternalRow row, long number) {
    rowNumber = number;
    Object[] values = new Object[inputs.size()];
    for (int i = 0; i < values.length; i++) {
      ColumnInput input = inputs.get(i);
      values[i] =
          input.ordinal() == ColumnInput.DEFAULT
              ? defaultOf(input.column())
              : convert(input, query, row);
    }
    return values;
  }

  private Object convert(ColumnInput input, QueryPlan query, InternalRow row) {
    Column column = table.columns().get(input.column());
    Object value = get(query, row, input.ordinal(), column.name());
    if (input.conversion() == null) {
      return value;
    } else if (value == null && replacesNull && !column.nullable() && !isGenerated(column)) {
      warn(SqlError.NULL_NOT_ALLOWED, "Column '%s' cannot be null".formatted(column.name()));
      return input.conversion().replacementOfNull();
    }
    return input.conversion().apply(value, this);
  }

  private boolean isGenerated(Column column) {
    return column.isComputed() || table.identityOf(column).isPresent();
  }

  /** Returns the value for an omitted column: {@link ColumnValue#DEFAULT} if it has a default. */
  Object defaultOf(int position) {
    Column column = table.columns().get(position);
    if (!mysql || !needsValue(table, column)) {
      return ColumnValue.DEFAULT;
    }
    return omitted.computeIfAbsent(
        position,
        first -> {
          // The first member is the default of an ENUM in every mode.
          if (column.mysqlType().filter(type -> type.name().equals("enum")).isEmpty()) {
            invalid(SqlError.NO_DEFAULT, SqlError.NO_DEFAULT, noDefault(column));
          }
          return new ColumnConversion(column, context.session()).implicitDefault();
        });
  }

  /** Fails if a row omits a column that must have a value. */
  static void requireDefaults(TableSchema table, Object[] values) {
    for (int i = 0; i < values.length; i++) {
      Column column = table.columns().get(i);
      if (ColumnValue.DEFAULT.equals(values[i]) && needsValue(table, column)) {
        throw SqlError.NO_DEFAULT.exception("%s", noDefault(column));
      }
    }
  }

  private static boolean needsValue(TableSchema table, Column column) {
    return !column.nullable()
        && column.defaultValue().isEmpty()
        && column.generator().isEmpty()
        && table.identityOf(column).isEmpty();
  }

  private static String noDefault(Column column) {
    return "Field '%s' doesn't have a default value. Specify a value for it."
        .formatted(column.name());
  }

  @Override
  public void invalid(EvaluationError error, EvaluationError warning, String message) {
    invalid(SqlErrors.errorOf(error), SqlErrors.errorOf(warning), message);
  }

  private void invalid(SqlError error, SqlError warning, String message) {
    if (!lenient) {
      throw error.exception("%s", message);
    }
    warn(warning, message);
  }

  @Override
  public void shortened(String message) {
    context.session().note(SqlError.DATA_TRUNCATED, WriteErrors.atRow(rowNumber, message));
  }

  private void warn(SqlError warning, String message) {
    String text = WriteErrors.atRow(rowNumber, message);
    context
        .session()
        .warn(warning, context.redaction().apply(warning.exception("%s", text)).getMessage());
  }
}
