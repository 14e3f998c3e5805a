package io.arrowraft.e2e.fault;

import static io.arrowraft.testkit.Waiting.awaitCondition;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Bytes;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import io.arrowraft.testkit.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Simulates an operator who deletes the write-ahead logs with {@code find DATA -name '*.log'
 * -delete}.
 */
@Tag("nightly")
class LostWalIT {
  private static final int WRITES = 20;
  private static final int EXIT_DATA_LOST = 8;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir private Path data;

  @Test
  void nodeWithoutWalFailsToStartAndNoAcknowledgedWriteIsLost() throws IOException {
    try (FaultCluster cluster =
            FaultCluster.start(data, 3, FaultCluster.Options.of(Optional.empty(), 4));
        AsyncClient client = cluster.connect()) {
      awaitVoters(client, 0);
      ServerNode complete = cluster.stores().get(0);
      ServerNode cleaned = cluster.stores().get(1);
      ServerNode behind = cluster.stores().get(2);
      long cleanedId =
          client.await(client.placement().stores()).stream()
              .filter(store -> store.address().equals(cleaned.address()))
              .findFirst()
              .orElseThrow()
              .id();
      behind.terminate();
      for (int i = 0; i < WRITES; i++) {
        client.await(client.raw().put(key(i), key(i)));
      }
      complete.kill();
      cleaned.kill();
      deleteLogFiles(data.resolve("store-2"));

      // If the store without a WAL could start, it and the lagging store would elect a leader that
      // has none of the writes.
      behind.start();
      assertFailsToStart(cleaned, "Store " + cleanedId, "arrowraft store drain");

      complete.start().awaitReady();
      behind.awaitReady();
      for (int i = 0; i < WRITES; i++) {
        assertThat(client.await(client.raw().get(key(i)))).contains(key(i));
      }

      // The procedure that the error describes restores three voters.
      cluster.addStore();
      HostCommands.run(
          SourceTree.launcher().toString(),
          "store",
          "drain",
          Long.toString(cleanedId),
          "--timeout=100",
          "--pd=" + cluster.pdAddress());
      awaitVoters(client, cleanedId);

      cluster.pd().terminate();
      deleteLogFiles(data.resolve("pd-1"));
      assertFailsToStart(cluster.pd(), "PD member", "arrowraft ctl member delete");
    }
  }

  private static void assertFailsToStart(ServerNode node, String who, String remedy) {
    assertThat(node.start().awaitExit()).isEqualTo(EXIT_DATA_LOST);
    awaitCondition(
        node.name() + " to report the problem and the remedy",
        TIMEOUT,
        () ->
            Optional.of(node.output())
                .filter(
                    output ->
                        !Stream.of(who, "write-ahead log", remedy).allMatch(output::contains)));
  }

  private static void awaitVoters(AsyncClient client, long withoutStore) {
    awaitCondition(
        "the region to have three voters",
        TIMEOUT,
        () -> {
          List<Peer> peers = FaultCluster.region(client, key(0)).meta().getPeersList();
          long voters =
              peers.stream()
                  .filter(peer -> peer.getRole() == PeerRole.Voter)
                  .filter(peer -> peer.getStoreId() != withoutStore)
                  .count();
          return voters == 3 ? Optional.empty() : Optional.of("its peers are " + peers);
        });
  }

  private static void deleteLogFiles(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".log")).toList()) {
        Files.delete(file);
      }
    }
  }

  private static Bytes key(int i) {
    return Bytes.ofUtf8("key-" + i);
  }
}
