package io.arrowraft.server.split;

import static io.arrowraft.server.apply.RegionFixture.bytes;
import static io.arrowraft.server.apply.RegionFixture.region;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.proto.metapb.Region;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LoadSplitPointTest {
  private final Region whole = region(1, "", "");

  /**
   * Returns the expected split key just after {@code key}. The split key is memcomparable-encoded
   * so that both raw and transactional clients can use it as a region boundary.
   */
  private static byte[] after(String key) {
    return Memcomparable.encode(Bytes.ofUtf8(key));
  }

  @Test
  void splitsUniformPointReadsAtMedian() {
    List<KeyRange> samples = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      samples.add(point(i));
    }

    assertThat(LoadSplitPoint.choose(whole, samples)).hasValue(after("k049"));
  }

  @Test
  void splitsByLoadRatherThanKeyCount() {
    List<KeyRange> samples = new ArrayList<>();
    for (int i = 0; i < 90; i++) {
      samples.add(point(i % 3));
    }
    for (int i = 10; i < 100; i++) {
      samples.add(point(i));
    }

    assertThat(LoadSplitPoint.choose(whole, samples)).hasValue(after("k002"));
  }

  @Test
  void doesNotSplitSingleHotKey() {
    List<KeyRange> samples = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      samples.add(point(7));
    }

    assertThat(LoadSplitPoint.choose(whole, samples)).isEmpty();
  }

  @Test
  void doesNotSplitWhenMostRequestsSpanRegion() {
    List<KeyRange> samples = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      samples.add(KeyRange.of(bytes("k000"), new byte[0]));
      samples.add(i % 2 == 0 ? point(10) : point(20));
    }
    for (int i = 0; i < 40; i++) {
      samples.add(KeyRange.of(bytes("k000"), bytes("k999")));
    }

    assertThat(LoadSplitPoint.choose(whole, samples)).isEmpty();
  }

  @Test
  void prefersBalancedSplitThatCrossesFewestRanges() {
    List<KeyRange> samples = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      samples.add(KeyRange.of(bytes("k100"), bytes("k200")));
      samples.add(KeyRange.of(bytes("k150"), bytes("k200")));
      samples.add(KeyRange.of(bytes("k200"), bytes("k300")));
      samples.add(KeyRange.of(bytes("k250"), bytes("k300")));
    }

    assertThat(LoadSplitPoint.choose(whole, samples)).hasValue(bytes("k200"));
  }

  @Test
  void choosesNoSplitKeyOutsideRegion() {
    List<KeyRange> samples = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      samples.add(point(i));
    }

    Optional<byte[]> cut = LoadSplitPoint.choose(region(1, "k050", "k051"), samples);

    assertThat(cut).isEmpty();
  }

  @Test
  void doesNotSplitWithTooFewSamples() {
    assertThat(LoadSplitPoint.choose(whole, List.of(point(1), point(2)))).isEmpty();
  }

  private static KeyRange point(int key) {
    return KeyRange.point(bytes(String.format("k%03d", key)));
  }
}
