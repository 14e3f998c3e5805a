package io.arrowraft.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.backup.directory.BackupDirectory;
import io.arrowraft.backup.directory.BackupFolder;
import io.arrowraft.backup.directory.BackupSummary;
import io.arrowraft.backup.directory.Manifest;
import io.arrowraft.backup.format.BackupPart;
import io.arrowraft.backup.format.KeyDigest;
import io.arrowraft.backup.format.PartId;
import io.arrowraft.backup.format.SavedRawPair;
import io.arrowraft.backup.job.BackupListener;
import io.arrowraft.backup.job.RestoreOptions;
import io.arrowraft.backup.job.RowFormat;
import io.arrowraft.backup.restore.Restore;
import io.arrowraft.backup.task.RestoreRecord;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.name.NameMatching;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.catalog.user.UserAccount;
import io.arrowraft.catalog.user.UserAccounts;
import io.arrowraft.catalog.view.ViewDefinition;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.raw.AsyncRawClient;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.DataType;
import io.arrowraft.table.Partitioning;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.TableName;
import io.arrowraft.table.row.TableKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the checks that a restore performs, and resuming and aborting a restore. */
class RestoreTest extends BackupRestoreFixture {
  private static final RestoreOptions IN_STEPS = NEWEST.withCheckpointBytes(4096);

  @BeforeAll
  static void startClusters(@TempDir Path data) {
    start(data, 3);
  }

  @Test
  void reportsCorruptAndMissingFilesBeforeRestoringAnything() throws IOException {
    BackupBankWorkload bank = new BackupBankWorkload(source, "damaged");
    backup();
    bank.transfer();
    backup();
    List<KeyValue> before = everything();
    Path missing = files("backup-000001").get(1);
    Path corrupt = files("backup-000002").get(0);
    Files.delete(missing);
    flipABit(corrupt);
    assertThatThrownBy(this::restore)
        .hasMessageContainingAll(missing + " is missing", corrupt + " is corrupt");

    for (String name : List.of("SHA256SUMS", "manifest.json")) {
      Path file = directory.resolve("backup-000001").resolve(name);
      flipABit(file);
      assertThatThrownBy(this::restore).hasMessageContaining(file + " is corrupt");
    }
    Files.move(directory.resolve("backup-000001"), directory.resolve("elsewhere"));
    assertThatThrownBy(this::restore).hasMessageContaining("backup-000001 is missing");
    Backup.run(source.client(), directory.resolve("other"), SMALL_FILES, BackupListener.SILENT);
    Files.move(directory.resolve("other/backup-000001"), directory.resolve("backup-000001"));
    assertThatThrownBy(this::restore)
        .hasMessageContaining("is not the backup that backup 2 depends on");
    assertThat(everything()).isEqualTo(before);
  }

  @Test
  void restoresViewsAndPartitionedTablesUnlessATableHasTheNameOfAView() {
    AsyncClient from = source.client();
    AsyncClient to = target.client();
    TableName name = new TableName("viewed", "recent");
    ViewDefinition view =
        new ViewDefinition(
            "SELECT * FROM events",
            "{}",
            List.of(),
            Optional.empty(),
            Optional.empty(),
            List.of("viewed"),
            Map.of(),
            Map.of());
    from.await(from.tables().views().create(name, view, NameMatching.EXACT));
    TableDefinition events =
        TableDefinition.named("viewed.events")
            .column("p", DataType.STRING)
            .index("by_p", "p")
            .properties(Map.of(Partitioning.Kind.PARTITIONED.property(), "p"))
            .build();
    TableHandle table = from.tables().handle(from.await(from.tables().createTable(events)));
    for (String partition : new String[] {"b", null, "b", "a"}) {
      from.await(table.autoCommit().insert(table.row(new Object[] {partition})));
    }
    Timestamp at = source.now();
    backup(SMALL_FILES.withFormat(RowFormat.PARQUET), BackupListener.SILENT);
    target.numbers("viewed.recent", 1);
    assertThatThrownBy(this::restore).hasMessageContaining("already has viewed.recent");
    to.await(to.tables().dropTable("viewed.recent"));
    restore();
    assertRestoredAsOf(at);
    assertThat(to.await(to.tables().views().find(to.await(to.snapshot()), name))).contains(view);
  }

  @Test
  void restoresUsersOnlyIntoAClusterWithoutUsers() {
    AsyncClient from = source.client();
    AsyncClient to = target.client();
    UserAccount ann =
        new UserAccount(
            "ann/1",
            7,
            Optional.of(
                new UserAccount.PasswordHash(5, Bytes.ofUtf8("salt"), Bytes.ofUtf8("hash"))),
            Set.of(new UserAccount.Grant("shop", "", "SELECT")));
    from.await(from.tables().users().change(users -> users.put(ann.name(), ann)));
    backup(SMALL_FILES, BackupListener.SILENT);
    restore();
    UserAccounts restored = to.tables().users();
    assertThat(to.await(restored.read(to.await(to.snapshot()))).users().values())
        .containsExactly(ann);

    to.await(
        to.retrying(
            transaction -> restored.restore(transaction, Map.of("bob", Bytes.ofUtf8("x")))));
    assertThat(to.await(restored.read(to.await(to.snapshot()))).users().values())
        .containsExactly(ann);
  }

  @Test
  void restoredTableEnforcesItsConstraintsAndContinuesItsIdentityValues() {
    AsyncClient from = source.client();
    AsyncClient to = target.client();
    TableDefinition orders =
        TableDefinition.named("checked.orders")
            .identity("number", DataType.BIGINT, 100, 10)
            .column("quantity", DataType.INTEGER)
            .generated("twice", DataType.INTEGER, RowExpression.column("quantity").times(2))
            .check("small", RowExpression.column("twice").lessThan(10))
            .build();
    TableHandle table = from.tables().handle(from.await(from.tables().createTable(orders)));
    from.await(table.autoCommit().insert(table.row(null, 1, null)));
    backup();
    restore();

    TableHandle restored = target.open("checked.orders");
    assertThatThrownBy(() -> to.await(restored.autoCommit().insert(restored.row(null, 5, null))))
        .hasMessageContaining("constraint small");
    to.await(restored.autoCommit().insert(restored.row(null, 2, null)));
    assertThat(to.await(restored.scan(to.await(to.snapshot()), RowQuery.all(), 9)).rows())
        .map(stored -> stored.row().values())
        .containsExactly(List.of(100L, 1, 2), List.of(100_110L, 2, 4));
  }

  @Test
  void rejectsABackupWithFewerRowsThanItsManifestRecords() throws IOException {
    source.numbers("counted.numbers", 20);
    backup();
    BackupFolder folder = new BackupDirectory(storage()).folder(1);
    Manifest manifest = folder.checkedManifest();
    Files.delete(directory.resolve("backup-000001/manifest.json"));
    folder.commit(
        manifest.withParts(
            manifest.parts().stream()
                .map(
                    part ->
                        part.id().kind() == PartId.Kind.ROWS
                            ? new BackupPart(part.id(), true, new KeyDigest(21, 0), part.files())
                            : part)
                .toList()));

    folder.seal();

    String[] problem = {"records 21 entries for tables/counted.numbers", "its files contain 20"};
    assertThatThrownBy(() -> Restore.check(storage(), NEWEST, BackupListener.SILENT))
        .hasMessageContainingAll(problem);
    assertThatThrownBy(this::restore).hasMessageContainingAll(problem);
    assertThatThrownBy(this::restore).hasMessageContainingAll(problem);
    assertThat(target.tables()).isEmpty();
  }

  @Test
  void rejectsARestoreWhoseRowsAreMissingFromTheCluster() {
    source.numbers("vanished.numbers", 300);
    backup();
    assertThatThrownBy(() -> restore(IN_STEPS, RecordingBackupListener.failingAt(200)))
        .hasMessageContaining("interrupted");
    target
        .client()
        .transact(
            transaction -> {
              RestoreRecord restore = target.await(RestoreRecord.find(transaction)).orElseThrow();
              long table = restore.tableIds().values().iterator().next();
              transaction.delete(Bytes.wrap(TableKeys.rowKey(table, 0)));
              return null;
            });

    assertThatThrownBy(this::restore)
        .hasMessageContainingAll("records 300 entries", "the cluster contains 299");
    assertThat(target.tables()).isEmpty();
  }

  @Test
  void backupFilesAreAccessibleOnlyToTheFileOwner() throws IOException {
    source.numbers("secret.numbers", 3);
    source.put(pairs("key", 2));
    Path nested = directory.resolve("new/backups");
    Backup.run(source.client(), nested, SMALL_FILES, BackupListener.SILENT);
    Backup.run(
        source.client(),
        nested,
        SMALL_FILES.withFull(true).withFormat(RowFormat.PARQUET),
        BackupListener.SILENT);

    try (Stream<Path> all = Files.walk(nested.getParent())) {
      assertThat(all)
          .anyMatch(file -> file.toString().endsWith(".parquet"))
          .allSatisfy(
              file ->
                  assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                      .as("%s", file)
                      .endsWith("------"));
    }
  }

  @Test
  void rejectsAnUnsupportedUrlAsTheDirectory() {
    Path url = Path.of("hdfs://host/x");
    assertThatThrownBy(() -> Backup.run(source.client(), url, SMALL_FILES, BackupListener.SILENT))
        .hasMessageContaining("is not supported");
    assertThat(Path.of("hdfs:")).doesNotExist();
  }

  /** Returns the pairs of all tables, published or not, and the table ID counter. */
  private static List<KeyValue> everything() {
    return target
        .await(
            target
                .client()
                .snapshotAt(target.now())
                .scan(Bytes.EMPTY, Bytes.EMPTY, BackupTestCluster.ALL))
        .pairs()
        .stream()
        .filter(pair -> pair.key().at(0) == 't' || pair.key().equals(MetaKeys.tableIds()))
        .toList();
  }

  private static void flipABit(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] ^= 1;
    Files.write(file, bytes);
  }

  @Test
  void neverOverwritesExistingKeysOrTables() {
    source.numbers("taken.numbers", 5);
    source.put(pairs("key", 2));
    source.await(source.client().raw().batchPut(pairs("raw", 2)));
    backup();

    target.await(target.client().raw().batchPut(pairs("own", 1)));
    assertThatThrownBy(this::restore).hasMessageContaining("already has raw keys");
    target.put(pairs("zebra", 1));
    assertThatThrownBy(this::restore).hasMessageContaining("already has transactional keys");
    RecordingBackupListener rival =
        new RecordingBackupListener() {
          @Override
          void copying() {
            target.numbers("taken.numbers", 1);
          }
        };
    assertThatThrownBy(
            () -> restore(NEWEST.withTables(List.of(TableName.parse("taken.numbers"))), rival))
        .hasMessageContaining("already has taken.numbers");
    assertThat(target.rows("taken.numbers")).hasSize(1);
    assertThat(target.raw()).hasSize(1);
  }

  @Test
  void interruptedRestoreExposesNoTableAndResumes() {
    TableHandle table = source.numbers("resumed.numbers", 301);
    Stream.of("a", "n", "z").forEach(prefix -> source.put(pairs(prefix, 60)));
    source.await(source.client().raw().batchPut(pairs("raw", 60)));
    backup();
    source.await(table.autoCommit().delete(290L));
    source.await(source.client().raw().delete(Bytes.ofUtf8("raw1001")));
    BackupSummary last = backup();

    // Interrupt the restore three times: while it imports the table rows, the other transactional
    // keys, and the raw keys.
    for (long keys : List.of(200L, 400L, 490L)) {
      assertThatThrownBy(() -> restore(IN_STEPS, RecordingBackupListener.failingAt(keys)))
          .hasMessage("interrupted");
      assertThat(target.tables()).isEmpty();
    }
    Bytes written = Bytes.ofUtf8("raw1059");
    target.await(target.client().raw().put(written, Bytes.ofUtf8("meanwhile")));
    assertThatThrownBy(this::restore).hasMessageContaining(written.toString());
    target.await(target.client().raw().delete(written));
    RecordingBackupListener recorder = new RecordingBackupListener();
    restore(NEWEST, recorder);

    assertThat(recorder.steps).containsExactly(300L + 180 + 59);
    assertRestoredAsOf(last.timestamp());
  }

  @Test
  void preservesExpiryTimeOfRawKeys() {
    Duration hour = Duration.ofHours(1);
    KeyValue lease = new KeyValue(Bytes.ofUtf8("lease"), Bytes.ofUtf8("holder"));
    source.await(source.client().raw().put(lease.key(), lease.value(), hour));
    source.await(source.client().raw().batchPut(pairs("raw", 2)));
    backup();
    AsyncRawClient raw = target.client().raw();

    // Interrupt the restore after the expiring key has been written, but before a checkpoint
    // records it.
    assertThatThrownBy(() -> restore(NEWEST, RecordingBackupListener.failingAt(3)))
        .hasMessage("interrupted");
    assertThat(target.raw()).contains(lease);
    restore(NEWEST.withCheckpointBytes(1), BackupListener.SILENT);
    assertRestoredAsOf(source.now());
    assertThat(target.await(raw.getKeyTtl(Bytes.ofUtf8("raw1000")))).contains(Duration.ZERO);
    assertThat(target.await(raw.getKeyTtl(lease.key())).orElseThrow())
        .isCloseTo(hour, Duration.ofMinutes(10));

    // Simulate restores that run one hour and half an hour after the backup.
    target.await(raw.delete(lease.key()));
    SavedRawPair saved = SavedRawPair.of(lease, hour, Timestamp.ZERO);
    target.await(saved.putUnlessExpired(raw, Timestamp.of(hour.toMillis(), 0)));
    assertThat(target.await(raw.getKeyTtl(lease.key()))).isEmpty();
    target.await(saved.putUnlessExpired(raw, Timestamp.of(hour.toMillis() / 2, 0)));
    assertThat(target.await(raw.getKeyTtl(lease.key())).orElseThrow())
        .isBetween(Duration.ofMinutes(20), Duration.ofMinutes(30));
    assertThatThrownBy(() -> target.await(raw.put(lease.key(), lease.value(), Duration.ZERO)))
        .hasMessageContaining("at least 1 second");
  }

  @Test
  void restoreStopsWritingAfterAnotherRunTakesItOver() {
    source.numbers("twice.numbers", 5);
    backup();
    RecordingBackupListener overtaken =
        new RecordingBackupListener() {
          @Override
          void copying() {
            restore();
            target.await(target.open("twice.numbers").autoCommit().delete(0L));
          }
        };

    assertThatThrownBy(() -> restore(NEWEST, overtaken))
        .hasMessageContaining("taken over or aborted this restore");
    assertThat(target.rows("twice.numbers")).hasSize(4);
  }

  @Test
  void unfinishedRestoreBlocksOtherRestoresUntilAborted() {
    source.numbers("aborted.numbers", 5);
    backup();
    assertThatThrownBy(() -> restore(NEWEST, RecordingBackupListener.failingAt(1)))
        .hasMessage("interrupted");
    RestoreOptions other = NEWEST.withAs(Optional.of(TableName.parse("aborted.copy")));
    assertThatThrownBy(() -> restore(other, BackupListener.SILENT))
        .hasMessageContainingAll(directory.toString(), "--abort");
    List<KeyValue> left = everything();

    assertThat(Restore.abort(target.client())).isPresent();
    assertThat(target.await(target.client().tables().changes().reclaims()))
        .anyMatch(reclaim -> reclaim.keys().contains(left.get(left.size() - 1).key()));
    restore(other, BackupListener.SILENT);
    assertThat(target.tables()).containsExactly("aborted.copy");
  }
}
