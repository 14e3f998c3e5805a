package io.arrowraft.e2e.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.arrowraft.e2e.load.ListAppendLoad;
import io.arrowraft.e2e.load.SchemaChangeLoad;
import io.arrowraft.e2e.load.SqlBank;
import io.arrowraft.e2e.load.SqlWorkers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A Jepsen-style test of three zones, each with a placement driver member, a store and an SQL
 * server in its own network namespace. The manual's page {@code project/jepsen.md} describes it.
 */
@Tag("nightly")
class JepsenLongIT {
  private static final int COMMITS = Integer.getInteger("jepsen.commits", 100_000);
  private static final List<Integer> ZONES = List.of(1, 2, 3);
  private static final Duration ONE_WAY_DELAY = Duration.ofMillis(5);
  private static final Duration BETWEEN_FAULTS = Duration.ofSeconds(10);
  private static final int COMMITS_AFTER_FAULT = 100;
  private static final String PASSWORD = "jepsen-test";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path data;

  @Test
  void historiesAreValidUnderPartitionsPausesKillsClockJumpsAndSchemaChanges() throws Exception {
    Optional<NamespaceNetwork> opened = NamespaceNetwork.tryOpen(ZONES.size() + 1);
    assumeTrue(opened.isPresent(), "NOTICE: this machine does not permit network namespaces");
    long seed = Long.getLong("jepsen.seed", new Random().nextLong());
    System.out.printf("-Djepsen.seed=%d, logs in %s%n", seed, data);
    NodeClocks clocks = new NodeClocks(data);
    FaultCluster.Options options =
        FaultCluster.Options.of(opened, ZONES.size())
            .withPdMembers(ZONES.size())
            .withArguments(FaultCluster.Options.LOSE_UNSYNCED_WRITES)
            .withClocks(clocks);
    try (NamespaceNetwork network = opened.get();
        FaultSession session = FaultSession.start(data, options)) {
      FaultCluster cluster = session.cluster();
      Path password = Files.writeString(data.resolve("password"), PASSWORD);
      List<String> servers =
          ZONES.stream().map(zone -> cluster.addSqlServer(zone, password).address()).toList();
      try (SqlWorkers workers = new SqlWorkers(servers, PASSWORD)) {
        ListAppendLoad lists = new ListAppendLoad(workers);
        SqlBank bank = new SqlBank(workers);
        SchemaChangeLoad schemas = new SchemaChangeLoad(workers);
        ListAppendLoad.TABLES.forEach(session::splitTable);
        session.splitTable("bank.journal");
        network.delay(ONE_WAY_DELAY);
        // A stale read fails if its snapshot precedes the table.
        FaultSession.repeatFor(BETWEEN_FAULTS, () -> {});
        lists.start();
        bank.start(1);
        schemas.start();
        int faults = injectFaults(new Nemesis(cluster, network, clocks, seed), workers);
        workers.stop();

        long unknown = lists.verify();
        bank.verify();
        System.out.printf(
            "%d commits, %d faults, %d schema changes, %d unknown outcomes that took effect%n",
            workers.commits(), faults, schemas.verify(), unknown);
        assertThat(unknown).as("unknown outcomes that took effect").isPositive();
      }
    }
  }

  private static int injectFaults(Nemesis nemesis, SqlWorkers workers) throws Exception {
    long start = System.nanoTime();
    List<Nemesis.Period> faults = new ArrayList<>();
    try {
      while (true) {
        workers.awaitCommits(COMMITS_AFTER_FAULT);
        FaultSession.repeatFor(BETWEEN_FAULTS, () -> {});
        if (workers.commits() >= COMMITS && nemesis.hasInjectedEveryType()) {
          return faults.size();
        }
        Nemesis.Period fault = nemesis.injectNext();
        faults.add(fault);
        System.out.printf(
            "%tT %s: %d commits, errors %s%n",
            System.currentTimeMillis(), fault.name(), workers.commits(), workers.errors());
      }
    } finally {
      Files.writeString(
          Path.of("target/jepsen.svg"),
          ThroughputPlot.draw(start, System.nanoTime(), workers.commitTimes(), faults));
    }
  }
}
