package io.arrowraft.sql.session.activity;

import static io.arrowraft.catalog.activity.StatementSummaries.count;
import static io.arrowraft.catalog.activity.StatementSummaries.merge;
import static io.arrowraft.catalog.activity.StatementSummaries.percentileMicros;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.proto.pd.StatementSummary;
import io.arrowraft.sql.parser.text.StatementDigest;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class StatementStatisticsTest {
  private static final long START = 1_000_000;

  private final StatementStatistics statistics = new StatementStatistics(2);

  @Test
  void recentPeriodForgetsOldExecutionsAndTheirPlan() {
    record(statistics, "a", 9_000, START);
    for (int second = 1; second <= 200; second++) {
      record(statistics, "a", 100, START + 1000 * second);
    }
    StatementSummary recent = statistics.summaries(true, START + 200_000).get(0);
    assertThat(count(recent)).isEqualTo(61);
    assertThat(recent.getPlan()).isEqualTo("plan 100");
    StatementSummary total = statistics.summaries(false, START + 200_000).get(0);
    assertThat(count(total)).isEqualTo(201);
    assertThat(total.getPlan()).isEqualTo("plan 9000");
    assertThat(statistics.summaries(true, START + 270_000)).isEmpty();
  }

  @Test
  void overflowsWhileEntriesAreActiveAndEvictsIdleOnes() {
    record(statistics, "a", 400, START);
    record(statistics, "b", 300, START);
    record(statistics, "c", 20, START);
    record(statistics, "d", 10, START);
    assertThat(counts(START)).containsExactly("a 1", "b 1", "(other statements) 2");

    record(statistics, "b", 300, START + 100_000);
    record(statistics, "c", 20, START + 100_000);
    assertThat(counts(START + 100_000)).containsExactly("b 2", "(other statements) 3", "c 1");
  }

  @Test
  void countsEveryExecutionOfConcurrentThreads() {
    IntStream.range(0, 40_000)
        .parallel()
        .forEach(i -> record(statistics, "s" + i % 3, 50, START + i));
    assertThat(statistics.summaries(false, START).stream().mapToLong(each -> count(each)).sum())
        .isEqualTo(40_000);
  }

  @Test
  void mergedPercentilesAreAtMostAQuarterAboveTheExactOnes() {
    Random random = new Random(1);
    long[] latencies =
        LongStream.generate(() -> (long) Math.pow(2, 5 + 28 * random.nextDouble()))
            .limit(1000)
            .sorted()
            .toArray();
    StatementStatistics other = new StatementStatistics(2);
    for (int i = 0; i < latencies.length; i++) {
      record(i < 900 ? statistics : other, "a", latencies[i], START);
    }
    StatementSummary merged =
        merge(statistics.summaries(true, START).get(0), other.summaries(true, START).get(0));
    for (int rank = 1; rank <= latencies.length; rank++) {
      long exact = latencies[rank - 1];
      assertThat(percentileMicros(merged, (rank - 0.5) / 1000)).isBetween(exact, exact + exact / 4);
    }
  }

  private List<String> counts(long now) {
    return statistics.summaries(false, now).stream()
        .map(each -> each.getText() + " " + count(each))
        .toList();
  }

  private static void record(StatementStatistics into, String text, long micros, long now) {
    StatementTrace trace = new StatementTrace(StatementDigest.of(text), "user", "db");
    trace.micros = micros;
    trace.onAccess("plan " + micros);
    into.record(trace, now);
  }
}
