package io.arrowraft.sql.execute.write;

import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnGenerator;
import io.arrowraft.table.ColumnValue;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.evaluation.CompiledExpression;
import io.arrowraft.table.evaluation.WriteContext;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.apache.spark.sql.catalyst.util.DateTimeUtils;

/**
 * The value of {@code CURRENT_TIMESTAMP} for a column. It equals {@code NOW(digits)} in the same
 * statement, so a client finds the row again by the value that it was shown.
 */
final class StatementTime {
  private static final long[] MICROS_PER_UNIT = {1_000_000, 100_000, 10_000, 1_000, 100, 10, 1};

  private StatementTime() {}

  private static Instant now(StatementContext context, Column column) {
    Integer digits = DeclaredType.of(column).timePrecision();
    long micros = context.startMicros();
    return DateTimeUtils.microsToInstant(
        digits == null ? micros : micros - micros % MICROS_PER_UNIT[digits]);
  }

  /**
   * Evaluates a default that reads the clock, in the session's time zone, if {@code value} requests
   * it. Otherwise returns the value. The client would use the start of the transaction, and the
   * zone in which the default was declared.
   */
  static Object ifDefault(Object value, StatementContext context, TableSchema table, int position) {
    Column column = table.columns().get(position);
    if (!ColumnValue.DEFAULT.equals(value)
        || !(column.generator().orElse(null) instanceof ColumnGenerator.Default given)
        || given.expression().nodes().noneMatch(StatementTime::readsClock)) {
      return value;
    }
    RowExpression formula =
        given.expression() instanceof RowExpression.InTimeZone zoned
            ? zoned.operand()
            : given.expression();
    return CompiledExpression.of(formula.inTimeZone(context.session().timeZone()), List.of())
        .evaluate(new Object[0], new WriteContext(now(context, column), UUID::randomUUID));
  }

  private static boolean readsClock(RowExpression node) {
    return node instanceof RowExpression.Call call
        && switch (call.operator()) {
          case CURRENT_TIMESTAMP, LOCAL_TIMESTAMP, CURRENT_DATE -> true;
          default -> false;
        };
  }
}
