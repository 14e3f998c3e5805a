package io.arrowraft.cli.replicate;

import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.record.SchemaRecords;
import io.arrowraft.cli.ArrowraftCommand;
import io.arrowraft.cli.Commands;
import io.arrowraft.client.error.LockConflictException;
import io.arrowraft.client.error.RoutingException;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.StoredRow;
import io.arrowraft.sql.replicate.source.SourceAddress;
import io.arrowraft.sql.replicate.source.SourceAddress.SslMode;
import io.arrowraft.sql.replicate.source.SourceException;
import io.arrowraft.sql.replicate.source.SourcePosition;
import io.arrowraft.sql.replicate.source.SourceServer;
import io.arrowraft.sql.replicate.state.ReplicaCatalog;
import io.arrowraft.sql.replicate.state.ReplicaTable;
import io.arrowraft.sql.replicate.state.ReplicaTable.Phase;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.testkit.ChildJvm;
import io.arrowraft.testkit.FreePorts;
import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.ProgramResult;
import io.arrowraft.testkit.ReferenceServer;
import io.arrowraft.testkit.RunningProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills the replicating process, the store and the source under sysbench, TPC-C, DDL and transfers
 * between two tables. Every snapshot that has both tables must have all the money, and every
 * snapshot in Spark must satisfy TPC-C's conditions.
 */
@Tag("nightly")
class ReplicationKillIT {
  private static final int ACCOUNTS = 20;
  private static final int TABLES = 12;
  private static final Duration WAIT_MAX = Duration.ofMinutes(8);

  @TempDir private Path directory;
  private final List<RunningProgram> processes = new ArrayList<>();
  private final List<RunningProgram> commands = new ArrayList<>();
  private final Set<Long> totals = ConcurrentHashMap.newKeySet();
  private final AtomicLong snapshots = new AtomicLong();
  private final List<List<String>> sparkSnapshots = new CopyOnWriteArrayList<>();
  private final AtomicBoolean ended = new AtomicBoolean();
  private ReferenceServer server;
  private AsyncClient client;

  @AfterEach
  void stop() throws InterruptedException {
    ended.set(true);
    processes.forEach(RunningProgram::kill);
    if (server != null) {
      server.kill();
    }
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void everySnapshotIsAStateOfTheSource() throws Exception {
    server = ReferenceServer.newMySql("--gtid-mode=ON", "--enforce-gtid-consistency=ON");
    String pd = "--pd=127.0.0.1:" + FreePorts.one();
    arrowraft(
        "pd",
        "--port=" + pd.substring(pd.indexOf(':') + 1),
        "--data=" + directory.resolve("pd"),
        "--replicas=1");
    String[] runStore = {
      "store",
      "run",
      pd,
      "--address=127.0.0.1:" + FreePorts.one(),
      "--status-address=127.0.0.1:0",
      "--data=" + directory.resolve("store")
    };
    RunningProgram store = arrowraft(runStore);
    makeSourceDurable();
    run(
        "CREATE DATABASE bank",
        "CREATE TABLE bank.checking (id INT PRIMARY KEY, balance BIGINT)",
        "CREATE TABLE bank.transit LIKE bank.checking",
        IntStream.range(0, ACCOUNTS)
            .mapToObj("(%d, 100)"::formatted)
            .collect(Collectors.joining(", ", "INSERT INTO bank.checking VALUES ", "")),
        "INSERT INTO bank.transit SELECT id, 0 FROM bank.checking");
    assertThat(sysbench("prepare").exitsWithin(WAIT_MAX)).isTrue();
    Program.installed("go")
        .in(directory)
        .withEnvironment(Map.of("GOBIN", directory.toString()))
        .runOrSkip("install", "github.com/pingcap/go-tpc/cmd/go-tpc@v1.0.12");
    assertThat(tpcc("prepare", "--threads=2", "--no-check").exitsWithin(WAIT_MAX)).isTrue();
    List<RunningProgram> load = startLoad();
    awaitWhileRunning("the store is up", () -> log().lines().filter("ready"::equals).count() == 2);
    String url = "mysql://root@127.0.0.1:" + server.port() + "/bank";
    String pdAddress = pd.substring("--pd=".length());
    try (AsyncClient connected = AsyncClient.connect(ClientOptions.of(pdAddress));
        TpccConditions conditions = new TpccConditions(pdAddress, "bank")) {
      client = connected;
      CompletableFuture<Void> transfers = repeat(this::transfer);
      CompletableFuture<Void> checks = repeat(this::checkSnapshot);

      // Tables are copied in the order of their names, so each workload gets two snapshots.
      RunningProgram replicator = replicate("replicate", url, pd, "--threads=1");
      awaitWhileRunning("some tables are copied", () -> phase("district") == Phase.STAGED);
      replicator.kill();
      assertThat(List.of(phase("transit"), phase("warehouse"))).containsOnly(Phase.COPYING);
      CompletableFuture<Void> sparkChecks =
          repeat(
              () -> {
                if (phase("warehouse") == Phase.LIVE) {
                  conditions.check().ifPresent(sparkSnapshots::add);
                }
              });
      replicator = replicate("replicate", url, pd);
      awaitCurrent();

      run(
          "ALTER TABLE bank.checking ADD note VARCHAR(9) DEFAULT 'new', ADD INDEX (balance)",
          "ALTER TABLE bank.orders ADD note VARCHAR(9) DEFAULT 'new'",
          "ALTER TABLE bank.sbtest1 ADD INDEX (pad)");
      awaitWhileRunning(
          "an index is being built",
          () -> catalog().tables().get("sbtest1").table().schema().evolution().lastIndexId() > 1);
      replicator.kill();
      replicator = replicate("replicate", url, pd);
      awaitCurrent();

      store.kill();
      arrowraft(runStore);
      awaitWhileRunning(
          "the store is up again", () -> log().lines().filter("ready"::equals).count() == 3);
      run(
          "ALTER TABLE bank.transit ADD created DATETIME(6) DEFAULT CURRENT_TIMESTAMP(6)",
          "ALTER TABLE bank.district ADD created DATETIME(6) DEFAULT CURRENT_TIMESTAMP(6)");
      awaitCurrent();

      server.kill();
      load.forEach(RunningProgram::kill);
      server.restart();
      makeSourceDurable();
      load = startLoad();
      awaitCurrent();
      assertThat(Commands.run(0, "replicate", "verify", url, pd))
          .contains("sbtest1: equal, 20,000 rows", "transit: equal", "order_line: equal");
      assertThat(Commands.run(0, "replicate", "status", pd)).contains("Lag", "12 of 12 live");

      ended.set(true);
      load.forEach(RunningProgram::kill);
      CompletableFuture.allOf(transfers, checks, sparkChecks)
          .get(WAIT_MAX.toSeconds(), TimeUnit.SECONDS);
      assertThat(totals).as("totals of %s snapshots", snapshots).containsExactly(100L * ACCOUNTS);
      assertThat(sparkSnapshots)
          .allSatisfy(
              outcomes ->
                  assertThat(outcomes).hasSize(11).allMatch(each -> each.endsWith("holds")));
      try (SourceServer source = connect()) {
        long orders = Long.parseLong(source.value("SELECT count(*) - 30000 FROM bank.orders"));
        assertThat(orders).as("new orders").isGreaterThan(100);
        System.out.printf(
            "Checked %s snapshots of the transfers, and %d of TPC-C with %d new orders%n",
            snapshots, sparkSnapshots.size(), orders);
      }
      assertThat(Commands.run(0, "replicate", "promote", url, pd))
          .contains("12 tables in bank are writable");
      assertThat(replicator.exitsWithin(WAIT_MAX)).isTrue();
      assertThat(log())
          .contains("Table transit is hidden", "will retry", "promoted")
          .doesNotContain("Table sbtest1 is hidden", "Table checking is hidden");
    }
  }

  private RunningProgram start(Program program) {
    RunningProgram process =
        program.withLog(directory.resolve("log")).withTimeout(WAIT_MAX).start();
    processes.add(process);
    return process;
  }

  private String log() throws IOException {
    return Files.readString(directory.resolve("log"));
  }

  private RunningProgram arrowraft(String... arguments) {
    RunningProgram process =
        start(
            ChildJvm.of(ArrowraftCommand.class, "-Xmx768m", "-XX:+UseSerialGC")
                .withArguments(List.of(arguments)));
    commands.add(process);
    return process;
  }

  /** On a busy machine, the first request of a new JVM can time out, and the command then exits. */
  private RunningProgram replicate(String... arguments) throws Exception {
    for (int attempt = 1; ; attempt++) {
      int offset = log().length();
      RunningProgram process = arrowraft(arguments);
      commands.remove(process);
      awaitWhileRunning(
          "the command starts",
          () -> !process.isAlive() || log().indexOf("Replicating ", offset) >= 0);
      if (process.isAlive() || attempt == 5) {
        commands.add(process);
        return process;
      }
    }
  }

  private RunningProgram sysbench(String command) throws IOException {
    return start(
        Program.of(
            "sysbench",
            "oltp_write_only",
            "--mysql-host=127.0.0.1",
            "--mysql-port=" + server.port(),
            "--mysql-user=root",
            "--mysql-db=bank",
            "--table-size=20000",
            "--rate=20",
            "--time=0",
            "--mysql-ignore-errors=all",
            command));
  }

  private RunningProgram tpcc(String... arguments) {
    return start(
        Program.of(
                directory.resolve("go-tpc"),
                "tpcc",
                "--db=bank",
                "--warehouses=1",
                "--interval=24h",
                "--port=" + server.port())
            .withArguments(List.of(arguments)));
  }

  /** With think times, the terminals of TPC-C run about five transactions per second. */
  private List<RunningProgram> startLoad() throws IOException {
    return List.of(sysbench("run"), tpcc("run", "--threads=100", "--wait", "--ignore-error"));
  }

  private SourceServer connect() {
    return new SourceServer(
        new SourceAddress(
            "127.0.0.1", server.port(), "bank", "root", "", SslMode.DISABLED, Optional.empty()));
  }

  private void run(String... statements) {
    try (SourceServer source = connect()) {
      Stream.of(statements).forEach(source::query);
    }
  }

  /** Otherwise, the killed server could lose transactions that are in its binlog. */
  private void makeSourceDurable() {
    run("SET GLOBAL innodb_flush_log_at_trx_commit = 2");
  }

  /** Repeats a step until the test ends. A step may fail because a process is down. */
  private CompletableFuture<Void> repeat(Runnable step) {
    return CompletableFuture.runAsync(
        () -> {
          while (!ended.get()) {
            try {
              step.run();
            } catch (SourceException | RoutingException | LockConflictException down) {
              LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(500));
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
          }
        },
        task -> new Thread(task).start());
  }

  private void transfer() {
    String update =
        "UPDATE bank.%s SET balance = balance + %d WHERE id = "
            + ThreadLocalRandom.current().nextInt(ACCOUNTS);
    run("BEGIN", update.formatted("checking", -1), update.formatted("transit", 1), "COMMIT");
  }

  private void checkSnapshot() {
    SnapshotReader snapshot = client.awaitRead(client.snapshot());
    long total = 0;
    for (String name : List.of("checking", "transit")) {
      Optional<TableSchema> table =
          client.awaitRead(SchemaRecords.find(snapshot, new TableName("bank", name)));
      if (table.isEmpty()) {
        return;
      }
      for (StoredRow row :
          client
              .awaitRead(
                  client.tables().handle(table.get()).scan(snapshot, RowQuery.all(), 2 * ACCOUNTS))
              .rows()) {
        total += (Long) row.row().get(1);
      }
    }
    totals.add(total);
    snapshots.incrementAndGet();
  }

  private ReplicaCatalog catalog() {
    return ReplicaCatalog.get(client, client.await(client.snapshot()), "bank");
  }

  private Phase phase(String table) {
    return ReplicaCatalog.find(client, client.await(client.snapshot()), "bank")
        .map(found -> found.tables().get(table))
        .map(ReplicaTable::phase)
        .orElse(Phase.COPYING);
  }

  /** Waits until all tables are live and current, and some more snapshots have been checked. */
  private void awaitCurrent() throws Exception {
    SourcePosition end;
    try (SourceServer source = connect()) {
      end = source.position();
    }
    awaitWhileRunning(
        "the replica is current",
        () -> {
          ReplicaCatalog now = catalog();
          return now.state().position().contains(end)
              && ReplicaTable.in(Phase.LIVE, now.tables()).size() == TABLES;
        });
    long checked = snapshots.get();
    int checkedBySpark = sparkSnapshots.size();
    awaitWhileRunning(
        "snapshots are checked",
        () -> snapshots.get() >= checked + 20 && sparkSnapshots.size() >= checkedBySpark + 2);
  }

  /** Waits for a condition, and fails as soon as one of Arrowraft's commands does. */
  private void awaitWhileRunning(String what, Callable<Boolean> condition) throws IOException {
    try {
      await(what, WAIT_MAX)
          .pollInterval(Duration.ofMillis(30))
          .failFast(() -> assertNoCommandFailed())
          .until(condition);
    } catch (ConditionTimeoutException timeout) {
      throw new AssertionError(log(), timeout);
    }
  }

  private void assertNoCommandFailed() {
    for (RunningProgram command : commands) {
      if (!command.isAlive()) {
        ProgramResult result = command.awaitExit();
        assertThat(result.exitCode()).as("%s", result.output()).isNotIn(1, 2);
      }
    }
  }
}
