package io.arrowraft.sql.execute.write;

import io.arrowraft.rows.KeyedRow;
import io.arrowraft.sql.plan.WritePlan.ColumnInput;
import io.arrowraft.table.NestedValues;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Applies a list of assignments to rows. */
final class RowUpdater {

  private final StatementWriter writer;
  private final int[] assigned;

  RowUpdater(StatementWriter writer, List<ColumnInput> inputs) {

    this.writer = writer;
    this.assigned = inputs.stream().mapToInt(ColumnInput::column).toArray();
  }

  /**
   * Returns a row with new values, or empty if they change nothing or are skipped. Does not write
   * the row.
   */
  Optional<KeyedRow> changed(KeyedRow before, Object[] values) {
    return writer
        .checked(() -> writer.batch().changed(before, assigned, values))
        .filter(after -> !isSame(before, after));
  }

  static boolean isSame(KeyedRow first, KeyedRow second) {
    return NestedValues.equal(Arrays.asList(first.values()), Arrays.asList(second.values()));
  }
}
