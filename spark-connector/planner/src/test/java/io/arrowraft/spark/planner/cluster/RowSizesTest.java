package io.arrowraft.spark.planner.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.coprocessor.read.RegionSlice;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.spark.planner.cluster.connection.ClusterStatistics;
import io.arrowraft.spark.planner.statistics.RangeSize;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Regression test: a table with two indexes was estimated at three times its row count. */
class RowSizesTest {
  private static final long ROWS = 200_000;
  private static final long ROW_BYTES = 170;
  private static final TableSchema PEOPLE =
      TableSchema.builder(7, TableName.parse("a.people"))
          .required("id", DataType.BIGINT)
          .column("seat", DataType.BIGINT)
          .column("age", DataType.BIGINT)
          .primaryKey("id")
          .index("by_seat", true, "seat")
          .index("by_age", false, "age")
          .build();

  private static final KeyRange SEATS = TableKeys.indexRange(7, PEOPLE.indexes().get(0).id());
  private static final KeyRange AGES = TableKeys.indexRange(7, PEOPLE.indexes().get(1).id());
  private static final KeyRange ALL_ROWS = TableKeys.tableRange(7);

  @Test
  void excludesIndexEntriesThatShareRegionWithRows() {
    RangeSize expected = new RangeSize(ROWS, ROWS * ROW_BYTES, false);

    assertThat(sizeIn(region(1, 2 * ROWS, ROWS, SEATS, AGES, ALL_ROWS))).isEqualTo(expected);
    assertThat(sizeIn(region(1, ROWS, 0, SEATS), region(2, ROWS, ROWS, AGES, ALL_ROWS)))
        .isEqualTo(expected);
  }

  @Test
  void unreportedIndexRegionDoesNotReduceRowEstimate() {
    assertThat(sizeIn(region(1, 0, 0, SEATS, AGES), region(2, 0, ROWS, ALL_ROWS)).rows())
        .isEqualTo(ROWS);
  }

  private static RegionSlice region(long id, long entries, long rows, KeyRange... ranges) {
    long bytes = entries * RangeSize.ROW_OVERHEAD_BYTES + rows * ROW_BYTES;
    return new RegionSlice(id, List.of(ranges), "", bytes, entries + rows);
  }

  /** Estimates the size of rows that are in the last region and are too many to count. */
  private static RangeSize sizeIn(RegionSlice... regions) {
    List<RegionSlice> ofRows = List.of(regions[regions.length - 1]);
    ClusterStatistics statistics =
        stub(ClusterStatistics.class, Map.of("size", RangeSize.reported(ofRows)));
    ReadableCluster cluster =
        stub(ReadableCluster.class, Map.of("statistics", statistics, "regions", List.of(regions)));
    return RowSizes.of(cluster, PEOPLE, ofRows);
  }

  private static <T> T stub(Class<T> type, Map<String, Object> byMethod) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> byMethod.get(method.getName())));
  }
}
