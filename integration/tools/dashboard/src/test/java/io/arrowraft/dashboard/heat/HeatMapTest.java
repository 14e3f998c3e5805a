package io.arrowraft.dashboard.heat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.google.protobuf.ByteString;
import io.arrowraft.catalog.label.KeyLabel;
import io.arrowraft.catalog.label.KeyLabels;
import io.arrowraft.catalog.record.MetaCounter;
import io.arrowraft.dashboard.page.PageRequest;
import io.arrowraft.dashboard.source.Observed;
import io.arrowraft.proto.activity.RangeTraffic;
import io.arrowraft.proto.activity.TrafficInterval;
import io.arrowraft.runtime.security.Caller;
import io.arrowraft.runtime.security.Role;
import io.arrowraft.table.row.TableKeys;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HeatMapTest {
  private static final long START = Duration.ofDays(20_000).toMillis();
  private static final long END = START + 10_000;

  private final HeatHistory history = new HeatHistory(START);

  private static RangeTraffic.Builder region(long table, long number) {
    return RangeTraffic.newBuilder()
        .setStartKey(ByteString.copyFrom(TableKeys.rowKey(table, number * 10)))
        .setEndKey(ByteString.copyFrom(TableKeys.rowKey(table, number * 10 + 10)));
  }

  private HeatMapPage.HeatMapView view(Role role, Map<String, String> query) {
    return HeatMapPage.view(
        history,
        new Observed<>(KeyLabels.NONE, null),
        new PageRequest(List.of(), query, new Caller("test", role, List.of())));
  }

  private static List<Double> lastColumn(HeatMapPage.Layer layer) {
    return layer.rates().stream().map(row -> row.get(row.size() - 1)).toList();
  }

  @Test
  void mergesTenThousandRegionsButKeepsTotalsTheHotRegionAndSmallTables() {
    TrafficInterval.Builder interval = TrafficInterval.newBuilder().setStartMs(START);
    for (int i = 0; i < 10_000; i++) {
      interval.addRanges(region(7, i).setKeysRead(10).setKeysWritten(i == 4321 ? 50_000 : 0));
    }
    history.add(List.of(interval.addRanges(region(8, 0).setRowsScanned(30)).build()), END);

    HeatMapPage.HeatMapView view = view(Role.ADMINISTRATOR, Map.of());

    assertThat(view.ranges()).hasSizeBetween(10, HeatMapPage.ROWS_MAX);
    List<Double> reads = lastColumn(view.layers().get(0));
    assertThat(reads.stream().mapToDouble(rate -> rate).sum())
        .isCloseTo(10_000, withinPercentage(0.01));
    int hot = lastColumn(view.layers().get(1)).indexOf(5000.0);
    assertThat(reads.get(hot)).as("the reads of exactly one region").isEqualTo(1.0);
    assertThat(lastColumn(view.layers().get(2))).endsWith(0.0, 3.0);
    assertThat(view.tables()).extracting(TableTraffic::table).containsExactly("table 7", "table 8");
    assertThat(view(Role.ADMINISTRATOR, Map.of("table", "table 8")).ranges()).hasSize(1);
  }

  @Test
  void recentTrafficSeparatesTablesAndExpires() {
    TrafficInterval.Builder interval = TrafficInterval.newBuilder().setStartMs(START);
    interval.addRanges(region(7, 0).setKeysRead(60)).addRanges(region(8, 0).setKeysWritten(30));
    history.add(List.of(interval.build()), END);
    assertThat(history.recentTraffic(KeyLabels.NONE))
        .containsExactly(
            new TableTraffic("table 7", 2, 0, 0), new TableTraffic("table 8", 0, 1, 0));

    history.add(List.of(), END + 30_000);
    assertThat(history.recentTraffic(KeyLabels.NONE)).isEmpty();
  }

  @Test
  void attributesTrafficToTablesWithTheIdsThatTheCatalogAllocates() {
    long first = MetaCounter.TIDB_IDS_MAX + 1;
    history.add(
        List.of(
            TrafficInterval.newBuilder()
                .setStartMs(START)
                .addRanges(region(first, 0).setKeysRead(9))
                .addRanges(region(first + 1, 0).setKeysRead(5))
                .build()),
        END);

    HeatMapPage.HeatMapView view = view(Role.CLIENT, Map.of());

    assertThat(view.tables())
        .extracting(TableTraffic::table)
        .containsExactly("table " + first, "table " + (first + 1));
    assertThat(view.ranges())
        .extracting(KeyLabel::text)
        .containsExactly("table " + first, "table " + (first + 1));
  }

  @Test
  void startsAtTheOldestTrafficInTheWindow() {
    history.add(
        List.of(
            TrafficInterval.newBuilder()
                .setStartMs(START)
                .addRanges(region(7, 0).setKeysRead(10))
                .build()),
        END);
    assertThat(view(Role.CLIENT, Map.of()).layers().get(0).rates().get(0))
        .hasSize(HeatMapPage.COLUMNS_MIN);

    history.add(List.of(), START + 300_000);

    HeatMapPage.HeatMapView view = view(Role.CLIENT, Map.of());
    assertThat(view.startMillis()).isEqualTo(START);
    assertThat(view.layers().get(0).rates().get(0)).hasSize(30).startsWith(1.0, 0.0);
  }

  @Test
  void showsKeysOnlyToAdministratorsAndForgetsTrafficThatLeavesAWindow() {
    history.add(
        List.of(
            TrafficInterval.newBuilder()
                .setStartMs(START)
                .addRanges(region(7, 1).setKeysRead(5))
                .build()),
        END);

    assertThat(view(Role.ADMINISTRATOR, Map.of()).ranges().get(0).key()).isNotNull();
    assertThat(view(Role.CLIENT, Map.of()).ranges().get(0).key()).isNull();

    history.add(List.of(), END + Duration.ofMinutes(10).toMillis());
    assertThat(history.column(HeatWindow.TEN_MINUTES, START)).isEmpty();
    assertThat(view(Role.CLIENT, Map.of("window", "1h")).ranges()).hasSize(1);
  }
}
