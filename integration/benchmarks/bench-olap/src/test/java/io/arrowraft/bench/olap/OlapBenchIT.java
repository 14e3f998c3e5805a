package io.arrowraft.bench.olap;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Tests the building blocks of the analytical benchmark: result comparison, round scheduling and
 * the median.
 */
class OlapBenchIT {
  @Test
  void comparisonIgnoresRowOrderAndDoubleRounding() {
    assertThat(result("a", "b").differenceFrom(result("b", "a"))).isEmpty();
    assertThat(result(1 / 3.0).differenceFrom(result(new BigDecimal("0.333333")))).isEmpty();
  }

  @Test
  void comparisonReportsEveryOtherDifference() {
    TimedQueryResult third = result(new BigDecimal("0.3333333"));
    assertThat(result(new BigDecimal("0.3333334")).differenceFrom(third)).isPresent();
    assertThat(result(0.33334).differenceFrom(third)).isPresent();
    assertThat(result().differenceFrom(third)).hasValue("0 rows instead of 1");
    assertThat(result("a", "a", "b").differenceFrom(result("a", "b", "b")))
        .hasValue("[a] instead of [b]");
  }

  @Test
  void medianExcludesWarmUpRounds() {
    assertThat(timings(900, 800, 700, 10, 90, 20).medianMillis()).isEqualTo(20);
    assertThat(timings(900, 10, 20).medianMillis()).isEqualTo(15);
    assertThat(timings(900).medianMillis()).isEqualTo(900);
  }

  @Test
  void slowSystemsStopEarlyButParquetAndColumnsStopTogether() {
    RoundSchedule turns = new RoundSchedule(4, Duration.ofMillis(100));
    Map<SystemName, Timings> soFar = new EnumMap<>(SystemName.class);
    soFar.put(SystemName.PARQUET, timings(80, 80));
    soFar.put(SystemName.COLUMNS, timings(5, 5));
    soFar.put(SystemName.ROWS, timings(101));
    soFar.put(SystemName.DUCKDB, timings(1, 1, 1, 1));
    assertThat(turns.next(soFar)).containsExactly(SystemName.PARQUET, SystemName.COLUMNS);

    soFar.put(SystemName.PARQUET, timings(80, 80, 80));
    soFar.put(SystemName.COLUMNS, timings(5, 5, 5));
    assertThat(turns.next(soFar)).isEmpty();
  }

  @Test
  void queryGroupsContainEachQueryOnce() {
    assertThat(OlapQuery.named(List.of("tpch", "q6"), 1)).hasSize(22);
    assertThat(OlapQuery.named(List.of("aims"), 1)).hasSize(8);
  }

  private static TimedQueryResult result(Object... column) {
    return new TimedQueryResult(Arrays.stream(column).map(List::of).toList(), Duration.ZERO);
  }

  private static Timings timings(long... millis) {
    Timings timings = new Timings();
    Arrays.stream(millis).mapToObj(Duration::ofMillis).forEach(timings::add);
    return timings;
  }
}
