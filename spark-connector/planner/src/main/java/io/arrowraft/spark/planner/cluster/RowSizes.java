package io.arrowraft.spark.planner.cluster;

import io.arrowraft.coprocessor.read.RegionSlice;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.spark.planner.statistics.RangeSize;
import io.arrowraft.table.SchemaState;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Estimates the size of a table's rows, excluding index entries. Indexes are stored immediately
 * before the rows, and a region that contains both reports a single key count. The estimate
 * corrects for this using the fact that each row has exactly one entry in each index.
 */
public final class RowSizes {
  private RowSizes() {}

  /**
   * Returns the estimated size of the rows in the given regions.
   *
   * @param regions regions with ranges of the table's rows, in key order
   */
  public static RangeSize of(
      ReadableCluster cluster, TableSchema schema, List<RegionSlice> regions) {
    RangeSize size = cluster.statistics().size(regions);
    List<KeyRange> parts = rowsAndIndexes(schema);
    if (size.counted() || parts.size() == 1) {
      return size;
    }
    List<RegionSlice> ofTable = cluster.regions(parts);
    long first = regions.get(0).regionId();
    return ofTable.stream().anyMatch(each -> each.regionId() == first && each.ranges().size() > 1)
        ? size.withoutIndexEntries(RangeSize.reported(ofTable).rows() / parts.size())
        : size;
  }

  private static List<KeyRange> rowsAndIndexes(TableSchema schema) {
    return Stream.concat(
            Stream.of(TableKeys.tableRange(schema.tableId())),
            schema.indexes().stream()
                .filter(index -> index.state() == SchemaState.PUBLIC)
                .map(index -> TableKeys.indexRange(schema.tableId(), index.id())))
        .sorted(Comparator.comparing(KeyRange::start))
        .toList();
  }
}
