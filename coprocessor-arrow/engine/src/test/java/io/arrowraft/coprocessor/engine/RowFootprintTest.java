package io.arrowraft.coprocessor.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.coprocessor.engine.memory.RowFootprint;
import io.arrowraft.coprocessor.plan.ColumnPath;
import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.coprocessor.plan.TableScan;
import io.arrowraft.table.ColumnSource;
import io.arrowraft.table.DataType;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RowFootprintTest {
  /** A batch has room for one copy of this input, but not for two. */
  private static final int INPUT_BYTES = 3 << 20;

  private static final ScanColumn STRUCT =
      column(DataType.parse("STRUCT<a: STRING, b: STRING>"), ColumnPath.WHOLE);
  private static final ScanColumn A = column(DataType.STRING, ColumnPath.WHOLE.field(1));
  private static final ScanColumn B = column(DataType.STRING, ColumnPath.WHOLE.field(2));

  private static ScanColumn column(DataType type, ColumnPath path) {
    return new ScanColumn(1, type, ColumnSource.VALUE, Optional.empty(), false, path);
  }

  private static boolean fits(ScanColumn... columns) {
    return RowFootprint.of(new TableScan(7, List.of(columns), false), List.of())
        .fits(2, INPUT_BYTES);
  }

  @Test
  void addsCopiesOfAStructAndItsFieldButNotOfSiblingFields() {
    assertThat(fits(STRUCT)).isTrue();
    assertThat(fits(A, B)).isTrue();
    assertThat(fits(STRUCT, A)).isFalse();
    assertThat(fits(A, STRUCT)).isFalse();
  }
}
