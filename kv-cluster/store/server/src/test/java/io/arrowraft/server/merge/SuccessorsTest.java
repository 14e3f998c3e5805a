package io.arrowraft.server.merge;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.metapb.RegionEpoch;
import java.util.List;
import org.junit.jupiter.api.Test;

class SuccessorsTest {
  private static final Region PAST = region(1, "b", "m", 7);

  @Test
  void returnsNewestRegionOverlappingFormerRange() {
    Region child = region(2, "b", "f", 8);
    Region target = region(3, "f", "t", 9);

    assertThat(Successors.newest(PAST, List.of(child, target))).contains(target);
    assertThat(Successors.newest(PAST, List.of(region(3, "", "", 9)))).isPresent();
  }

  @Test
  void returnsEmptyWhenNewerRegionsDoNotCoverFormerRange() {
    Region first = region(2, "b", "f", 8);

    assertThat(Successors.newest(PAST, List.of())).isEmpty();
    assertThat(Successors.newest(PAST, List.of(first))).as("gap at the end").isEmpty();
    assertThat(Successors.newest(PAST, List.of(region(3, "f", "", 9))))
        .as("gap at the start")
        .isEmpty();
    assertThat(Successors.newest(PAST, List.of(first, region(3, "g", "m", 9)))).isEmpty();
    assertThat(Successors.newest(region(1, "b", "", 7), List.of(first, region(3, "f", "m", 9))))
        .as("gap before the end of the key space")
        .isEmpty();
  }

  @Test
  void returnsEmptyWhenAnyOverlappingRegionHasNoHigherVersion() {
    Region outdated = region(3, "f", "m", 7);

    assertThat(Successors.newest(PAST, List.of(region(2, "b", "f", 8), outdated))).isEmpty();
  }

  @Test
  void returnsEmptyWhenRegionStillExists() {
    Region again = region(PAST.getId(), "f", "m", 8);

    assertThat(Successors.newest(PAST, List.of(region(2, "b", "f", 8), again))).isEmpty();
  }

  private static Region region(long id, String start, String end, long version) {
    return Region.newBuilder()
        .setId(id)
        .setStartKey(ByteString.copyFromUtf8(start))
        .setEndKey(ByteString.copyFromUtf8(end))
        .setRegionEpoch(RegionEpoch.newBuilder().setVersion(version))
        .build();
  }
}
