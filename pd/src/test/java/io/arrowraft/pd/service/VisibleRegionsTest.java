package io.arrowraft.pd.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.region.RegionKeyOrder;
import io.arrowraft.pd.region.RegionTree;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.pdpb.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class VisibleRegionsTest {
  private static final List<KeyRange> HIDDEN =
      List.of(range("", "b"), range("d", "g"), range("i", ""));
  private static final List<ByteString> KEYS =
      Stream.of("abcdefghij".split("")).map(ByteString::copyFromUtf8).toList();
  private static final List<ByteString> SECRETS =
      Stream.of("aefj".split("")).map(ByteString::copyFromUtf8).toList();

  @Test
  void everyLayoutIsCoveredWithoutAHiddenBoundary() {
    for (int layout = 0; layout < 1 << KEYS.size(); layout++) {
      RegionTree tree = splitAt(layout);
      VisibleRegions visible = new VisibleRegions(tree, HIDDEN);
      List<RegionInfo> all = visible.scan(ByteString.EMPTY, ByteString.EMPTY, 99, any -> true);

      Optional<RegionInfo> previous = Optional.empty();
      for (RegionInfo region : all) {
        assertThat((Object) region.startKey())
            .isEqualTo(previous.map(RegionInfo::endKey).orElse(ByteString.EMPTY))
            .isNotIn(SECRETS);
        assertThat(visible.before(region)).as("layout %d", layout).isEqualTo(previous);
        previous = Optional.of(region);
      }
      assertThat(previous.orElseThrow().endKey().isEmpty()).isTrue();
      assertThat(all).extracting(RegionInfo::id).doesNotHaveDuplicates();
      for (ByteString key : KEYS) {
        RegionInfo found = visible.find(key).orElseThrow();
        assertThat(found).isIn(all).matches(region -> contains(region, key));
        if (tree.find(found.id()).isPresent()) {
          assertThat(found.id()).isEqualTo(tree.find(key).orElseThrow().id());
        } else {
          assertThat(range(found.startKey().toStringUtf8(), found.endKey().toStringUtf8()))
              .isIn(HIDDEN);
        }
      }
      tree.all().forEach(real -> visible.find(real.id()).ifPresent(r -> assertThat(r).isIn(all)));
    }
  }

  private static boolean contains(RegionInfo region, ByteString key) {
    return RegionKeyOrder.compare(region.startKey(), key) <= 0
        && RegionKeyOrder.endsAfter(region.endKey(), key);
  }

  /** Returns regions with a boundary at each key whose bit is set. */
  private static RegionTree splitAt(int bits) {
    List<Region> regions = new ArrayList<>();
    ByteString start = ByteString.EMPTY;
    for (int i = 0; i <= KEYS.size(); i++) {
      if (i == KEYS.size() || (bits >> i & 1) == 1) {
        ByteString end = i == KEYS.size() ? ByteString.EMPTY : KEYS.get(i);
        regions.add(Region.newBuilder().setId(i + 1L).setStartKey(start).setEndKey(end).build());
        start = end;
      }
    }
    RegionTree tree = new RegionTree();
    tree.reset(regions);
    return tree;
  }

  private static KeyRange range(String start, String end) {
    return KeyRange.newBuilder()
        .setStartKey(ByteString.copyFromUtf8(start))
        .setEndKey(ByteString.copyFromUtf8(end))
        .build();
  }
}
