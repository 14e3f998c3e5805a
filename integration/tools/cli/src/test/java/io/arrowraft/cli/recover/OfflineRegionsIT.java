package io.arrowraft.cli.recover;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.arrowraft.cli.Commands;
import io.arrowraft.cli.OneStoreCluster;
import io.arrowraft.proto.store.RegionState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OfflineRegionsIT {
  @TempDir private Path directory;

  @Test
  void listsWithoutWritingAndDeletesTheLastReplicaOnlyWhenForced() throws IOException {
    Path store = directory.resolve("store");
    String data = "--data=" + store;
    try (OneStoreCluster cluster = new OneStoreCluster(directory)) {
      assertThat(Commands.run(1, "recover", "regions", data)).contains("in use by another process");
      cluster.stopStore();

      Map<Path, Integer> before = contents(store);
      String listing = Commands.run(0, "recover", "regions", data);
      assertThat(contents(store)).isEqualTo(before);
      assertThat(listing.lines()).hasSize(3).last().asString().contains("normal");
      String region = listing.lines().toList().get(2).split(" ", -1)[0];

      String pd = "--pd=" + cluster.pdAddress();
      assertThat(Commands.run(1, "recover", "tombstone", "999", data, pd))
          .contains("has no replica of region 999");
      assertThat(Commands.run(1, "recover", "tombstone", region, data, pd))
          .contains("no other replica has reported itself as the leader");
      Commands.run(0, "recover", "tombstone", region, data, "--force");
      assertThat(Commands.run(0, "recover", "regions", data).lines()).hasSize(2);
      assertThat(Commands.run(0, "recover", "regions", data, "--all")).contains("tombstone");
    }
    assertThat(Commands.run(1, "recover", "regions", "--data=" + directory.resolve("pd")))
        .contains("is not the data directory of a node with role store");
  }

  @Test
  void requiresAHealthyMajorityAmongTheOtherVoters() throws IOException {
    RegionState replica = RegionState.newBuilder().setPeerId(1).build();
    ObjectNode region =
        (ObjectNode)
            new ObjectMapper()
                .readTree(
                    """
                    {"leader": {"id": 2}, "peers": [{"id": 1, "store_id": 11},
                     {"id": 2, "store_id": 12}, {"id": 3, "store_id": 13}]}
                    """);
    String minority = "only 1 of its 3 voters are healthy without it";

    assertThat(RecoverTombstoneCommand.objection(replica, region, store -> true)).isEmpty();
    assertThat(RecoverTombstoneCommand.objection(replica, region, store -> store != 13))
        .contains(minority);
    region.putArray("pending_peers").addObject().put("id", 3);
    assertThat(RecoverTombstoneCommand.objection(replica, region, store -> true))
        .contains(minority);
  }

  private static Map<Path, Integer> contents(Path root) throws IOException {
    Map<Path, Integer> hashes = new TreeMap<>();
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        hashes.put(file, Arrays.hashCode(Files.readAllBytes(file)));
      }
    }
    return hashes;
  }
}
