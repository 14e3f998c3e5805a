package io.arrowraft.pd.region;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class IdSetTest {
  @Test
  void matchesListThatFillsGapsWithItsLastElement() {
    SplittableRandom random = new SplittableRandom(3);
    IdSet set = new IdSet();
    List<Long> expected = new ArrayList<>();
    for (int step = 0; step < 5_000; step++) {
      long id = random.nextLong(120);
      int place = expected.indexOf(id);
      if (random.nextBoolean()) {
        assertThat(set.add(id)).isEqualTo(place < 0 && expected.add(id));
      } else {
        assertThat(set.remove(id)).isEqualTo(place >= 0);
        if (place >= 0) {
          Collections.swap(expected, place, expected.size() - 1);
          expected.remove(expected.size() - 1);
        }
      }
      assertThat(IntStream.range(0, set.size()).mapToObj(set::at).toList()).isEqualTo(expected);
    }
  }
}
