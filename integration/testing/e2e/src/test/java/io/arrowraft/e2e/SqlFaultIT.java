package io.arrowraft.e2e;

import io.arrowraft.e2e.load.SqlBank;
import io.arrowraft.e2e.load.SqlWorkers;
import io.arrowraft.testkit.FreePorts;
import io.arrowraft.testkit.SourceTree;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a bank workload through two SQL servers while they and the stores are killed. */
@Tag("nightly")
class SqlFaultIT {
  private static final int COMMITS_PER_STEP = 30;

  @Test
  void keepsEveryAcknowledgedTransferWhenServersAndAStoreAreKilled(@TempDir Path data)
      throws Exception {
    run(data, 1);
  }

  @Test
  void keepsEveryAcknowledgedTransferThroughManyKills(@TempDir Path data) throws Exception {
    run(data, 9);
  }

  private static void run(Path data, int rounds) throws Exception {
    int[] ports = FreePorts.consecutive(3);
    try (LocalCluster cluster = LocalCluster.startWithSql(data, 3)) {
      LocalCluster second = launchSqlServer(data, cluster, ports);
      try (SqlWorkers workers = SqlWorkers.onLoopback(cluster.sqlPort(), ports[0])) {
        SqlBank bank = new SqlBank(workers).start(3);
        workers.awaitCommits(COMMITS_PER_STEP);
        for (int round = 0; round < rounds; round++) {
          // The supervisor restarts its own processes.
          cluster.kill("store-" + (round % 3 + 1));
          if (round % 2 == 0) {
            second.kill();
            second = launchSqlServer(data, cluster, ports);
          } else {
            cluster.kill("sql");
          }
          workers.awaitCommits(COMMITS_PER_STEP);
        }
        bank.verify();
      } finally {
        second.close();
      }
    }
  }

  private static LocalCluster launchSqlServer(Path data, LocalCluster cluster, int[] ports)
      throws IOException {
    return LocalCluster.launch(
        data,
        0,
        List.of(
            SourceTree.launcher().toString(),
            "sql-server",
            "--pd=" + cluster.pdAddress(),
            "--port=" + ports[0],
            "--flight-port=" + ports[1],
            "--status-port=" + ports[2]));
  }
}
