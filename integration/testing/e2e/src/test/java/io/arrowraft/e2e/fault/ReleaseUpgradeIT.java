package io.arrowraft.e2e.fault;

import static io.arrowraft.testkit.Waiting.awaitCondition;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.e2e.CommandOutput;
import io.arrowraft.e2e.load.FaultLoad;
import io.arrowraft.e2e.load.SqlBank;
import io.arrowraft.e2e.load.SqlWorkers;
import io.arrowraft.runtime.rpc.ProtocolVersion;
import io.arrowraft.testkit.FreePorts;
import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.ProgramResult;
import io.arrowraft.testkit.RunningProgram;
import io.arrowraft.testkit.SourceTree;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades a cluster from an earlier release, one node at a time. The current Java client and an
 * SQL server of the earlier release run bank workloads throughout. The SQL server is upgraded last.
 *
 * <p>The property {@code upgrade.from} is the directory of the earlier installation. {@code
 * .ci/nightly} builds one and sets the property.
 */
@Tag("nightly")
class ReleaseUpgradeIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final int COMMITS_PER_STEP = 20;

  @TempDir private Path data;

  @Test
  @Timeout(value = 45, unit = TimeUnit.MINUTES)
  void rollingUpgradeUnderLoadLosesNothing() throws Exception {
    Path old = earlierLauncher();
    int[] ports = FreePorts.consecutive(3);
    FaultCluster.Options options = FaultCluster.Options.of(Optional.empty(), 3).withPdMembers(3);
    try (FaultSession session = FaultSession.of(FaultCluster.start(old, data, 3, options));
        RunningProgram oldSql = sqlServer(old, session, ports);
        SqlWorkers workers = SqlWorkers.onLoopback(readyPort(oldSql, ports))) {
      SqlBank bank = new SqlBank(workers).start(3);
      session.runWithFault(
          new FaultLoad.WorkerCounts("upgrade", 1, 2, 2),
          load -> {
            for (ServerNode node : inUpgradeOrder(session)) {
              assertThat(node.terminate()).as("exit code of %s", node.name()).isZero();
              node.replaceLauncher(old, SourceTree.launcher());
              node.start().awaitReady();
              awaitProbe(node, session.cluster().pds().contains(node) ? "/health" : "/ready");
              FaultSession.awaitProgress(load, "writes after upgrading " + node.name(), TIMEOUT);
              workers.awaitCommits(COMMITS_PER_STEP);
            }
            // The new protocol is enabled only now. The next leader must continue with it.
            awaitRaisedVersion(session);
            workers.awaitCommits(COMMITS_PER_STEP);
            ServerNode leader = session.leadingPd();
            leader.kill();
            leader.start().awaitReady();
            workers.awaitCommits(COMMITS_PER_STEP);

            oldSql.terminate().success();
            try (RunningProgram newSql = sqlServer(SourceTree.launcher(), session, ports)) {
              newSql.awaitReady();
              workers.awaitCommits(COMMITS_PER_STEP);
              // This ends the transfers, so that the session can compare the replicas.
              bank.verify();
            }
          });

      String pd = "--pd=" + session.cluster().pdAddress();
      Program.of(SourceTree.launcher())
          .in(data)
          .run("check", "table", "bank.accounts", pd)
          .success();
      Program.of(old).in(data).run("ctl", "health", pd).success();
      String region =
          CommandOutput.firstId(
              Program.of(SourceTree.launcher()).in(data).run("ctl", "region", pd).success());
      Program.of(SourceTree.launcher())
          .in(data)
          .run("ctl", "region", "check-consistency", region, pd)
          .success();
    }
  }

  /** Returns the followers of the placement driver, its leader, and then the stores. */
  private static List<ServerNode> inUpgradeOrder(FaultSession session) {
    List<ServerNode> nodes = new ArrayList<>(session.cluster().pds());
    ServerNode leader = session.leadingPd();
    nodes.remove(leader);
    nodes.add(leader);
    nodes.addAll(session.cluster().stores());
    return nodes;
  }

  private RunningProgram sqlServer(Path launcher, FaultSession session, int[] ports) {
    return Program.of(
            launcher.toString(),
            "sql-server",
            "--pd=" + session.cluster().pdAddress(),
            "--port=" + ports[0],
            "--flight-port=" + ports[1],
            "--status-port=" + ports[2])
        .in(data)
        .withEnvironment(
            Map.of("ARROWRAFT_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"))
        .start();
  }

  private static int readyPort(RunningProgram server, int[] ports) {
    server.awaitReady();
    return ports[0];
  }

  private void awaitProbe(ServerNode node, String path) {
    awaitCondition(
        node.name() + path,
        TIMEOUT,
        () -> {
          ProgramResult curl =
              Program.installed("curl")
                  .in(data)
                  .run("-s", "--fail-with-body", node.statusAddress() + path);
          return curl.exitCode() == 0 ? Optional.empty() : Optional.of(curl.output());
        });
  }

  private void awaitRaisedVersion(FaultSession session) {
    List<Object> grep = new ArrayList<>(List.of("grep", "-rh", "Raising the cluster version"));
    session.cluster().pds().forEach(member -> grep.add(member.log()));
    awaitCondition(
        "cluster version " + ProtocolVersion.CURRENT,
        TIMEOUT,
        () -> {
          ProgramResult search = Program.of(grep.toArray()).in(data).run();

          return Optional.of(search.output())
              .filter(lines -> !lines.contains(ProtocolVersion.CURRENT.toString()));
        });
  }

  private static Path earlierLauncher() {
    String given = System.getProperty("upgrade.from", "");
    if (given.isEmpty()) {
      String notice = "NOTICE: the upgrade is not tested, because -Dupgrade.from is not set";
      System.out.println(notice);
      Assumptions.abort(notice);
    }
    return Path.of(given, "arrowraft").toAbsolutePath();
  }
}
