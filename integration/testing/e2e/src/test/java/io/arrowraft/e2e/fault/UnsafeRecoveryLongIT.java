package io.arrowraft.e2e.fault;

import static io.arrowraft.testkit.Waiting.awaitCondition;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.Arrowraft;
import io.arrowraft.client.Database;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.e2e.load.FaultLoad;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.DataType;
import io.arrowraft.testkit.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Executes the procedure in {@code operations/unsafe-recovery.md} with real processes. */
@Tag("nightly")
class UnsafeRecoveryLongIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir private Path data;

  @Test
  void bankSurvivesLossOfTwoOfThreeStores() throws Exception {
    try (FaultSession session =
        FaultSession.start(data, FaultCluster.Options.of(Optional.empty(), 3))) {
      FaultCluster cluster = session.cluster();
      try (Database database = Arrowraft.connect(cluster.pdAddress())) {
        database.catalog().createNamespace("bank");
        database
            .catalog()
            .createTable(
                TableDefinition.named("bank.branches")
                    .required("id", DataType.BIGINT)
                    .column("name", DataType.STRING)
                    .primaryKey("id")
                    .autoIncrement()
                    .build());
      }
      long firstBranch = addBranch(cluster);
      backUp(cluster);
      List<ServerNode> lost = cluster.stores().subList(1, 3);
      String failed = ids(session.client(), lost);
      assertThatThrownBy(() -> recover(cluster, failed, "--yes"))
          .hasMessageContaining("it sent a heartbeat");

      session.runWithFault(
          new FaultLoad.WorkerCounts("", 2, 3, 0),
          load -> {
            // Once the third store is gone, every commit needs the survivor. No acknowledged write
            // may then be lost, although the survivor has not applied the last ones.
            lost.get(1).kill();
            FaultSession.awaitProgress(load, "writes with two stores", TIMEOUT);
            lost.get(0).kill();
            wipe(data.resolve("store-2"));
            wipe(data.resolve("store-3"));

            awaitCondition(
                "the dry run to be accepted", TIMEOUT, () -> dryRunProblem(cluster, failed));
            assertThatThrownBy(() -> recover(cluster, failed, "--timeout=60"))
                .hasMessageContainingAll("the catalog", "all tables", "Nothing was changed");
            String output = recover(cluster, failed, "--yes");
            System.out.println(output);
            assertThat(output)
                .contains(
                    "Unsafe recovery finished",
                    "Advanced the catalog's id counters",
                    "Affected tables: bank.branches",
                    "check table")
                .doesNotContain("ALL DATA IS LOST");
            FaultSession.awaitProgress(load, "writes with one store", TIMEOUT);
            assertThat(recover(cluster, failed, "--yes"))
                .as("a repeated recovery")
                .contains("No region is without a majority", "Affected tables: bank.branches")
                .doesNotContain("Rebuilding", "Advanced");
            assertThat(addBranch(cluster)).isGreaterThan(firstBranch + 1_000_000);
            assertThat(backUp(cluster)).contains("Taking a full backup: the unsafe recovery at");

            lost.forEach(ServerNode::start);
            lost.forEach(ServerNode::awaitReady);
            session.awaitReplicas();
          });
    }
  }

  private static long addBranch(FaultCluster cluster) {
    try (AsyncClient client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()))) {
      TableHandle branches = client.await(client.tables().open("bank.branches"));
      return client
          .await(branches.autoCommit().insert(Row.of(List.of("name"), "main")))
          .getLong("id");
    }
  }

  private String backUp(FaultCluster cluster) {
    return HostCommands.run(
        SourceTree.launcher().toString(),
        "backup",
        data.resolve("backups").toString(),
        "--table=bank.branches",
        "--pd=" + cluster.pdAddress());
  }

  private static String ids(AsyncClient client, List<ServerNode> nodes) {
    List<String> addresses = nodes.stream().map(ServerNode::address).toList();
    return client.await(client.placement().stores()).stream()
        .filter(store -> addresses.contains(store.address()))
        .map(store -> Long.toString(store.id()))
        .collect(Collectors.joining(","));
  }

  private static Optional<String> dryRunProblem(FaultCluster cluster, String failed) {
    try {
      assertThat(recover(cluster, failed, "--dry-run")).contains("Rebuilt from region");
      return Optional.empty();
    } catch (HostCommands.DeniedException rejected) {
      FaultSession.repeatFor(Duration.ofSeconds(8), () -> {});
      return Optional.of(rejected.getMessage());
    }
  }

  private static String recover(FaultCluster cluster, String failed, String option) {
    return HostCommands.run(
        SourceTree.launcher().toString(),
        "recover",
        "stores",
        "--failed=" + failed,
        option,
        "--pd=" + cluster.pdAddress());
  }

  private static void wipe(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
