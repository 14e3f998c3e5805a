package io.arrowraft.server.gc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.metapb.RegionEpoch;
import io.arrowraft.proto.pd.ResolvedRange;
import io.arrowraft.server.region.RegionView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class GcProgressTrackerTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final GcProgressTracker tracker = new GcProgressTracker();

  private static RegionView region(long id, long version) {
    Region region =
        Region.newBuilder()
            .setId(id)
            .setStartKey(ByteString.copyFromUtf8("k" + id))
            .setRegionEpoch(RegionEpoch.newBuilder().setVersion(version))
            .build();
    return new RegionView(region, Peer.getDefaultInstance(), Optional.empty(), 1, 1, 0, 0);
  }

  private void keep(RegionView... regions) {
    tracker.keep(List.of(regions), 0);
  }

  @Test
  void resetsProgressOnLeadershipLossOrEpochChange() {
    keep(region(1, 1), region(2, 1));
    tracker.of(1).resolved(7, 0, Duration.ZERO);
    tracker.of(2).resolved(7, 0, Duration.ZERO);

    keep(region(1, 2), region(2, 1));
    assertThat(tracker.of(1).resolved()).isZero();
    assertThat(tracker.of(2).resolved()).isEqualTo(7);

    keep(region(1, 2));
    assertThat(tracker.of(2)).isNull();
  }

  /**
   * A store must still report a resolved range after it loses leadership. Otherwise the GC safe
   * point would never advance if leaders moved more often than reports are sent.
   */
  @Test
  void reportsResolvedRangeAfterLeadershipLoss() {
    keep(region(1, 1), region(2, 1));
    tracker.swept(region(1, 1).region(), 7);

    keep(region(2, 1));

    assertThat(tracker.reports(0, 9)).extracting(ResolvedRange::getResolved).containsExactly(7L);
    assertThat(tracker.reports(6, 9)).as("reported until the safe point reaches it").hasSize(1);
    assertThat(tracker.reports(7, 9)).isEmpty();
  }

  @Test
  void limitsNumberOfReportedRangesForRegionsNoLongerLed() {
    RegionView led = region(1, 1);
    keep(led);
    for (long id = 1; id <= 5000; id++) {
      tracker.swept(region(id, 1).region(), id);
    }

    keep(led);

    assertThat(tracker.reports(0, 5000))
        .hasSize(1 + 1024)
        .extracting(ResolvedRange::getResolved)
        .contains(1L, 5000L);
  }

  @Test
  void reportsRangesInRoundRobinOrderUntilSafePointReachesThem() {
    keep(region(1, 1), region(2, 1), region(3, 1), region(4, 1));
    for (long id = 1; id <= 3; id++) {
      tracker.of(id).resolved(10 * id, 0, Duration.ZERO);
      tracker.swept(region(id, 1).region(), 10 * id);
    }
    TreeSet<Long> reported = new TreeSet<>();
    for (int round = 0; round < 2; round++) {
      List<ResolvedRange> page = tracker.reports(0, 2);
      assertThat(page).hasSize(2);
      page.forEach(range -> reported.add(range.getResolved()));
    }
    assertThat(reported).containsExactly(10L, 20L, 30L);
    assertThat(tracker.reports(20, 9)).extracting(ResolvedRange::getResolved).containsExactly(30L);
    assertThat(tracker.reports(30, 9)).isEmpty();
    assertThat(tracker.lagging(20)).isEqualTo(2);
  }

  @Test
  void backsOffExponentiallyAfterFailuresUpToLimit() {
    keep(region(1, 1));
    GcProgressTracker.Entry entry = tracker.of(1);
    List<Long> pauses = new ArrayList<>();
    long now = 0;
    for (int i = 0; i < 12; i++) {
      entry.begin();
      assertThat(entry.isFree(Long.MAX_VALUE / 2)).as("while it is busy").isFalse();
      entry.failed(now, SECOND);
      long seconds = 0;
      while (!entry.isFree(now + seconds * SECOND.toNanos())) {
        seconds++;
      }
      pauses.add(seconds);
      now += seconds * SECOND.toNanos();
    }
    assertThat(pauses).startsWith(1L, 2L, 4L, 8L).endsWith(60L, 60L).isSorted();
    entry.begin();
    entry.resolved(5, now, Duration.ZERO);
    assertThat(entry.isFree(now)).isTrue();
  }
}
