package io.arrowraft.kv.region;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.arrowraft.keys.Bytes;
import io.arrowraft.pd.client.PdRegion;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.RegionEpoch;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RegionCacheTest {
  private final RegionCache cache = new RegionCache(null, null, 3);

  @Test
  void evictsAllOverlappingRegionsOnAdd() {
    cache.add(region(1, 1, "a", "c"));
    cache.add(region(2, 1, "c", "e"));
    cache.add(region(3, 2, "b", "d"));
    assertThat(cache.size()).isEqualTo(1);
    assertThat(cache.cached(key("b")).orElseThrow().id()).isEqualTo(3);
    assertThat(cache.cached(key("a"))).isEmpty();
    assertThat(cache.cached(key("d"))).isEmpty();
  }

  @Test
  void evictsLeastRecentlyUsedRegion() {
    cache.add(region(1, 1, "a", "b"));
    cache.add(region(2, 1, "b", "c"));
    cache.add(region(3, 1, "c", "d"));
    cache.cached(key("a"));
    cache.add(region(4, 1, "d", ""));
    assertThat(cache.cached(key("a"))).isPresent();
    assertThat(cache.cached(key("b"))).isEmpty();
    assertThat(cache.cached(key("zz")).orElseThrow().id()).isEqualTo(4);
  }

  @Test
  void ignoresInvalidationAndLeaderUpdateOfStaleEpoch() {
    Region old = region(1, 1, "a", "c");
    cache.add(old);
    cache.add(region(1, 2, "a", "b"));
    cache.invalidate(old);
    assertThat(cache.cached(key("a"))).isPresent();
    cache.updateLeader(old, Peer.newBuilder().setId(9).build());
    assertThat(cache.cached(key("a")).orElseThrow().leader().getId()).isEqualTo(1);
  }

  @Test
  void keepsInvalidatedRegionOnlyAsLastKnownUntilItIsReloaded() {
    cache.add(region(1, 1, "a", "c"));
    cache.invalidate(region(1, 1, "a", "c"));
    assertThat(cache.cached(key("a"))).isEmpty();
    assertThat(cache.cachedBelow(key("c"))).isEmpty();
    assertThat(cache.lastKnown(key("a"))).isPresent();

    cache.renew(described(1, 1, "a", "c"));
    assertThat(cache.cached(key("a"))).isPresent();
  }

  @Test
  void placementDriverRegionReplacesOnlyCachedRegionsWithOlderEpoch() {
    cache.add(region(1, 3, "a", "e"));
    cache.renew(described(1, 4, "a", "c"));
    cache.renew(described(2, 4, "c", "e"));
    assertThat(cache.cached(key("d")).orElseThrow().id()).isEqualTo(2);
    cache.renew(described(1, 3, "a", "e"));
    assertThat(cache.cached(key("d")).orElseThrow().id()).isEqualTo(2);
    assertThat(cache.size()).isEqualTo(2);
  }

  private static PdRegion described(long id, long version, String start, String end) {
    return new PdRegion(
        io.arrowraft.proto.metapb.Region.newBuilder()
            .setId(id)
            .setStartKey(ByteString.copyFromUtf8(start))
            .setEndKey(ByteString.copyFromUtf8(end))
            .setRegionEpoch(RegionEpoch.newBuilder().setVersion(version).setConfVer(1))
            .addPeers(Peer.newBuilder().setId(1).setStoreId(1))
            .build(),
        Optional.empty());
  }

  private static Region region(long id, long version, String start, String end) {
    Peer peer = Peer.newBuilder().setId(1).setStoreId(1).build();
    return new Region(
        id,
        key(start),
        key(end),
        RegionEpoch.newBuilder().setVersion(version).setConfVer(1).build(),
        List.of(peer),
        peer);
  }

  private static Bytes key(String text) {
    return Bytes.ofUtf8(text);
  }
}
