package io.arrowraft.sql.replicate;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.replicate.source.SourceAddress;
import io.arrowraft.sql.replicate.source.SourceAddress.SslMode;
import io.arrowraft.sql.replicate.source.SourcePosition;
import io.arrowraft.sql.replicate.source.SourceServer;
import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.ReferenceServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Measures how fast this replica and MySQL's own apply the same backlog of sysbench, one after the
 * other, and the lag at half the lower rate. It asserts only equality, and writes the figures to
 * {@code target/replication-rate.txt}. For meaningful ones, use an idle machine, the C2 compiler
 * and {@code -Dreplicate.transactions=100000}.
 */
@Tag("nightly")
class ReplicationRateIT {
  private static final int TRANSACTIONS = Integer.getInteger("replicate.transactions", 5_000);

  /** Two updates, a delete and an insert. */
  private static final int ROWS_PER_TRANSACTION = 4;

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void appliesABacklogOfSysbench() throws Exception {
    ReferenceServer primary =
        ReferenceServer.newMySql(
            "--gtid-mode=ON", "--enforce-gtid-consistency=ON", "--sync-binlog=0");
    ReferenceServer standby =
        ReferenceServer.newMySql(
            "--gtid-mode=ON", "--enforce-gtid-consistency=ON", "--server-id=2", "--skip-log-bin");
    try (ReplicatedDatabase db = new ReplicatedDatabase(primary);
        SourceServer mysql =
            new SourceServer(
                new SourceAddress(
                    "127.0.0.1",
                    standby.port(),
                    db.database,
                    "root",
                    "",
                    SslMode.DISABLED,
                    Optional.empty()))) {
      sysbench(primary, db, "prepare");
      mysql.query(
          "CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_USER = 'root', SOURCE_AUTO_POSITION = 1, SOURCE_PORT = "
              + primary.port());
      db.start();
      db.awaitCurrent();
      double ours = 0;
      double theirs = 0;
      // The first round warms both up.
      for (int round = 0; round < 2; round++) {
        db.stop();
        sysbench(primary, db, "--events=" + TRANSACTIONS, "--time=0", "run");
        long start = System.nanoTime();
        mysql.query("START REPLICA");
        String wait =
            "SELECT wait_for_executed_gtid_set('" + db.source().position().text() + "', 1)";
        db.await("MySQL's replica is current", () -> mysql.value(wait).equals("0"));
        theirs = rate(start);
        mysql.query("STOP REPLICA");
        start = System.nanoTime();
        db.start();
        db.awaitCurrent();
        ours = rate(start);
      }
      long half =
          Math.max(1, (long) (Math.min(10_000, Math.min(ours, theirs)) / 2 / ROWS_PER_TRANSACTION));
      FutureTask<String> load =
          new FutureTask<>(
              () ->
                  sysbench(
                      primary,
                      db,
                      "--rate=" + half,
                      "--time=" + Math.max(5, TRANSACTIONS / 2_000),
                      "run"));
      new Thread(load).start();
      List<Long> lags = new ArrayList<>();
      while (!load.isDone()) {
        SourcePosition end = db.source().position();
        long start = System.nanoTime();
        db.await(
            "the position is reached",
            () -> db.catalog().orElseThrow().state().position().contains(end));
        lags.add(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
      }
      load.get();
      Collections.sort(lags);
      Files.writeString(
          Path.of("target", "replication-rate.txt"),
          String.format(
              Locale.ROOT,
              "Row changes per second: %.0f; MySQL's replica: %.0f. Lag at %d per second: median %d ms, maximum %d ms, %d samples.%n",
              ours,
              theirs,
              half * ROWS_PER_TRANSACTION,
              lags.get(lags.size() / 2),
              lags.get(lags.size() - 1),
              lags.size()));
      assertThat(db.verify()).hasSize(1).allMatch(Verification.Compared::isEqual);
      assertThat(db.takeCopiedAgain()).isEmpty();
    } finally {
      primary.kill();
      standby.kill();
    }
  }

  private static double rate(long startNanos) {
    return 1e9 * TRANSACTIONS * ROWS_PER_TRANSACTION / (System.nanoTime() - startNanos);
  }

  private static String sysbench(ReferenceServer server, ReplicatedDatabase db, String... arguments)
      throws Exception {
    Stream<String> common =
        Stream.of(
            "oltp_write_only",
            "--mysql-host=127.0.0.1",
            "--mysql-port=" + server.port(),
            "--mysql-user=root",
            "--mysql-db=" + db.database,
            "--table-size=110000",
            "--rand-type=uniform",
            "--threads=4");
    return Program.installed("sysbench")
        .run(Stream.concat(common, Stream.of(arguments)).toArray())
        .success();
  }
}
