package io.arrowraft.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.change.SchemaJob;
import io.arrowraft.catalog.name.NameMatching;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.catalog.record.StreamMarkers;
import io.arrowraft.catalog.stage.TableRestore;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableName;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TableRestoreIT {
  private static final List<String> MAILS = List.of("m0", "m1", "m2");

  private EmbeddedCluster cluster;
  private AsyncClient client;

  @BeforeAll
  void start(@TempDir Path directory) {
    cluster = EmbeddedCluster.start(EmbeddedOptions.defaults(directory).withStores(1));
    client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()));
  }

  @AfterAll
  void stop() {
    cluster.check();
    client.close();
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"delete", "truncate", "drop", "replace", "recreate", "alter", "rename"})
  void undoesAMistakeWithoutReusingGeneratedKeys(String mistake) {
    String name = "undo." + mistake;
    TableHandle table = create(name, 3);
    Timestamp before = now();
    long lost = client.await(table.autoCommit().insert(row("lost"))).getLong("id");
    var other = TableDefinition.named(name).required("x", DataType.BIGINT).build();
    switch (mistake) {
      case "delete" -> client.await(table.autoCommit().delete(1L));
      case "truncate" -> finish(client.tables().alter().truncate(name));
      case "drop" -> client.await(client.tables().dropTable(name));
      case "replace" -> finish(client.tables().alter().replaceTable(other));
      case "rename" -> finish(client.tables().alter().renameTable(name, name + "d"));
      case "recreate" -> {
        client.await(client.tables().dropTable(name));
        client.await(client.tables().createTable(other));
      }
      default -> {
        finish(client.tables().alter().dropIndex(name, "by_mail"));
        finish(client.tables().alter().dropColumn(name, "mail"));
      }
    }

    assertThat(restore(name, before, Optional.empty())).isEqualTo(3);

    assertThat(mails(name, RowQuery.all())).isEqualTo(MAILS);
    assertThat(mails(name, RowQuery.byIndex("by_mail"))).isEqualTo(MAILS);
    assertFails(
        () -> client.await(open(name).autoCommit().insert(row("m1"))), ErrorCode.KEY_EXISTS);
    assertThat(client.await(open(name).autoCommit().insert(row("new"))).getLong("id"))
        .isGreaterThan(lost);
  }

  @Test
  void copiesALargeTableToANewNameAndLeavesTheOriginal() {
    TableHandle table = create("undo.large", 10_000);
    Timestamp before = now();
    client.await(table.autoCommit().delete(1L));

    assertThat(restore("UNDO.Large", before, Optional.of("copies.large"))).isEqualTo(10_000);

    assertThat(mails("copies.large", RowQuery.byIndex("by_mail"))).hasSize(10_000);
    assertThat(mails("undo.large", RowQuery.all())).hasSize(9_999);
    assertFails(
        () -> restore("undo.large", before, Optional.of("copies.large")), ErrorCode.TABLE_EXISTS);
  }

  @Test
  void rewindsCommitMarkersAndStatistics() {
    long id = create("undo.marked", 3).schema().tableId();
    String application = StreamMarkers.ofApplication("loader");
    mark(id, application, "1");
    Timestamp before = now();
    mark(id, application, "2");

    restore("undo.marked", before, Optional.empty());

    long restored = open("undo.marked").schema().tableId();
    SnapshotReader now = client.snapshotAt(now());
    assertThat(client.await(StreamMarkers.read(now, restored)))
        .isEqualTo(Map.of(application, Bytes.ofUtf8("1")));
    assertThat(client.await(now.get(MetaKeys.statistics(restored)))).contains(Bytes.ofUtf8("1"));
  }

  @Test
  void rejectsAWriterThatBeganBeforeTheRestore() {
    TableHandle table = create("undo.busy", 3);
    Timestamp before = now();
    OptimisticTransaction open = client.await(client.begin());
    client.await(table.insert(open, row("late")));

    restore("undo.busy", before, Optional.empty());

    assertFails(() -> client.await(open.commit()), ErrorCode.SCHEMA_CHANGED);
    assertThat(mails("undo.busy", RowQuery.all())).isEqualTo(MAILS);
  }

  @Test
  void leavesATableThatIsAlteredOrWhoseRestoreIsCancelled() {
    TableHandle table = create("undo.kept", 3);
    Timestamp before = now();
    client.await(table.autoCommit().delete(1L));

    try (TableRestore restore = prepare("undo.kept", before, Optional.empty())) {
      finish(client.tables().alter().dropIndex("undo.kept", "by_mail"));
      assertFails(() -> client.await(restore.run()), ErrorCode.SCHEMA_CHANGED);
    }
    TableRestore cancelled = prepare("undo.kept", before, Optional.empty());
    cancelled.close();
    assertFails(() -> client.await(cancelled.run()), ErrorCode.TRANSACTION_FINISHED);

    assertThat(mails("undo.kept", RowQuery.all())).containsExactly("m1", "m2");
  }

  @Test
  void holdsGarbageCollectionAndRejectsTimestampsOutsideItsWindow() {
    Timestamp early = now();
    create("undo.window", 3);
    Timestamp before = now();
    client.await(client.tables().dropTable("undo.window"));
    Timestamp future = Timestamp.of(before.physicalMillis() + 3_600_000, 0);
    assertFails(() -> restore("undo.window", early, Optional.empty()), ErrorCode.UNKNOWN_TABLE);
    assertFails(() -> restore("undo.window", future, Optional.empty()), ErrorCode.INVALID_ARGUMENT);

    try (TableRestore restore = prepare("undo.window", before, Optional.empty())) {
      assertThat(client.await(client.placement().advanceGcSafePoint(now())))
          .isLessThanOrEqualTo(before);
      assertThat(client.await(restore.run())).isEqualTo(3);
    }

    assertThatThrownBy(() -> restore("undo.window", new Timestamp(1), Optional.empty()))
        .hasMessageContaining("garbage collection has passed that timestamp");
  }

  private TableHandle create(String name, int rows) {
    client.await(
        client
            .tables()
            .createTable(
                TableDefinition.named(name)
                    .required("id", DataType.BIGINT)
                    .required("mail", DataType.STRING)
                    .primaryKey("id")
                    .autoIncrement()
                    .uniqueIndex("by_mail", "mail")
                    .build()));
    TableHandle table = open(name);
    client.await(
        table
            .autoCommit()
            .insertAll(IntStream.range(0, rows).mapToObj(i -> row("m" + i)).toList()));
    return table;
  }

  private static Row row(String mail) {
    return Row.builder().set("mail", mail).build();
  }

  private void mark(long table, String stream, String value) {
    client.transact(
        transaction -> {
          StreamMarkers.write(transaction, table, Map.of(stream, Bytes.ofUtf8(value)));
          transaction.put(MetaKeys.statistics(table), Bytes.ofUtf8(value));
          return null;
        });
  }

  private TableRestore prepare(String name, Timestamp at, Optional<String> newName) {
    return client.await(
        client
            .tables()
            .stages()
            .restore(
                TableName.parse(name),
                at,
                newName.map(TableName::parse),
                NameMatching.IGNORE_CASE));
  }

  private long restore(String name, Timestamp at, Optional<String> newName) {
    try (TableRestore restore = prepare(name, at, newName)) {
      return client.await(restore.run());
    }
  }

  private List<String> mails(String name, RowQuery query) {
    List<String> mails = new ArrayList<>();
    SnapshotReader snapshot = client.snapshotAt(now());
    Optional<Bytes> next = Optional.empty();
    do {
      var page = client.await(open(name).scan(snapshot, query.continuedAt(next), 4096));
      page.rows().forEach(stored -> mails.add(stored.row().getString("mail")));
      next = page.continuation();
    } while (next.isPresent());
    return mails;
  }

  private TableHandle open(String name) {
    return client.await(client.tables().open(name));
  }

  private Timestamp now() {
    return client.await(client.timestamp());
  }

  private void finish(CompletableFuture<SchemaJob> job) {
    client.await(job.thenCompose(SchemaJob::done));
  }

  private static void assertFails(ThrowingCallable call, ErrorCode code) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            ArrowraftException.class, failure -> assertThat(failure.code()).isEqualTo(code));
  }
}
