package io.arrowraft.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

class KeyRangeTest {
  @Test
  void computesIntersectionAndPrefixEnd() {
    KeyRange left = KeyRange.of(new byte[] {1}, new byte[] {5});
    KeyRange open = KeyRange.of(new byte[] {3}, new byte[0]);
    assertThat(left.intersection(open)).contains(KeyRange.of(new byte[] {3}, new byte[] {5}));
    assertThat(KeyRange.of(new byte[] {7}, new byte[0]).intersection(left)).isEmpty();
    assertThat(KeyRange.prefix(new byte[] {1, (byte) 0xFF}).end())
        .isEqualTo(Bytes.copyOf(new byte[] {2}));
    assertThat(List.of(left, open)).noneMatch(KeyRange::isEmpty);
  }

  @Property(tries = 500)
  void intersectionContainsExactlyTheKeysInBothRanges(
      @ForAll @Size(max = 2) byte[] start,
      @ForAll @Size(max = 2) byte[] end,
      @ForAll @Size(max = 2) byte[] otherStart,
      @ForAll @Size(max = 2) byte[] otherEnd,
      @ForAll @Size(max = 3) byte[] key) {
    KeyRange one = KeyRange.of(start, end);
    KeyRange other = KeyRange.of(otherStart, otherEnd);
    boolean inBoth = one.contains(key) && other.contains(key);
    assertThat(one.within(other).contains(key)).isEqualTo(inBoth);
    assertThat(other.within(one).contains(key)).isEqualTo(inBoth);
    assertThat(one.intersection(other).isPresent() || !inBoth).isTrue();
  }
}
