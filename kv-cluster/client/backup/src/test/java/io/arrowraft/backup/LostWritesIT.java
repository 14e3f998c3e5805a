package io.arrowraft.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.backup.directory.BackupSummary;
import io.arrowraft.backup.job.BackupListener;
import io.arrowraft.backup.log.PointInTime;
import io.arrowraft.backup.restore.Restore;
import io.arrowraft.backup.storage.BackupStorage;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.name.NameMatching;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.catalog.record.SchemaRecords;
import io.arrowraft.catalog.recovery.CounterRepair;
import io.arrowraft.catalog.stage.TableRestore;
import io.arrowraft.catalog.stage.TableStage;
import io.arrowraft.client.Arrowraft;
import io.arrowraft.client.Database;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.proto.pd.LastRecoveryResponse;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStream;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.change.SchemaStep;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests backups and id counters after an unsafe recovery (correctness rule 66). */
class LostWritesIT extends BackupRestoreFixture {
  /** The timestamp of the last recovery, as {@link #client} receives it. */
  private volatile long recovery;

  /** Makes a recovery happen just after this number of further queries for the last one. */
  private final AtomicInteger queriesUntilRecovery = new AtomicInteger();

  private AsyncClient client;

  @BeforeAll
  static void startClusters(@TempDir Path data) {
    start(data, 1);
  }

  @BeforeEach
  void connect() {
    AsyncClient real = source.client();
    client =
        new AsyncClient(
            real.calls().environment(), new ReportingRecovery(real.calls().rpc()), real.options());
  }

  @AfterEach
  void disconnect() {
    client.close();
  }

  @Test
  void takesFullBackupAfterRecoveryAndIncrementalOnesAfterThat() throws IOException {
    source.numbers("shop.numbers", 10);
    run(BackupListener.SILENT);
    recover();
    assertThatThrownBy(() -> run(BackupListener.SILENT))
        .hasMessageContaining("Cannot take a backup");
    repair();

    RecordingBackupListener listener = new RecordingBackupListener();
    assertThat(run(listener).incremental()).isFalse();
    assertThat(listener.notes).anyMatch(note -> note.contains("the unsafe recovery at"));
    assertThat(run(listener).incremental()).isTrue();
  }

  @Test
  void discardsBackupDuringWhichRecoveryHappens() throws IOException {
    source.numbers("shop.numbers", 10);
    run(BackupListener.SILENT);
    queriesUntilRecovery.set(1);
    assertThatThrownBy(() -> run(BackupListener.SILENT))
        .hasMessageContaining("The backup cannot be completed: the unsafe recovery at");
    repair();

    RecordingBackupListener listener = new RecordingBackupListener();
    assertThat(run(listener).incremental()).isFalse();
    assertThat(listener.notes).anyMatch(note -> note.startsWith("Discarding"));
  }

  @Test
  void restartsLogFromFullBackupAfterRecovery(@TempDir Path local) throws IOException {
    source.numbers("shop.numbers", 10);
    try (BackupStorage storage = storage()) {
      LogBackup log = LogBackup.open(client, storage, Duration.ofHours(1), BackupListener.SILENT);
      Timestamp before = log.advance();
      Timestamp between = source.now();
      queriesUntilRecovery.set(1);
      assertThatThrownBy(log::advance).hasMessageContaining("The log cannot continue");
      repair();
      source.await(source.open("shop.numbers").autoCommit().delete(1L));
      Timestamp after = log.advance();

      assertThat(Backup.list(storage)).hasSize(2).noneMatch(BackupSummary::incremental);
      assertThatThrownBy(() -> restoreAt(storage, between, local))
          .hasMessageContaining("restorable time");
      for (Timestamp at : List.of(before, after)) {
        restoreAt(storage, at, local);
        assertRestoredAsOf(at);
        target.clear();
      }
    }
  }

  @Test
  void issuesNoIdTwiceAfterCountersAreReverted() {
    List<TableHandle> tables =
        List.of(
            source.create(withText("shop.hidden")),
            source.create(
                withText("shop.keyed")
                    .required("id", DataType.INTEGER)
                    .primaryKey("id")
                    .autoIncrement()),
            source.create(withText("shop.steps").identity("id", DataType.INTEGER, 5, 10_000)));
    tables.forEach(table -> insert(source.client(), table));
    long lostTable = source.numbers("shop.lost", 3).schema().tableId();
    KeyRange counters = MetaKeys.counters();
    List<KeyValue> stored =
        source
            .await(
                source
                    .client()
                    .snapshotAt(source.now())
                    .scan(counters.start(), counters.end(), 1000))
            .pairs();
    Bytes lostSchema = MetaKeys.table(new TableName("shop", "lost"));
    client.transact(
        transaction -> {
          stored.forEach(counter -> transaction.delete(counter.key()));
          transaction.delete(lostSchema);
          return null;
        });
    recover();

    TableDefinition created = withText("shop.created").build();
    assertThatThrownBy(() -> client.await(client.tables().createTable(created)))
        .hasMessageContaining("Cannot allocate an id");
    assertThatThrownBy(() -> insert(client, tables.get(0)))
        .hasMessageContaining("Cannot allocate an id");

    CounterRepair repair =
        new CounterRepair(client.transactions(), client.tables().records(), client::await);
    assertThat(repair.run(table -> {})).isTrue();
    assertThat(repair.run(table -> {})).isFalse();
    assertThat(client.await(client.tables().createTable(created)).tableId())
        .isGreaterThan(lostTable);
    for (TableHandle table : tables) {
      insert(client, table);
      assertThat(source.rows(table.schema().tableName().toString())).hasSize(2);
    }
    // This client still has the batches that it reserved before the recovery.
    for (TableHandle table : tables) {
      insert(source.client(), table);
      assertThat(source.rows(table.schema().tableName().toString())).hasSize(3);
    }
    assertThat(source.rows("shop.steps")).doesNotHaveDuplicates();
  }

  @Test
  void discardsTheIdentityBatchOfARunningClient() {
    // The gap after the highest value of this column is much smaller than a batch.
    TableHandle table =
        source.create(withText("shop.small").identity("id", DataType.SMALLINT, 1, 1));
    insert(client, table);
    client.transact(
        transaction -> {
          transaction.delete(MetaKeys.rowIds(table.schema().tableId()));
          return null;
        });
    recover();
    repair();

    List<Row> rows = Collections.nCopies(400, Row.of(List.of("text"), "a"));
    for (AsyncClient writer : List.of(source.client(), client)) {
      writer.await(writer.await(writer.tables().open("shop.small")).autoCommit().insertAll(rows));
    }

    assertThat(source.rows("shop.small")).hasSize(801).doesNotHaveDuplicates();
  }

  @Test
  void newColumnDoesNotShowTheValuesOfALostOne() {
    TableSchema before = source.create(withText("shop.t")).schema();
    Column lost = new Column(1, "lost", DataType.STRING, true, Optional.empty());
    TableSchema altered = withColumn(before, lost);
    publish(altered);
    source.await(
        source
            .client()
            .tables()
            .handle(altered)
            .autoCommit()
            .insert(Row.of(List.of("text", "lost"), "a", "secret")));
    publish(before);
    Timestamp unrepaired = source.now();
    recover();

    repair();
    TableName copy = TableName.parse("shop.copy");
    try (TableRestore restore =
        client.await(
            client
                .tables()
                .stages()
                .restore(before.tableName(), unrepaired, Optional.of(copy), NameMatching.EXACT))) {
      client.await(restore.run());
    }

    assertThat(source.open("shop.copy").schema().evolution().lastColumnId())
        .isGreaterThanOrEqualTo(altered.evolution().lastColumnId());
    TableSchema repaired =
        client.await(SchemaRecords.get(client.snapshotAt(source.now()), before.tableName()));
    TableSchema next =
        withColumn(repaired, new Column(1, "added", DataType.STRING, true, Optional.empty()));
    publish(next);
    insert(client, client.tables().handle(next));
    client.await(
        client
            .tables()
            .handle(next)
            .autoCommit()
            .insert(Row.of(List.of("text", "added"), "a", "fresh")));
    try (Database fresh = Arrowraft.connect(client.options())) {
      assertThat(fresh.table("shop.t").scan().list().toString())
          .contains("fresh")
          .doesNotContain("secret");
    }
    assertThat(repaired.evolution().lastIndexId()).isGreaterThan(1_000);
    assertThat(repaired.schemaVersion()).isGreaterThan(altered.schemaVersion());
  }

  @Test
  void rejectsStagingTableThatWasWrittenDuringRecovery() {
    TableStage stage =
        client.await(client.tables().stages().stage(withText("shop.staged").build()));
    recover();
    try {
      assertThatThrownBy(() -> client.await(stage.seal(List.of())))
          .hasMessageContaining("unsafe recovery");
    } finally {
      client.await(stage.release());
    }
  }

  private static TableSchema withColumn(TableSchema table, Column column) {
    return SchemaStep.addColumns(table, List.of(column));
  }

  private void publish(TableSchema table) {
    client.transact(
        transaction -> {
          transaction.put(MetaKeys.table(table.tableName()), SchemaRecords.encode(table));
          return null;
        });
  }

  private static TableDefinition.Builder withText(String name) {
    return TableDefinition.named(name).column("text", DataType.STRING);
  }

  private static void insert(AsyncClient writer, TableHandle table) {
    writer.await(
        writer.tables().handle(table.schema()).autoCommit().insert(Row.of(List.of("text"), "a")));
  }

  private void recover() {
    recovery = source.now().value();
  }

  private void repair() {
    new CounterRepair(client.transactions(), client.tables().records(), client::await)
        .run(table -> {});
  }

  private BackupSummary run(BackupListener listener) throws IOException {
    return Backup.run(client, directory, SMALL_FILES, listener);
  }

  private static void restoreAt(BackupStorage storage, Timestamp at, Path local)
      throws IOException {
    Restore.run(
        target.client(),
        storage,
        new PointInTime(at, false, local, 1 << 20),
        NEWEST,
        BackupListener.SILENT);
  }

  /** Replaces the timestamp of the last recovery in the placement driver's responses. */
  private final class ReportingRecovery implements RpcClient {
    private final RpcClient real;

    ReportingRecovery(RpcClient real) {
      this.real = real;
    }

    @Override
    public RpcClient withHeaders(Supplier<Map<String, String>> headers) {
      return real.withHeaders(headers);
    }

    @Override
    @SuppressWarnings("unchecked") // R is LastRecoveryResponse in that branch
    public <Q, R> CompletableFuture<R> call(
        String address, RpcMethod<Q, R> method, Q request, Duration timeout) {
      return real.call(address, method, request, timeout)
          .thenCompose(
              response ->
                  response instanceof LastRecoveryResponse last
                      ? replace(last).thenApply(replaced -> (R) replaced)
                      : CompletableFuture.completedFuture(response));
    }

    private CompletableFuture<LastRecoveryResponse> replace(LastRecoveryResponse last) {
      LastRecoveryResponse replaced = last.toBuilder().setTimestamp(recovery).build();
      return queriesUntilRecovery.decrementAndGet() != 0
          ? CompletableFuture.completedFuture(replaced)
          : source
              .client()
              .timestamp()
              .thenApply(
                  now -> {
                    recovery = now.value();
                    return replaced;
                  });
    }

    @Override
    public <Q, R> RpcStream<Q> open(
        String address, RpcMethod<Q, R> method, Duration timeout, RpcReceiver<R> responses) {
      return real.open(address, method, timeout, responses);
    }
  }
}
