package io.arrowraft.function.encoding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.BitSet;
import java.util.Locale;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class GtidSetTest {
  private static final String A = "3e11fa47-71ca-11e1-9e33-c80aa9429562";
  private static final String B = "4e11fa47-71ca-11e1-9e33-c80aa9429562";

  @Test
  void formatsSourcesTagsAndIntervalsInOrder() {
    assertThat(
            GtidSet.parse(
                B + ":7, " + A.toUpperCase(Locale.ROOT) + ":tag:2,\n" + A + ":4-9:1-3:11"))
        .hasToString(A + ":1-9:11:tag:2,\n" + B + ":7");
    assertThat(GtidSet.parse("")).hasToString("");
    assertThatThrownBy(() -> GtidSet.parse(A + ":0")).hasMessageContaining("Malformed GTID set");
  }

  @Test
  void agreesWithABitSet() {
    SplittableRandom random = new SplittableRandom(1);
    GtidSet set = new GtidSet();
    BitSet expected = new BitSet();
    for (int step = 0; step < 2_000; step++) {
      int first = random.nextInt(1, 30);
      int last = first + random.nextInt(8);
      boolean adds = random.nextBoolean();
      expected.set(first, last + 1, adds);
      set = adds ? set.add(A, first, last) : set.removeAll(new GtidSet().add(A, first, last));

      for (int number = 1; number < 40; number++) {
        assertThat(set.contains(A, number)).isEqualTo(expected.get(number));
      }
      assertThat(set.prefix(A)).isEqualTo(expected.nextClearBit(1) - 1);
      assertThat(set.last(A)).isEqualTo(Math.max(0, expected.length() - 1));
    }
  }
}
