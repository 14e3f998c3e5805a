package io.arrowraft.spark.planner.scan;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.coprocessor.read.RegionPlan;
import io.arrowraft.coprocessor.read.RegionSlice;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import io.arrowraft.spark.planner.pushdown.PlanningSession;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TaskSizesTest {
  private static final TableSchema TABLE =
      TableSchema.builder(1, TableName.parse("a.b"))
          .required("id", DataType.BIGINT)
          .column("text", DataType.STRING)
          .column("blob", DataType.BINARY)
          .primaryKey("id")
          .build();
  private static final ScanSpec ALL =
      ScanSpec.of(TABLE, TikvReadOptions.defaults(), PlanningSession.current());
  private static final ScanSpec NARROW = ALL.withOutputs(List.of(0));

  private static List<Integer> regionsPerTask(ScanSpec spec, int regions, long bytes) {
    List<RegionSlice> shares =
        LongStream.range(0, regions)
            .mapToObj(
                id -> new RegionSlice(id, List.of(TableKeys.handleRange(1, id, id)), "", bytes, 0))
            .toList();
    return TaskSizes.divide(spec, shares, 2).parts().stream()
        .map(RegionPlan.Part::regions)
        .toList();
  }

  @Test
  void scanOfFewerColumnsUsesFewerEqualTasksInMultiplesOfCoreCount() {
    assertThat(regionsPerTask(ALL, 12, 96 << 20)).hasSize(12);
    assertThat(regionsPerTask(NARROW, 12, 96 << 20)).containsExactly(6, 6);
    assertThat(regionsPerTask(NARROW, 40, 1 << 20)).containsExactly(10, 10, 10, 10);
  }

  @Test
  void tinyRegionsNextToLargeOneDoNotShareOneTask() {
    List<RegionSlice> shares =
        LongStream.range(0, 1_000)
            .mapToObj(
                id ->
                    new RegionSlice(
                        id,
                        List.of(TableKeys.handleRange(1, id, id)),
                        "",
                        id == 0 ? 96 << 20 : 1,
                        0))
            .toList();
    RegionPlan plan = TaskSizes.divide(NARROW, shares, 2);
    assertThat(plan.regions()).isEqualTo(1_000);
    assertThat(plan.parts()).allMatch(part -> part.regions() <= 32);
  }

  @Test
  void regionsOfUnknownSizeGetSeparateTasks() {
    assertThat(regionsPerTask(NARROW, 3, 0)).containsExactly(1, 1, 1);
  }
}
