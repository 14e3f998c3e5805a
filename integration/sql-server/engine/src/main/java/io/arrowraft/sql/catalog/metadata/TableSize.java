package io.arrowraft.sql.catalog.metadata;

import io.arrowraft.keys.KeyRange;
import io.arrowraft.spark.planner.cluster.ConnectedReader;
import io.arrowraft.spark.planner.cluster.ReadableCluster;
import io.arrowraft.spark.planner.cluster.RowSizes;
import io.arrowraft.spark.planner.statistics.RangeSize;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.util.List;
import java.util.function.Supplier;

/** The estimated size of a table, which is requested from the cluster when it is first needed. */
final class TableSize {
  /** Rows are counted up to this number. Larger tables are estimated from their regions. */
  private static final long COUNTED_MAX = 1_000;

  private final StatementContext context;
  private final TableSchema table;
  private RangeSize size;

  TableSize(StatementContext context, TableSchema table) {
    this.context = context;
    this.table = table;
  }

  Supplier<Long> rows() {
    return () -> size().rows();
  }

  Supplier<Long> rowBytes() {
    return () -> size().rows() == 0 ? 0 : size().bytes() / size().rows();
  }

  Supplier<Long> dataBytes() {
    return () -> size().rows() == 0 ? 0 : size().bytes();
  }

  /** An index entry is about as large as the key and the version of a row. */
  Supplier<Long> indexBytes() {
    return () -> size().rows() * table.indexes().size() * RangeSize.ROW_OVERHEAD_BYTES;
  }

  private RangeSize size() {
    if (size == null) {
      ReadableCluster cluster = ConnectedReader.at(context.engine().location());
      List<KeyRange> ranges = List.of(TableKeys.tableRange(table.tableId()));
      RangeSize counted = cluster.statistics().count(ranges, COUNTED_MAX);
      size = counted.counted() ? counted : RowSizes.of(cluster, table, cluster.regions(ranges));
    }
    return size;
  }
}
