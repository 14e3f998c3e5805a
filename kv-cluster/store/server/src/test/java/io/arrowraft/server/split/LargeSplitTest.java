package io.arrowraft.server.split;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.server.apply.RegionFixture;
import io.arrowraft.server.peer.RegionConfig;
import io.arrowraft.server.peer.RegionTestCluster;
import io.arrowraft.server.peer.TestPd;
import io.arrowraft.server.region.InvalidCommandException;
import io.arrowraft.server.state.RegionRecords;
import java.time.Duration;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LargeSplitTest {
  private static final int KEYS = 10_000;

  /**
   * Reproduces the log that a store finds on restart after a large split caused a stack overflow.
   */
  @Test
  void regionRecoversFromALogThatHoldsASplitWithTenThousandKeys() {
    RegionTestCluster cluster = RegionTestCluster.single(1, RegionConfig.defaults());
    RegionTestCluster.Node node = cluster.leaderOf(1);
    cluster.mustPut(1, "a", "first");
    cluster.mustPut(1, "z", "last");
    Region region = node.regions().region(1).orElseThrow().region();
    String[] keys = IntStream.range(0, KEYS).mapToObj("k%05d"::formatted).toArray(String[]::new);
    // Drop the new regions' heartbeats, because the fake placement driver scans all regions for
    // each heartbeat.
    LongStream.range(100, 100 + KEYS).forEach(cluster.pd::dropReportsOf);
    cluster.crash(node);
    cluster.appendToLog(node, 1, RegionFixture.split(1, region, keys).data());

    cluster.start(node);
    cluster.world.until(
        "the split", Duration.ofSeconds(30), () -> node.regions().region(100).isPresent());

    assertThat(RegionRecords.allRegionStates(node.engine)).hasSize(KEYS + 1);
    assertThat(cluster.get(cluster.leaderOf(100), 100, "a")).contains("first");
    assertThat(cluster.get(cluster.leaderOf(1), 1, "z")).contains("last");
    cluster.mustPut(1, "z", "written after the split");
  }

  @Test
  void splitPermanentlyRejectedByPdIsNotRetryable() {
    RegionTestCluster cluster = RegionTestCluster.started(1, RegionConfig.defaults());
    String[] keys =
        IntStream.rangeClosed(0, TestPd.SPLIT_KEYS_MAX)
            .mapToObj("k%05d"::formatted)
            .toArray(String[]::new);

    assertThatThrownBy(() -> cluster.split(1, keys))
        .cause()
        .isInstanceOf(InvalidCommandException.class)
        .hasMessageContaining("10001 keys");
    assertThat(cluster.split(1, "m")).hasSize(2);
  }
}
