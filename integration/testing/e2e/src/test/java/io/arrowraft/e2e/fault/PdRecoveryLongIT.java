package io.arrowraft.e2e.fault;

import static io.arrowraft.testkit.Waiting.awaitCondition;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.e2e.load.FaultLoad;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.testkit.SourceTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Executes the procedures of the manual's recovery page on real processes under load. */
@Tag("nightly")
class PdRecoveryLongIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final FaultLoad.WorkerCounts WORKERS = new FaultLoad.WorkerCounts("bank", 1, 2, 1);
  private static final FaultCluster.Options OPTIONS =
      FaultCluster.Options.of(Optional.empty(), 3)
          .withArguments(FaultCluster.Options.LOSE_UNSYNCED_WRITES);

  @TempDir private Path data;

  @Test
  void rebuildsWipedPlacementDriverFromRunningAndRestartedStores() throws Exception {
    try (FaultSession session = FaultSession.start(data, OPTIONS)) {
      FaultCluster cluster = session.cluster();
      AsyncClient client = session.client();
      String stores = "--stores=" + cluster.stores().get(0).address();
      session.runWithFault(
          WORKERS,
          load -> {
            cluster.ctl("config", "set", "leader-schedule-limit", "7");
            assertThatThrownBy(() -> run("recover", "pd", stores, "--data=" + data.resolve("new")))
                .hasMessageContaining("needs no recovery");
            FaultSession.repeatFor(Duration.ofSeconds(3), () -> {});
            long id = client.await(client.placement().allocateId());
            Timestamp timestamp = client.await(client.timestamp());

            cluster.pd().kill();
            Files.move(data.resolve("pd-1"), data.resolve("lost"));
            ServerNode restarted = cluster.stores().get(1);
            restarted.kill();
            restarted.start();
            recover("recover", "pd", stores, "--data=" + data.resolve("pd-1"));
            cluster.pd().start().awaitReady();
            restarted.awaitReady();

            assertThat(client.await(client.placement().allocateId())).isGreaterThan(id);
            assertThat(client.await(client.timestamp())).isGreaterThan(timestamp);
            assertThat(run("ctl", "config", "--changed", "--pd=" + cluster.pdAddress()))
                .containsPattern("leader-schedule-limit\\W+7");
          });
    }
  }

  @Test
  void formsNewGroupFromOneOfThreeMembersAndRetiresTheOthers() throws Exception {
    try (FaultSession session = FaultSession.start(data, OPTIONS.withPdMembers(3))) {
      List<ServerNode> members = session.cluster().pds();
      AsyncClient client = session.client();
      session.runWithFault(
          WORKERS,
          load -> {
            // The survivor lags behind the other members.
            members.get(0).kill();
            FaultSession.awaitProgress(load, "writes with two members", TIMEOUT);
            Timestamp timestamp = client.await(client.timestamp());
            members.get(1).kill();
            members.get(2).kill();

            Path old = Files.move(data.resolve("pd-1"), data.resolve("pd-1.old"));
            recover("recover", "pd", "--from-member=" + old, "--data=" + data.resolve("pd-1"));
            members.get(0).start().awaitReady();
            assertThat(client.await(client.timestamp())).isGreaterThan(timestamp);

            List<ServerNode> returning = members.subList(1, 3);
            returning.forEach(ServerNode::start);
            for (ServerNode member : returning) {
              awaitCondition(
                  member.name() + " to retire",
                  TIMEOUT,
                  () -> Optional.of(logs(member)).filter(log -> !log.contains("has been removed")));
              member.kill();
            }
            Files.move(data.resolve("pd-2"), data.resolve("pd-2.old"));
            session.cluster().rejoinPd(2);
            // The leader's lease now depends on a process that has only just started.
            assertThat(recover("ctl", "health", "--pd=" + members.get(0).address()))
                .contains("pd-2");
          });
    }
  }

  @Test
  void replacesReplicaThatWasDeletedOffline() throws Exception {
    try (FaultSession session = FaultSession.start(data, OPTIONS)) {
      FaultCluster cluster = session.cluster();
      session.runWithFault(
          WORKERS,
          load -> {
            ServerNode store = cluster.stores().get(2);
            store.terminate();
            String directory = "--data=" + data.resolve("store-3");
            String listing = run("recover", "regions", directory);
            String storeId = listing.split(" ", -1)[1];
            String region =
                listing
                    .lines()
                    .filter(line -> line.contains("normal"))
                    .findFirst()
                    .orElseThrow()
                    .split(" ", -1)[0];
            String pd = "--pd=" + cluster.pdAddress();
            recover("recover", "tombstone", region, directory, pd);
            recover("ctl", "operator", "add", "remove-peer", region, storeId, pd);
            store.start().awaitReady();
            session.awaitReplicas();
          });
    }
  }

  /** Repeats a command until it succeeds, and returns its output. */
  private static String recover(String... arguments) {
    StringBuilder output = new StringBuilder();
    awaitCondition(
        String.join(" ", arguments),
        TIMEOUT,
        () -> {
          try {
            output.append(run(arguments));
            return Optional.empty();
          } catch (HostCommands.DeniedException rejected) {
            return Optional.of(rejected.getMessage());
          }
        });
    System.out.println(output);
    return output.toString();
  }

  private static String run(String... arguments) {
    return HostCommands.run(
        Stream.concat(Stream.of(SourceTree.launcher().toString()), Stream.of(arguments))
            .toArray(String[]::new));
  }

  private static String logs(ServerNode node) {
    StringBuilder text = new StringBuilder(node.output());
    try (Stream<Path> files = Files.walk(node.log())) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        text.append(Files.readString(file));
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    return text.toString();
  }
}
