package io.arrowraft.spark.planner.scan;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.spark.planner.access.FilteredRows;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import io.arrowraft.spark.planner.pushdown.PlanningSession;
import io.arrowraft.spark.planner.statistics.RangeSize;
import io.arrowraft.spark.planner.statistics.TableStatistics;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.List;
import org.junit.jupiter.api.Test;

class TikvStatisticsTest {
  private static final TableSchema PAGES =
      TableSchema.builder(7, TableName.parse("wiki.pages"))
          .required("id", DataType.BIGINT)
          .column("title", DataType.STRING)
          .column("text", DataType.STRING)
          .primaryKey("id")
          .build();
  private static final ScanSpec ALL =
      ScanSpec.of(PAGES, TikvReadOptions.defaults(), PlanningSession.current());

  private static TikvStatistics statistics(ScanSpec spec, int regions, long bytes, long keys) {
    return TikvStatistics.of(
        spec,
        new FilteredRows(new RangeSize(keys, bytes, false), TableStatistics.NONE, keys),
        regions);
  }

  @Test
  void estimatesSizeFromStringLengths() {
    long stored = 360L << 20;
    assertThat(statistics(ALL, 4, stored, 5_000).sizeInBytes().getAsLong())
        .isBetween(stored * 9 / 10, stored * 11 / 10);
    ScanSpec texts = ALL.withOutputs(List.of(2));
    assertThat(statistics(texts, 4, stored, 5_000).sizeInBytes().getAsLong())
        .isGreaterThan(stored / 3);
    ScanSpec ids = ALL.withOutputs(List.of(0));
    assertThat(statistics(ids, 4, stored, 5_000).sizeInBytes()).hasValue(5_000 * 16);
  }

  @Test
  void limitCapsRowsPerRegion() {
    ScanSpec first = ALL.withTopN(io.arrowraft.spark.planner.pushdown.TikvOrder.NONE, 10);
    assertThat(statistics(first, 4, 1 << 30, 8_000_000).numRows()).hasValue(40);
  }

  @Test
  void distinguishesEmptyTableFromUnknownSize() {
    assertThat(statistics(ALL, 1, 1, 0).numRows()).hasValue(0);
    assertThat(statistics(ALL, 1, 1, 0).sizeInBytes()).hasValue(1);
    assertThat(statistics(ALL, 1, 0, 0).sizeInBytes()).isEmpty();
  }
}
