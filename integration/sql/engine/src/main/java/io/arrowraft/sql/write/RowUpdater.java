package io.arrowraft.sql.write;

import io.arrowraft.client.internal.table.KeyedRow;
import io.arrowraft.sql.metadata.ColumnDescription;
import io.arrowraft.sql.plan.WritePlan.ColumnInput;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.NestedValues;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Applies a list of assignments to rows, together with {@code ON UPDATE CURRENT_TIMESTAMP}. */
final class RowUpdater {
  private final StatementContext context;
  private final TableWriter writer;
  private final int[] assigned;

  /** The assigned columns, followed by those that get the current time. */
  private final int[] touched;

  private final List<Object> times = new ArrayList<>();

  RowUpdater(StatementContext context, TableWriter writer, List<ColumnInput> inputs) {
    this.context = context;
    this.writer = writer;
    this.assigned = new int[inputs.size()];
    Arrays.setAll(assigned, i -> inputs.get(i).column());
    TableSchema table = writer.schema();
    int[] all = assigned;
    for (int i = 0; i < table.columns().size(); i++) {
      Column column = table.columns().get(i);
      DataType.Kind kind = column.type().kind();
      int position = i;
      if ((kind == DataType.Kind.TIMESTAMP || kind == DataType.Kind.TIMESTAMP_NTZ)
          && ColumnDescription.isSetOnUpdate(table, column)
          && Arrays.stream(assigned).noneMatch(each -> each == position)) {
        times.add(StatementTime.of(context, table, column));
        all = Arrays.copyOf(all, all.length + 1);
        all[all.length - 1] = position;
      }
    }
    this.touched = all;
  }

  /** Returns a row with new values, or empty if they change nothing. Does not write the row. */
  Optional<KeyedRow> changed(KeyedRow before, Object[] given) {
    Object[] values = new Object[given.length];
    Arrays.setAll(
        values, i -> StatementTime.ifDefault(given[i], context, writer.schema(), assigned[i]));
    KeyedRow after = writer.batch().changed(before, assigned, values);
    if (isSame(before, after)) {
      return Optional.empty();
    }
    if (times.isEmpty()) {
      return Optional.of(after);
    }
    List<Object> all = new ArrayList<>(Arrays.asList(values));
    all.addAll(times);
    return Optional.of(writer.batch().changed(before, touched, all.toArray()));
  }

  static boolean isSame(KeyedRow first, KeyedRow second) {
    return NestedValues.equal(Arrays.asList(first.values()), Arrays.asList(second.values()));
  }
}
