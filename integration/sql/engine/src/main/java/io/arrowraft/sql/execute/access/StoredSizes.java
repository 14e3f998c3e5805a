package io.arrowraft.sql.execute.access;

import io.arrowraft.keys.KeyRange;
import io.arrowraft.spark.cluster.RowSizes;
import io.arrowraft.spark.cluster.TikvCluster;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.function.Supplier;

/** Estimates the sizes of tables and key ranges with the connector's statistics. Thread-safe. */
public final class StoredSizes {
  /** Rows are counted up to this number. Larger ranges are estimated from their regions. */
  private static final long COUNTED_MAX = 4_096;

  private final Supplier<TikvCluster> cluster;

  public StoredSizes(Supplier<TikvCluster> cluster) {
    this.cluster = cluster;
  }

  /**
   * @param index the index whose entries the ranges contain, or null if they contain rows
   */
  double rows(TableSchema table, IndexSchema index, List<KeyRange> ranges) {
    TikvCluster source = cluster.get();
    var first = source.statistics().count(ranges, COUNTED_MAX);
    if (first.counted()) {
      return first.rows();
    }
    var regions = source.regions(ranges);
    var size =
        index == null ? RowSizes.of(source, table, regions) : source.statistics().size(regions);
    return Math.max(COUNTED_MAX, size.rows());
  }
}
