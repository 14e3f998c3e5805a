package io.arrowraft.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.keys.Timestamp;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PointInTimeOptionsTest {
  private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

  @ParameterizedTest
  @ValueSource(
      strings = {"2026-12-24 10:31:00", "2026-12-24T09:31:00Z", "2026-12-24 11:31:00.000+02:00"})
  void interpretsATimeInTheGivenOrLocalZone(String argument) {
    assertThat(((PointInTimeOptions.ClockTime) PointInTimeOptions.parse(argument, BERLIN)).time())
        .isEqualTo(Instant.parse("2026-12-24T09:31:00Z"));
  }

  @Test
  void takesAClusterTimestampUnchanged() {
    assertThat(PointInTimeOptions.parse("467349436723200001", BERLIN))
        .isEqualTo(new PointInTimeOptions.ClusterTimestamp(new Timestamp(467349436723200001L)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"2026-10-25 02:30:00", "2026-03-29 02:30:00", "1798104660000", "today"})
  void rejectsAmbiguousLocalTimesAndOtherFormats(String argument) {
    assertThatThrownBy(() -> PointInTimeOptions.parse(argument, BERLIN))
        .hasMessageContaining(argument);
  }
}
