package io.arrowraft.coprocessor.plan;

import io.arrowraft.table.ColumnSource;
import io.arrowraft.table.DataType;
import java.util.List;
import java.util.OptionalLong;

/**
 * A scan of a table's rows, or of the entries of one of its indexes, in key order.
 *
 * @param columns the output columns, in order; may be empty when only counting rows
 * @param descending whether to scan in descending key order
 * @param indexId the index to scan; empty to scan the table's rows
 */
public record TableScan(
    long tableId, List<ScanColumn> columns, boolean descending, OptionalLong indexId) {
  public TableScan {
    columns = List.copyOf(columns);
  }

  /** Creates a scan of the table's rows. */
  public TableScan(long tableId, List<ScanColumn> columns, boolean descending) {
    this(tableId, columns, descending, OptionalLong.empty());
  }

  /** Creates an ascending index scan. */
  public static TableScan ofIndex(long tableId, long indexId, List<ScanColumn> columns) {
    return new TableScan(tableId, columns, false, OptionalLong.of(indexId));
  }

  /** Returns the types of the output columns. */
  public List<DataType> types() {
    return columns.stream().map(ScanColumn::type).toList();
  }

  /**
   * Returns whether any column is decoded from the key. If not, the row source may leave the keys
   * empty.
   */
  public boolean readsKeys() {
    return !columns.stream().allMatch(column -> column.source() instanceof ColumnSource.Value);
  }
}
