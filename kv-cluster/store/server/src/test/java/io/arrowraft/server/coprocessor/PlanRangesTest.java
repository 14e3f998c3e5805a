package io.arrowraft.server.coprocessor;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import java.util.List;
import org.junit.jupiter.api.Test;

class PlanRangesTest {
  private static final KeyRange REGION = Memcomparable.encode(range("b", "m"));

  @Test
  void coversRegionOnlyWhenRangesSpanItCompletely() {
    assertThat(cover(range("b", "m"))).isTrue();
    assertThat(cover(range("b", ""))).isTrue();

    assertThat(cover(range("c", "m"))).isFalse();
    assertThat(cover(range("b", "l"))).isFalse();
    assertThat(cover(range("b", "c"), range("l", "m"))).isFalse();
  }

  private static boolean cover(KeyRange... ranges) {
    return new PlanRanges(List.of(ranges)).cover(REGION);
  }

  private static KeyRange range(String start, String end) {
    return new KeyRange(Bytes.ofUtf8(start), Bytes.ofUtf8(end));
  }
}
