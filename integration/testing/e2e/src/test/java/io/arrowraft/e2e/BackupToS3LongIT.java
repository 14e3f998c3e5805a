package io.arrowraft.e2e;

import static io.arrowraft.testkit.Waiting.awaitCondition;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.StoredRow;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.DataType;
import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.RunningProgram;
import io.arrowraft.testkit.SourceTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kills and resumes encrypted backups to S3, their log and a restore, during bank transfers. */
@Tag("nightly")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class BackupToS3LongIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String LOCATION = "s3://" + SeaweedFs.BUCKET + "/bank";
  private static final String CHECKPOINT = "bank/backup-000001.unfinished";
  private static final int ACCOUNTS = 100;

  /** Documents of 100 kB. The last region is large enough for a multipart upload. */
  private static final int DOCUMENTS = 80;

  private final SplittableRandom random = new SplittableRandom(1);
  private final List<RunningProgram> processes = new ArrayList<>();
  private SeaweedFs s3;
  private AsyncClient bank;
  private TableHandle accounts;
  @TempDir private Path data;

  @AfterEach
  void stopProcesses() {
    processes.forEach(RunningProgram::close);
  }

  @Test
  void killedBackupAndRestoreResumeAndReproduceTheSnapshot() throws Exception {
    String key = "--key-file=" + Files.writeString(data.resolve("key"), "a1".repeat(32));
    String wrongKey = "--key-file=" + Files.writeString(data.resolve("wrong"), "b2".repeat(32));
    try (SeaweedFs server = SeaweedFs.start(data.resolve("s3"));
        LocalCluster source = LocalCluster.start(data.resolve("source"), 3);
        AsyncClient client = AsyncClient.connect(ClientOptions.of(source.pdAddress()))) {
      s3 = server;
      bank = client;
      createBank();
      String from = "--pd=" + source.pdAddress();

      RunningProgram backup = start("backup", key, from, "--parquet", "--rate-limit=64KiB");
      transferUntil(backup, () -> s3.size(CHECKPOINT) > 0);
      int withoutFiles = s3.size(CHECKPOINT);
      transferUntil(backup, () -> s3.size(CHECKPOINT) > withoutFiles);
      backup.kill();
      Timestamp killed = client.await(client.timestamp());
      source.kill("store-1");
      assertThat(run(0, "backup", key, from, "--parquet")).contains("Resuming", "backup 1", "full");
      assertThat(lastBackup()).isLessThan(killed);
      assertThat(run(0, "backup", key, from)).contains("backup 2", "incremental");
      transfer();

      try (LocalCluster target = LocalCluster.start(data.resolve("target"), 1);
          AsyncClient restored = AsyncClient.connect(ClientOptions.of(target.pdAddress()))) {
        String to = "--pd=" + target.pdAddress();
        assertThat(run(1, "restore", wrongKey, to)).contains("does not decrypt");

        RunningProgram restore = start("restore", key, to, "--rate-limit=512KiB");
        transferUntil(
            restore,
            () ->
                restored.await(restored.backupStatus().jobs()).stream()
                    .anyMatch(
                        job -> job.phase().equals("restoring keys") && job.done() > 2 * ACCOUNTS));
        restore.kill();
        assertThat(restored.await(restored.tables().tables())).isEmpty();
        assertThat(run(0, "restore", key, to))
            .containsPattern("Resuming the restore after 2\\d\\d keys");

        assertRestored(restored, lastBackup());
      }
    }
    assertLogsOmitTheSecret();
  }

  @Test
  void pointInTimeRestoreEqualsTheSourceAlthoughTheLogWasKilledAtThatTime() throws Exception {
    String key = "--key-file=" + Files.writeString(data.resolve("key"), "a1".repeat(32));
    try (SeaweedFs server = SeaweedFs.start(data.resolve("s3"));
        LocalCluster source = LocalCluster.start(data.resolve("source"), 1);
        AsyncClient client = AsyncClient.connect(ClientOptions.of(source.pdAddress()))) {
      s3 = server;
      bank = client;
      createBank();
      String from = "--pd=" + source.pdAddress();

      RunningProgram log = start("backup log", key, from, "--interval=1s");
      transferUntil(log, () -> output().contains("The log has reached"));
      log.kill();
      for (int i = 0; i < 20; i++) {
        transfer();
      }
      long millis = client.await(client.timestamp()).physicalMillis();
      Timestamp at = new Timestamp(Timestamps.lastOf(millis));
      client.await(client.transactions().after(at));
      String time = "--at=" + Instant.ofEpochMilli(millis);
      assertThat(run(1, "restore", key, time, "--check")).contains("Select a restorable time");
      transferUntil(
          start("backup log", key, from, "--interval=1s"),
          () -> output().contains("The log has reached"));
      assertThat(run(0, "backup", key, from, "--full")).contains("backup 2");
      assertThat(run(0, "backup prune", key, "--keep=7d")).contains("Deleted no backups");

      try (LocalCluster target = LocalCluster.start(data.resolve("target"), 1);
          AsyncClient restored = AsyncClient.connect(ClientOptions.of(target.pdAddress()))) {
        assertThat(run(0, "restore", key, time, "--pd=" + target.pdAddress()))
            .contains("backup 1 and the log up to " + Timestamps.describe(at.value()));
        assertRestored(restored, at);
      }
      assertThat(run(0, "backup prune", key, "--keep=0s")).contains("Deleted the backups [1]");
      assertThat(run(0, "backup log", key, "--status"))
          .contains("Restorable with --at: " + Timestamps.describe(lastBackup().value()));
    }
    assertLogsOmitTheSecret();
  }

  private void assertRestored(AsyncClient restored, Timestamp at) {
    Timestamp now = restored.await(restored.timestamp());
    for (RowQuery query : List.of(RowQuery.all(), RowQuery.byIndex("by_balance"))) {
      List<Row> rows = rows(restored, "bank.accounts", query, now);
      assertThat(rows)
          .isEqualTo(rows(bank, "bank.accounts", query, at))
          .isNotEqualTo(rows(bank, "bank.accounts", query, bank.await(bank.timestamp())));
      assertThat(rows.stream().mapToLong(row -> row.getLong("balance")).sum())
          .isEqualTo(100L * ACCOUNTS);
    }
    TableHandle original = bank.await(bank.tables().open("bank.documents"));
    TableHandle copy = restored.await(restored.tables().open("bank.documents"));
    for (long id = 0; id < DOCUMENTS; id++) {
      assertThat(restored.await(copy.get(restored.snapshotAt(now), id)))
          .isPresent()
          .isEqualTo(bank.await(original.get(bank.snapshotAt(at), id)));
    }
  }

  private void assertLogsOmitTheSecret() throws IOException {
    try (Stream<Path> files = Files.walk(data)) {
      assertThat(
              files.filter(
                  file -> file.toString().endsWith(".log") && !file.startsWith(data.resolve("s3"))))
          .anyMatch(file -> file.startsWith(data.resolve("source")))
          .noneMatch(file -> read(file).contains(SeaweedFs.SECRET));
    }
  }

  private Timestamp lastBackup() {
    return bank.await(bank.backupStatus().lastBackup()).orElseThrow().timestamp();
  }

  private void createBank() {
    accounts =
        create(
            TableDefinition.named("bank.accounts")
                .required("id", DataType.BIGINT)
                .required("balance", DataType.BIGINT)
                .primaryKey("id")
                .index("by_balance", "balance"));
    bank.await(
        accounts
            .autoCommit()
            .insertAll(
                LongStream.range(0, ACCOUNTS).mapToObj(id -> accounts.row(id, 100L)).toList()));
    TableHandle documents =
        create(
            TableDefinition.named("bank.documents")
                .required("id", DataType.BIGINT)
                .required("scan", DataType.BINARY)
                .primaryKey("id"));
    bank.await(
        bank.split(
            KeySpace.TRANSACTIONAL,
            List.of(accounts.rowKey(50L), documents.rowKey(2L), documents.rowKey(10L))));
    for (long id = 0; id < DOCUMENTS; id++) {
      byte[] scan = new byte[100_000];
      random.nextBytes(scan);
      bank.await(documents.autoCommit().insert(documents.row(id, scan)));
    }
  }

  private TableHandle create(TableDefinition.Builder table) {
    return bank.tables().handle(bank.await(bank.tables().createTable(table.build())));
  }

  private void transfer() {
    long from = random.nextLong(ACCOUNTS);
    long amount = 1 + random.nextLong(50);
    bank.transact(
        transaction -> {
          for (long id : List.of(from, (from + ACCOUNTS / 2) % ACCOUNTS)) {
            long balance =
                bank.await(accounts.get(transaction, id)).orElseThrow().getLong("balance");
            bank.await(
                accounts.update(
                    transaction, accounts.row(id, balance + (id == from ? -amount : amount))));
          }
          return null;
        });
  }

  private void transferUntil(RunningProgram running, BooleanSupplier condition) {
    awaitCondition(
        "the command's progress",
        TIMEOUT,
        () -> {
          transfer();
          return !running.isAlive() || condition.getAsBoolean()
              ? Optional.empty()
              : Optional.of(output());
        });
    assertThat(running.isAlive()).as(output()).isTrue();
  }

  private static List<Row> rows(AsyncClient client, String name, RowQuery query, Timestamp at) {
    TableHandle table = client.await(client.tables().open(name));
    return client.await(table.scan(client.snapshotAt(at), query, 2 * ACCOUNTS)).rows().stream()
        .map(StoredRow::row)
        .toList();
  }

  private RunningProgram start(String name, String... options) throws IOException {
    List<String> command = new ArrayList<>(List.of(SourceTree.launcher().toString()));
    command.addAll(List.of(name.split(" ")));
    command.add(LOCATION);
    command.addAll(List.of(options));
    command.addAll(s3.options());
    processes.add(
        Program.of(command)
            .withEnvironment(SeaweedFs.CREDENTIALS)
            .withLog(data.resolve(processes.size() + ".log"))
            .start());
    return processes.get(processes.size() - 1);
  }

  private String run(int exitCode, String name, String... options) throws IOException {
    RunningProgram process = start(name, options);
    awaitCondition(
        "the command's exit",
        TIMEOUT,
        () -> {
          transfer();
          return process.isAlive() ? Optional.of(output()) : Optional.empty();
        });
    return process.awaitExit().exitedWith(exitCode);
  }

  /** Returns the output of the last command. */
  private String output() {
    return read(data.resolve((processes.size() - 1) + ".log"));
  }

  private static String read(Path file) {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
