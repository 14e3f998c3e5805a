package io.arrowraft.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.backup.directory.BackupSummary;
import io.arrowraft.backup.job.BackupListener;
import io.arrowraft.backup.job.BackupOptions;
import io.arrowraft.backup.job.RestoreOptions;
import io.arrowraft.backup.job.RowFormat;
import io.arrowraft.backup.restore.Restore;
import io.arrowraft.catalog.Tables;
import io.arrowraft.catalog.change.SchemaJob;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.catalog.record.SchemaRecords;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.bulk.ImportOptions;
import io.arrowraft.kv.bulk.PairSource;
import io.arrowraft.rows.AutoCommit;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.SchemaEdit;
import io.arrowraft.table.SchemaEvolutionState;
import io.arrowraft.table.SchemaState;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableConstraint.ReferentialAction;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.Variant;
import io.arrowraft.table.change.OnlineAlteration;
import io.arrowraft.table.change.SchemaStep;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.Period;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the contents of full, incremental and resumed backups. */
class BackupTest extends BackupRestoreFixture {
  @BeforeAll
  static void startClusters(@TempDir Path data) {
    start(data, 1);
  }

  @ParameterizedTest
  @EnumSource(RowFormat.class)
  void restoresConsistentSnapshotsTakenDuringBankTransfers(RowFormat format) throws Exception {
    String accounts = format + ".accounts";
    BackupBankWorkload bank = new BackupBankWorkload(source, format.name());
    AtomicBoolean open = new AtomicBoolean(true);
    CompletableFuture<Void> customers =
        CompletableFuture.runAsync(
            () -> {
              for (int i = 0; i < 100 && open.get(); i++) {
                bank.transfer();
              }
            });
    // In addition to the background load, run a transfer after each page that the backup reads, and
    // split a region when copying starts.
    RecordingBackupListener concurrentLoad =
        new RecordingBackupListener(step -> bank.transfer()) {
          @Override
          void copying() {
            bank.splitAt(10 + steps.size());
          }
        };
    BackupSummary first = backup(SMALL_FILES.withFormat(format), concurrentLoad);
    backup(SMALL_FILES.withFormat(format), concurrentLoad);
    BackupSummary last = backup(SMALL_FILES.withFormat(format), concurrentLoad);
    open.set(false);
    customers.get(1, TimeUnit.MINUTES);
    assertThat(Backup.list(storage()))
        .extracting(BackupSummary::incremental)
        .containsExactly(false, true, true);
    assertThat(concurrentLoad.notes).isEmpty();

    restore();
    assertRestoredAsOf(last.timestamp());
    assertThat(total(target.rows(accounts))).isEqualTo(BackupBankWorkload.TOTAL);
    List<Row> ledger = target.rows(format + ".ledger");
    assertThat(ledger).isNotEmpty().hasSizeLessThan(source.rows(format + ".ledger").size());
    assertThat(last.rows()).isEqualTo(BackupBankWorkload.ACCOUNTS + ledger.size());
    AutoCommit restored = target.open(accounts).autoCommit();
    assertThat(target.await(restored.insert(BackupBankWorkload.account("new"))).getLong("id"))
        .isGreaterThan(BackupBankWorkload.ACCOUNTS);
    assertThatThrownBy(() -> target.await(restored.insert(BackupBankWorkload.account("owner 7"))))
        .hasMessageContaining("by_owner");

    String copy = "earlier." + format;
    Restore.run(
        source.client(),
        directory,
        NEWEST
            .withBackup(Optional.of(1))
            .withTables(List.of(TableName.parse(accounts)))
            .withAs(Optional.of(TableName.parse(copy))),
        BackupListener.SILENT);
    assertThat(source.rowsBy(copy, "by_owner", source.now()))
        .isEqualTo(source.rowsBy(accounts, "by_owner", first.timestamp()));
    assertThat(total(source.rows(copy))).isEqualTo(BackupBankWorkload.TOTAL);
  }

  @Test
  void restoredChildKeepsItsForeignKeyAndItsCollation() {
    DataType code = DataType.parse("STRING COLLATE UTF8MB4_GENERAL_CI");
    TableHandle parents =
        source.create(TableDefinition.named("f.parents").required("code", code).primaryKey("code"));
    TableHandle children =
        source.create(
            TableDefinition.named("f.children")
                .required("code", code)
                .primaryKey("code")
                .constraint(
                    TableConstraint.foreignKey(
                            "fk", List.of("code"), TableName.parse("f.parents"), List.of("code"))
                        .enforced(ReferentialAction.RESTRICT, ReferentialAction.RESTRICT)));
    source.await(parents.autoCommit().insert(parents.row("a")));
    source.await(children.autoCommit().insert(children.row("Á")));
    backup();
    RestoreOptions child = NEWEST.withTables(List.of(TableName.parse("f.children")));
    assertThatThrownBy(() -> restore(child, BackupListener.SILENT)).hasMessageContaining("fk");
    target.clear();
    restore();

    target.await(target.client().tables().dropTable("f.children"));
    restore(child, BackupListener.SILENT);

    assertThat(target.rows("f.children")).map(Row::values).containsExactly(List.of("Á"));
    assertThatThrownBy(() -> target.await(target.open("f.parents").autoCommit().delete("A")))
        .hasMessageContaining("CONSTRAINT `fk`");
  }

  private static long total(List<Row> accounts) {
    return accounts.stream().mapToLong(row -> row.getLong("balance")).sum();
  }

  @Test
  void parquetPreservesEveryTypeAndDeletedRows() {
    TableDefinition.Builder definition =
        TableDefinition.named("types.all of ü")
            .required("_key", DataType.STRING)
            .required("a b", DataType.INTEGER)
            .primaryKey("_key", "a b");
    for (DataType.Kind kind : EnumSet.range(DataType.Kind.BOOLEAN, DataType.Kind.JSON)) {
      definition.column(
          kind.name(), kind == DataType.Kind.DECIMAL ? DataType.decimal(38, 4) : DataType.of(kind));
    }
    TableHandle table =
        source.create(
            definition.column("unsigned", DataType.BIGINT_UNSIGNED).uniqueIndex("by_date", "DATE"));
    source.await(
        table
            .autoCommit()
            .insertAll(
                List.of(
                    table.row(
                        "full",
                        -1,
                        true,
                        (byte) -128,
                        (short) -300,
                        Integer.MIN_VALUE,
                        Long.MAX_VALUE,
                        0.1f,
                        Double.NaN,
                        new BigDecimal("-1234567890123456789012345678901234.5000"),
                        "grüße",
                        new byte[] {0, -1},
                        LocalDate.of(1500, 1, 2),
                        Instant.parse("1969-12-31T23:59:59.999999Z"),
                        LocalDateTime.parse("9999-12-31T01:02:03.000004"),
                        "{\"a\": 1}",
                        new BigDecimal("18446744073709551615")),
                    Row.builder().set("_key", "nulls").set("a b", 1).build(),
                    Row.builder().set("_key", "gone").set("a b", 2).build())));
    BackupOptions parquet = SMALL_FILES.withFormat(RowFormat.PARQUET);
    backup(parquet, BackupListener.SILENT);
    source.await(table.autoCommit().delete("gone", 2));
    BackupSummary last = backup(parquet, BackupListener.SILENT);

    assertThat(restore().rows()).isEqualTo(2);
    assertRestoredAsOf(last.timestamp());
  }

  @Test
  void parquetPreservesLengthsCollationsIntervalsAndVoid() {
    TableHandle table =
        source.create(
            TableDefinition.named("types.domains")
                .required("wait", DataType.parse("INTERVAL DAY TO SECOND"))
                .required("code", DataType.character(3))
                .column("name", DataType.parse("VARCHAR(5) COLLATE UTF8_LCASE"))
                .column("ages", DataType.parse("ARRAY<INTERVAL YEAR TO MONTH>"))
                .column("nothing", DataType.VOID)
                .primaryKey("wait", "code"));
    Row row = table.row(Duration.ofMillis(-1500), "a", "Ann", List.of(Period.ofMonths(14)), null);
    source.await(table.autoCommit().insertAll(List.of(row)));
    BackupSummary last = backup(SMALL_FILES.withFormat(RowFormat.PARQUET), BackupListener.SILENT);

    assertThat(restore().rows()).isEqualTo(1);
    assertRestoredAsOf(last.timestamp());
  }

  @Test
  void parquetPreservesNestedValuesAcrossChangesOfFields() {
    DataType item =
        DataType.parse(
            "STRUCT<`a.b`: BIGINT UNSIGNED, gone: STRING, none: STRUCT<>, doc: VARIANT>");
    TableHandle table =
        source.create(
            TableDefinition.named("types.nested")
                .required("id", DataType.INTEGER)
                .column("c", DataType.map(DataType.array(DataType.STRING), DataType.array(item)))
                .primaryKey("id"));
    Map<String, Object> full = Map.of("a.b", 7, "gone", "x", "none", Map.of(), "doc", Variant.NULL);
    source.await(
        table
            .autoCommit()
            .insertAll(
                List.of(
                    table.row(
                        1, Map.of(Arrays.asList("k", null), Arrays.asList(full, null, Map.of()))),
                    table.row(2, Map.of(List.of(), List.of())),
                    table.row(3, Collections.singletonMap(List.of(), null)),
                    table.row(4, Map.of()),
                    table.row(5, null))));
    BackupOptions parquet = SMALL_FILES.withFormat(RowFormat.PARQUET);
    backup(parquet, BackupListener.SILENT);
    List<String> parent = List.of("c", "value", "element");
    List<SchemaEdit> edits =
        List.of(
            new SchemaEdit.DropField(parent, "gone"),
            new SchemaEdit.AddField(parent, "gone", DataType.DATE, Optional.of("again")),
            new SchemaEdit.EditField(parent, new SchemaEdit.MoveColumn("doc", Optional.empty())));
    source.await(
        source.client().tables().alter().edit("types.nested", edits).thenCompose(SchemaJob::done));
    BackupSummary last = backup(parquet, BackupListener.SILENT);

    assertThat(restore().rows()).isEqualTo(5);
    assertRestoredAsOf(last.timestamp());
  }

  @Test
  void incrementalBackupReflectsSchemaChanges() throws IOException {
    Tables tables = source.client().tables();
    source.await(tables.namespaces().create("empty", Map.of("comment", "kept")));
    Stream.of("dropped", "truncated", "replaced", "renamed")
        .forEach(name -> source.numbers("ddl." + name, 20));
    backup();
    source.await(tables.dropTable("ddl.dropped"));
    List.of(
            tables.alter().truncate("ddl.truncated"),
            tables.alter().renameTable("ddl.renamed", "ddl.other"),
            tables
                .alter()
                .replaceTable(
                    TableDefinition.named("ddl.replaced").column("day", DataType.DATE).build()))
        .forEach(job -> source.await(source.await(job).done()));
    TableHandle truncated = source.open("ddl.truncated");
    source.await(
        truncated
            .bulk()
            .importRows(
                List.of(truncated.row(77L, "imported")).iterator(),
                ImportOptions.defaults(),
                rows -> {}));
    BackupSummary last = backup();

    assertThat(files("backup-000002")).singleElement().asString().contains("ddl.truncated");
    assertThat(restore().rows()).isEqualTo(21);
    assertRestoredAsOf(last.timestamp());
    assertThat(target.open("ddl.replaced").schema().column("day")).isPresent();
    assertThat(target.await(target.client().tables().namespaces().properties("empty")))
        .containsEntry("comment", "kept");
  }

  @Test
  void omitsTemporaryTables() {
    String temporary = TableName.TEMPORARY_PREFIX + "1-1.numbers";
    source.numbers(temporary, 3);
    source.numbers("lasting.numbers", 3);
    backup();
    restore();

    assertThat(target.rows("lasting.numbers")).hasSize(3);
    assertThatThrownBy(() -> target.open(temporary)).hasMessageContaining("exist");
  }

  @Test
  void omitsColumnsAndIndexesThatAreBeingAdded() {
    TableSchema schema = source.numbers("changing.numbers", 3).schema();
    TableSchema changing =
        OnlineAlteration.of(
                schema,
                2,
                0,
                table ->
                    SchemaStep.addColumns(
                        SchemaStep.addIndex(table, "half", false, List.of("text")),
                        List.of(Column.of(1, "more", DataType.DATE, true))))
            .prepared(SchemaState.DELETE_ONLY);
    source.put(
        Map.of(
            MetaKeys.table(schema.tableName()),
            SchemaRecords.encode(SchemaStep.table(changing, SchemaState.DELETE_ONLY))));
    backup();
    restore();

    TableHandle restored = target.open("changing.numbers");
    assertThat(restored.schema().indexes()).isEmpty();
    assertThat(restored.schema().evolution())
        .isEqualTo(new SchemaEvolutionState(3, 1, List.of(), List.of(), List.of()));
    target.await(restored.autoCommit().insert(restored.row(3L, "new")));
    assertThat(target.rows("changing.numbers")).hasSize(4);
  }

  @Test
  void nextBackupIncludesImportThatRanDuringPreviousOne() {
    CompletableFuture<Void> started = new CompletableFuture<>();
    CompletableFuture<Void> backedUp = new CompletableFuture<>();
    Deque<KeyValue> late =
        new ArrayDeque<>(List.of(new KeyValue(Bytes.ofUtf8("late"), Bytes.ofUtf8("value"))));
    PairSource slow =
        new PairSource() {
          @Override
          public CompletableFuture<Void> prepare() {
            started.complete(null);
            return backedUp;
          }

          @Override
          public KeyValue next() {
            return late.poll();
          }
        };
    CompletableFuture<Long> imported =
        source
            .client()
            .imports()
            .versions(
                Bytes.ofUtf8("l"), Bytes.ofUtf8("m"), slow, ImportOptions.defaults(), count -> {});
    source.await(started);
    assertThat(backup().keys()).isZero();
    backedUp.complete(null);
    source.await(imported);
    RecordingBackupListener recorder = new RecordingBackupListener();
    BackupSummary next = backup(SMALL_FILES, recorder);

    assertThat(recorder.notes).singleElement().asString().startsWith("Copying all of keys");
    assertThat(restore().keys()).isEqualTo(1);
    assertRestoredAsOf(next.timestamp());
  }

  @Test
  void rejectsHoldAboveQuotaBeforeCopying() {
    source.numbers("overheld.numbers", 10);
    RecordingBackupListener recorder = new RecordingBackupListener();

    assertThatThrownBy(() -> backup(SMALL_FILES.withHold(Duration.ofDays(60)), recorder))
        .hasMessageContaining("quota.max-service-safe-point-ttl");

    assertThat(recorder.steps).isEmpty();
    // Releases the service safe point of the interrupted backup.
    backup();
  }

  @Test
  void movesServiceSafePointToEachNewBackup() {
    BackupOptions holding = SMALL_FILES.withHold(Duration.ofHours(1));
    TableHandle table = source.numbers("held.numbers", 10);
    for (long id = 0; id < 2; id++) {
      BackupSummary held = backup(holding, BackupListener.SILENT);
      source.await(table.autoCommit().delete(id));
      assertThat(source.collect()).isEqualTo(held.timestamp());
    }
    BackupSummary unheld = backup();
    assertThat(unheld.incremental()).isTrue();
    assertThat(source.collect()).isGreaterThan(unheld.timestamp());

    RecordingBackupListener recorder = new RecordingBackupListener();
    assertThat(backup(SMALL_FILES, recorder).incremental()).isFalse();
    assertThat(recorder.notes)
        .singleElement()
        .asString()
        .contains("garbage collection has passed backup 3", "--hold");
    restore(NEWEST.withBackup(Optional.of(3)), BackupListener.SILENT);
    assertRestoredAsOf(source.now());
  }

  @Test
  void resumesInterruptedBackupAtItsTimestamp() throws IOException {
    TableHandle table = source.numbers("resumed.numbers", 600);
    assertThatThrownBy(() -> backup(SMALL_FILES, RecordingBackupListener.failingAt(300)))
        .hasMessage("interrupted");
    assertThatThrownBy(this::restore).hasMessageContaining("unfinished backup");
    Files.writeString(files("backup-000001").get(0).resolveSibling("000099.kv.gz"), "torn");
    source.await(
        table
            .autoCommit()
            .insertAll(
                LongStream.range(600, 1200).mapToObj(id -> table.row(id, "later")).toList()));
    Timestamp safePoint = source.collect();
    RecordingBackupListener recorder = new RecordingBackupListener();
    BackupSummary resumed = backup(SMALL_FILES.withHold(Duration.ofHours(1)), recorder);
    assertThat(resumed.timestamp()).isEqualTo(safePoint);
    assertThat(resumed.rows()).isEqualTo(600);
    assertThat(recorder.steps.get(0)).isGreaterThanOrEqualTo(300);
    assertThat(files("backup-000001")).noneMatch(file -> file.endsWith("000099.kv.gz"));

    assertThatThrownBy(() -> backup(SMALL_FILES, RecordingBackupListener.failingAt(900)))
        .hasMessage("interrupted");
    source.await(table.autoCommit().delete(1199L));
    BackupSummary next = backup();
    assertThat(next.incremental()).isTrue();
    assertThat(restore().rows()).isEqualTo(1200);
    assertRestoredAsOf(next.timestamp());
  }

  @Test
  void takesFullBackupWhenEarlierFilesAreMissing() throws IOException {
    source.numbers("broken.numbers", 300);
    assertThatThrownBy(() -> backup(SMALL_FILES, RecordingBackupListener.failingAt(100)))
        .hasMessage("interrupted");
    RecordingBackupListener recorder = new RecordingBackupListener();
    for (String folder : List.of("backup-000001", "backup-000001")) {
      Path lost = files(folder).get(0);
      Files.delete(lost);
      assertThat(backup(SMALL_FILES, recorder).incremental()).isFalse();
      assertThat(recorder.notes).last().asString().contains(lost + " is missing");
    }
    restore();
    assertRestoredAsOf(source.now());
  }

  @Test
  void rejectsDirectoryWithUnrelatedFilesOtherClustersBackupsOrRunningBackup() throws IOException {
    source.numbers("one.numbers", 1);
    Path foreign = Files.writeString(directory.resolve("notes.txt"), "");
    assertThatThrownBy(this::backup).hasMessageContaining("notes.txt");
    Files.delete(foreign);
    assertThatThrownBy(
            () ->
                backup(
                    SMALL_FILES.withTables(List.of(TableName.parse("one.typo"))),
                    BackupListener.SILENT))
        .hasMessageContainingAll("one.typo", "one.numbers");
    assertThat(directory).isEmptyDirectory();

    RecordingBackupListener second =
        new RecordingBackupListener(
            step ->
                assertThatThrownBy(this::backup).hasMessageContaining("Another backup is writing"));
    backup(SMALL_FILES, second);
    assertThat(second.steps).isNotEmpty();
    assertThatThrownBy(
            () -> Backup.run(target.client(), directory, SMALL_FILES, BackupListener.SILENT))
        .hasMessageContaining("contains backups of cluster");
    assertThatThrownBy(
            () ->
                backup(
                    SMALL_FILES.withTables(List.of(TableName.parse("one.numbers"))),
                    BackupListener.SILENT))
        .hasMessageContaining("the whole cluster, not of one.numbers");
  }
}
