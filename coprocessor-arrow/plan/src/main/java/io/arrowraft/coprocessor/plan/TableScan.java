package io.arrowraft.coprocessor.plan;

import io.arrowraft.table.ColumnSource;
import io.arrowraft.table.DataType;
import java.util.List;
import java.util.OptionalLong;

/**
 * The rows of a table, or the entries of one of its indexes, in key order.
 *
 * @param columns what the scan yields, in this order; may be empty (to count rows)
 * @param descending from the last key to the first
 * @param indexId the index whose entries are read; empty for rows
 */
public record TableScan(
    long tableId, List<ScanColumn> columns, boolean descending, OptionalLong indexId) {
  public TableScan {
    columns = List.copyOf(columns);
  }

  /** A scan of rows. */
  public TableScan(long tableId, List<ScanColumn> columns, boolean descending) {
    this(tableId, columns, descending, OptionalLong.empty());
  }

  /** An ascending scan of index entries. */
  public static TableScan ofIndex(long tableId, long indexId, List<ScanColumn> columns) {
    return new TableScan(tableId, columns, false, OptionalLong.of(indexId));
  }

  /** The types of its columns. */
  public List<DataType> types() {
    return columns.stream().map(ScanColumn::type).toList();
  }

  /** Whether a column is decoded from the keys, which a source may leave empty otherwise. */
  public boolean readsKeys() {
    return !columns.stream().allMatch(column -> column.source() instanceof ColumnSource.Value);
  }
}
