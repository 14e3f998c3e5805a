package io.arrowraft.sql.write;

import io.arrowraft.sql.metadata.DeclaredType;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnGenerator;
import io.arrowraft.table.ColumnValue;
import io.arrowraft.table.DataType;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.TableSchema;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.Objects;
import org.apache.spark.sql.catalyst.util.DateTimeUtils;

/**
 * The value of {@code CURRENT_TIMESTAMP} for a column. It equals {@code NOW(digits)} in the same
 * statement, so a client finds the row again by the value that it was shown.
 */
final class StatementTime {
  private static final long[] MICROS_PER_UNIT = {1_000_000, 100_000, 10_000, 1_000, 100, 10, 1};

  private StatementTime() {}

  /** Returns the time for a date or timestamp column. */
  static Object of(StatementContext context, TableSchema table, Column column) {
    int digits = Objects.requireNonNullElse(DeclaredType.of(table, column).timePrecision(), 0);
    long micros = context.startMicros();
    Instant now = DateTimeUtils.microsToInstant(micros - micros % MICROS_PER_UNIT[digits]);
    return switch (column.type().kind()) {
      case DATE -> LocalDate.ofInstant(now, context.session().timeZone());
      case TIMESTAMP_NTZ -> LocalDateTime.ofInstant(now, context.session().timeZone());
      default -> now;
    };
  }

  /** Returns the time if {@code value} requests a default that is the time, or else the value. */
  static Object ifDefault(Object value, StatementContext context, TableSchema table, int position) {
    Column column = table.columns().get(position);
    return ColumnValue.DEFAULT.equals(value) && defaultsToTime(column)
        ? of(context, table, column)
        : value;
  }

  private static boolean defaultsToTime(Column column) {
    if (!column.hasDefaultExpression()
        || !(column.generator().flatMap(ColumnGenerator::formula).orElse(null)
            instanceof RowExpression.Call call)) {
      return false;
    }
    DataType.Kind kind = column.type().kind();
    return switch (call.operator()) {
      case CURRENT_TIMESTAMP -> kind == DataType.Kind.TIMESTAMP;
      case LOCAL_TIMESTAMP -> kind == DataType.Kind.TIMESTAMP_NTZ;
      case CURRENT_DATE -> kind == DataType.Kind.DATE;
      default -> false;
    };
  }
}
