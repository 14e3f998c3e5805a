package io.arrowraft.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.LongRange;
import org.junit.jupiter.api.Test;

class TimestampTest {

  @Property
  void roundTripsPhysicalAndLogicalParts(
      @ForAll @LongRange(max = (1L << 46) - 1) long physical,
      @ForAll @LongRange(max = (1L << 18) - 1) long logical) {
    Timestamp timestamp = Timestamp.of(physical, logical);
    assertThat(timestamp.physicalMillis()).isEqualTo(physical);
    assertThat(timestamp.logical()).isEqualTo(logical);
  }

  @Test
  void orderIsUnsigned() {
    assertThat(Timestamp.MAX).isGreaterThan(Timestamp.of(1, 0));
    assertThat(Timestamp.of(1, 0).previous()).isLessThan(Timestamp.of(1, 0));
    assertThat(Timestamp.of(1, (1 << 18) - 1).next()).isEqualTo(Timestamp.of(2, 0));
  }

  @Test
  void describesValueWithWallClockTime() {
    assertThat(Timestamps.describe(Timestamps.of(1_700_000_000_123L, 1)))
        .isEqualTo("445644800032243713 (2023-11-14T22:13:20.123Z)");
    assertThat(Timestamps.describe(Timestamps.MAX)).startsWith("18446744073709551615 (");
  }

  @Test
  void rejectsPartsOutOfRange() {
    assertThatThrownBy(() -> Timestamp.of(1, 1 << 18)).hasMessageContaining("logical part");
    assertThatThrownBy(() -> Timestamp.of(-1, 0)).hasMessageContaining("physical part");
  }
}
