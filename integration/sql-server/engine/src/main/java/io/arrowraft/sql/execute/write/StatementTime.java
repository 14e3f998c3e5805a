package io.arrowraft.sql.execute.write;

import io.arrowraft.function.stored.RowRules;
import io.arrowraft.function.stored.WriteContext;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnGenerator;
import io.arrowraft.table.ColumnValue;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.TableSchema;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.util.DateTimeUtils;

/**
 * Evaluates defaults such as {@code CURRENT_TIMESTAMP} with the time and the zone of a statement,
 * for rows that are not written through its transaction.
 */
final class StatementTime {
  private final RowRules rules;
  private final WriteContext clock;
  private final int[] positions;

  StatementTime(StatementContext context, TableSchema table) {
    this.rules = new RowRules(table);
    this.clock =
        new WriteContext(
            DateTimeUtils.microsToInstant(context.startMicros()),
            UUID::randomUUID,
            Optional.of(context.session().timeZone()));
    this.positions =
        IntStream.range(0, table.columns().size())
            .filter(i -> readsOnlyClock(table.columns().get(i)))
            .toArray();
  }

  private static boolean readsOnlyClock(Column column) {
    return column.generator().orElse(null) instanceof ColumnGenerator.Default given
        && !given.expression().readsColumns()
        && given.expression().nodes().noneMatch(RowExpression.uuid()::equals);
  }

  /** Replaces {@link ColumnValue#DEFAULT} in the columns that have such a default. */
  void applyDefaults(Object[] values) {
    for (int position : positions) {
      if (ColumnValue.DEFAULT.equals(values[position])) {
        values[position] = rules.evaluate(position, values, clock);
      }
    }
  }
}
