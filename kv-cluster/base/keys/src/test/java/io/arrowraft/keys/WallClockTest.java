package io.arrowraft.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.keys.WallClock.Lead;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class WallClockTest {
  @Test
  void includesTheWholeMillisecondAndRejectsTimesDuringALead() {
    WallClock clock = new WallClock(List.of(new Lead(1_000, 9_000)));

    assertThat(clock.timestampAt(999)).isEqualTo(Timestamp.of(1_000, 0).previous());
    assertThat(clock.timestampAt(9_001)).isEqualTo(Timestamp.of(9_002, 0).previous());
    for (long millis : List.of(1_000L, 9_000L)) {
      assertThatThrownBy(() -> clock.timestampAt(millis))
          .hasMessageContaining("from 1970-01-01T00:00:01Z to 1970-01-01T00:00:09Z");
    }
    assertThat(clock.earliestTimeOf(Timestamp.of(5_000, 1))).isEqualTo(1_000);
    assertThat(clock.timestampAt(Long.MAX_VALUE).value()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void joinsOverlappingLeadsAndForgetsOnlyThoseThatHaveEnded() {
    WallClock clock =
        WallClock.EXACT.with(
            List.of(new Lead(50, 60), new Lead(10, 40), new Lead(15, 20), new Lead(30, 45)));

    assertThat(clock.leads()).containsExactly(new Lead(10, 45), new Lead(50, 60));
    assertThat(clock.since(Timestamp.of(55, 0)).leads()).containsExactly(new Lead(50, 60));
  }

  @Test
  void limitsTheNumberOfLeadsWithoutLosingOne() {
    List<Lead> leads = LongStream.range(1, 400).mapToObj(i -> new Lead(i * i, i * i + 1)).toList();

    WallClock clock = WallClock.EXACT.with(leads);

    assertThat(clock.leads()).hasSize(256);
    assertThat(leads).allMatch(lead -> clock.leadAt(lead.toMillis()).isPresent());
  }
}
