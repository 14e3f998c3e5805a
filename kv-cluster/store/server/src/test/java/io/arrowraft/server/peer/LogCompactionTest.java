package io.arrowraft.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.server.stream.ChangeStream;
import io.arrowraft.server.stream.ChangeStreams;
import io.arrowraft.server.stream.StreamEvent;
import io.arrowraft.server.stream.Subscriber;
import io.arrowraft.storage.engine.WriteBatch;
import io.arrowraft.storage.memory.MemoryEngine;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests Raft log compaction (correctness rule 11). */
class LogCompactionTest {
  private final RegionTestCluster cluster =
      RegionTestCluster.started(
          1, RegionConfig.defaults().withLog(Duration.ofSeconds(1), 10, 50, Duration.ofSeconds(5)));

  @Test
  void truncatesOnlyDurablyAppliedEntries() {
    for (RegionTestCluster.Node node : cluster.nodes.values()) {
      for (int i = 0; i < 60; i++) {
        cluster.mustPut(1, "k" + i, "v");
      }
      long before = truncated(node);
      cluster.world.until(
          "the compaction of the log", Duration.ofSeconds(10), () -> truncated(node) > before);

      node.life.end();
      MemoryEngine after = node.engine.crash(() -> 0);
      node.engine = after;

      assertThat(RegionRecords.applyState(after, 1).orElseThrow().getAppliedIndex())
          .isGreaterThanOrEqualTo(truncated(node));
      cluster.start(node);
    }
    cluster.awaitReplicasEqual(1);
  }

  @Test
  void retainsLogForStreamCheckpointUpToLimit() {
    RegionTestCluster.Node node = cluster.leaderOf(1);
    ChangeStreams streams = new ChangeStreams(node.engine, node.logs, 50);
    node.store.regions().observers().register(streams);
    try (ChangeStream stream = streams.subscribe(1, new Subscriber("test", 0, () -> {}))) {
      ((StreamEvent.Snapshot) stream.poll().orElseThrow()).data().close();
      stream.checkpoint(new WriteBatch());
    }
    long checkpoint = streams.checkpointOf("test", 1).orElseThrow().index();

    writeAndCompact(40);
    assertThat(truncated(node)).isEqualTo(checkpoint);
    writeAndCompact(20);
    assertThat(truncated(node)).isGreaterThan(checkpoint);
  }

  private void writeAndCompact(int entries) {
    for (int i = 0; i < entries; i++) {
      cluster.mustPut(1, "k" + i, "v");
    }
    cluster.world.run(Duration.ofSeconds(3));
  }

  private static long truncated(RegionTestCluster.Node node) {
    return node.logs.load(1).orElseThrow().truncatedIndex();
  }
}
