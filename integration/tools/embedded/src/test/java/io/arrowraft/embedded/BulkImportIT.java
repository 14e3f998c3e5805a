package io.arrowraft.embedded;

import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.hosted.HostedServices;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.bulk.ImportOptions;
import io.arrowraft.kv.bulk.PairSource;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.rows.LoadOptions;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.DataType;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests bulk import into three replicas over gRPC and RocksDB. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BulkImportIT {
  private static final int ROWS = 20_000;

  /**
   * Import options with small slices (the batches in which pairs are sent), so that each import
   * needs many.
   */
  private static final ImportOptions SLICES =
      ImportOptions.defaults().withSlices(64 << 10, 2, 8 << 10);

  private EmbeddedCluster cluster;
  private AsyncClient client;

  @BeforeAll
  void start(@TempDir Path directory) {
    cluster = EmbeddedCluster.start(EmbeddedOptions.defaults(directory));
    client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()));
  }

  @AfterAll
  void stop() {
    client.close();
    cluster.close();
  }

  @AfterEach
  void noFault() {
    cluster.check();
  }

  @Test
  void importsSortedRows() {
    TableHandle table = table("sorted", true);
    List<Long> progress = new CopyOnWriteArrayList<>();

    long count =
        client.await(
            table.bulk().importRows(rows(table, numbers()), SLICES.ofSortedPairs(), progress::add));

    assertThat(count).isEqualTo(ROWS);
    assertThat(progress).isSorted().endsWith((long) ROWS).hasSizeGreaterThan(3);
    assertThat(names(table)).isEqualTo(numbers().stream().map(BulkImportIT::name).toList());
  }

  @Test
  void matchesColumnsByNameWhenTheirOrderChangesBetweenRows() {
    TableHandle table = table("layouts", true);
    List<String> reversed = Row.of(List.of("NAME", "id"), "", 0L).columns();
    List<Row> rows =
        List.of(
            Row.of(reversed, "a", 1L),
            Row.of(reversed, "b", 2L),
            Row.of(List.of("id", "name"), 3L, "c"),
            table.row(4L, "d"),
            Row.of(reversed, "e", 5L));

    client.await(table.bulk().importRows(rows.iterator(), SLICES.ofSortedPairs(), done -> {}));

    assertThat(names(table)).containsExactly("a", "b", "c", "d", "e");
  }

  @Test
  void uploadsEachSliceOnceAlthoughItSplitsRegions(@TempDir Path directory) {
    AtomicReference<MeterRegistry> meters = new AtomicReference<>();
    HostedServices probe =
        new HostedServices(List.of((host, unused) -> meters.set(host.environment().meters())));
    ImportOptions regionPerSlice =
        new ImportOptions(
            true,
            64 << 10,
            2,
            8 << 10,
            64 << 10,
            1,
            Optional.empty(),
            Duration.ofMinutes(2),
            false);
    try (EmbeddedCluster single =
            EmbeddedCluster.start(EmbeddedOptions.defaults(directory).withStores(1), probe);
        AsyncClient own = AsyncClient.connect(single.clientOptions())) {
      TableHandle table = table(own, "split", true);

      own.await(table.bulk().importRows(rows(table, numbers()), regionPerSlice, done -> {}));

      assertThat(meters.get().get("arrowraft_import_staged_files_total").counter().count())
          .isGreaterThan(3)
          .isEqualTo(meters.get().get("arrowraft_import_ingested_files_total").counter().count());
    }
  }

  @Test
  void sortsUnsortedRowsBeforeImport() {
    TableHandle table = table("shuffled", true);
    List<Integer> numbers = numbers();
    Collections.shuffle(numbers, new Random(3));

    long count =
        client.await(
            table
                .bulk()
                .importRows(rows(table, numbers), SLICES.withSortBytes(200_000), done -> {}));

    assertThat(count).isEqualTo(ROWS);
    assertThat(names(table)).isEqualTo(numbers().stream().map(BulkImportIT::name).toList());
  }

  @Test
  void preservesRowOrderWithoutPrimaryKey() {
    TableHandle table = table("hidden", false);

    client.await(table.bulk().importRows(rows(table, numbers()), SLICES, done -> {}));

    assertThat(names(table)).isEqualTo(numbers().stream().map(BulkImportIT::name).toList());
  }

  @Test
  void transactionsCanModifyImportedRows() {
    TableHandle table = table("changed", true);
    client.await(table.bulk().importRows(rows(table, List.of(1, 2, 3)), SLICES, done -> {}));

    client.transact(
        transaction -> {
          table.upsert(transaction, table.row(2L, "other"));
          return null;
        });
    client.transact(transaction -> client.await(table.delete(transaction, 3L)));

    assertThat(names(table)).containsExactly(name(1), "other");
  }

  @Test
  void populatesIndexes() {
    TableDefinition definition =
        TableDefinition.named("imports.indexed")
            .required("id", DataType.BIGINT)
            .required("name", DataType.STRING)
            .primaryKey("id")
            .uniqueIndex("by_name", "name")
            .build();
    TableHandle table =
        client.tables().handle(client.await(client.tables().createTable(definition)));

    long count =
        client.await(
            table.bulk().importRows(rows(table, numbers()), SLICES.ofSortedPairs(), done -> {}));

    assertThat(count).isEqualTo(ROWS);
    assertThat(names(table)).hasSize(ROWS);
    SnapshotReader snapshot = client.await(client.snapshot());
    assertThat(client.await(table.index("by_name").get(snapshot, name(77))).orElseThrow().get("id"))
        .isEqualTo(77L);
  }

  @Test
  void failsOnDuplicateUniqueIndexKey() {
    TableDefinition definition =
        TableDefinition.named("imports.indexed_twice")
            .required("id", DataType.BIGINT)
            .required("name", DataType.STRING)
            .primaryKey("id")
            .uniqueIndex("by_name", "name")
            .build();
    TableHandle table =
        client.tables().handle(client.await(client.tables().createTable(definition)));
    List<Row> rows = List.of(table.row(1L, "same"), table.row(2L, "same"));

    assertThatThrownBy(
            () -> client.await(table.bulk().importRows(rows.iterator(), SLICES, done -> {})))
        .isInstanceOfSatisfying(
            InvalidRequestException.class,
            error -> assertThat(error.code()).isEqualTo(ErrorCode.KEY_EXISTS));
  }

  @Test
  void importsAllRowsWhileRegionsSplit() {
    TableHandle table = table("splitting", true);
    List<CompletableFuture<Void>> splits = new CopyOnWriteArrayList<>();

    client.await(
        table
            .bulk()
            .importRows(
                rows(table, numbers()),
                SLICES.ofSortedPairs(),
                done ->
                    splits.add(client.split(KeySpace.TRANSACTIONAL, List.of(keyOf(table, done))))));
    splits.forEach(client::await);

    assertThat(splits.size()).isGreaterThan(3);
    assertThat(names(table)).hasSize(ROWS);
  }

  @Test
  void rejectsNonEmptyTable() {
    TableHandle table = table("full", true);
    client.await(table.bulk().importRows(rows(table, List.of(1)), SLICES, done -> {}));

    assertThatThrownBy(
            () ->
                client.await(table.bulk().importRows(rows(table, List.of(2)), SLICES, done -> {})))
        .isInstanceOfSatisfying(
            InvalidRequestException.class,
            error -> assertThat(error.code()).isEqualTo(ErrorCode.KEY_EXISTS));
    assertThat(names(table)).containsExactly(name(1));
  }

  @Test
  void failsOnDuplicatePrimaryKey() {
    TableHandle table = table("twice", true);

    assertThatThrownBy(
            () ->
                client.await(
                    table.bulk().importRows(rows(table, List.of(5, 7, 5)), SLICES, done -> {})))
        .isInstanceOfSatisfying(
            InvalidRequestException.class,
            error -> assertThat(error.code()).isEqualTo(ErrorCode.KEY_EXISTS));
  }

  @Test
  void failsWhenRowsDeclaredSortedAreNot() {
    TableHandle table = table("disorder", true);

    assertThatThrownBy(
            () ->
                client.await(
                    table
                        .bulk()
                        .importRows(
                            rows(table, List.of(5, 3)), SLICES.ofSortedPairs(), done -> {})))
        .isInstanceOf(InvalidRequestException.class)
        .hasMessageContaining("not in ascending order");
  }

  @Test
  void stopsWhenCancelled() {
    TableHandle table = table("cancelled", true);
    CompletableFuture<Void> started = new CompletableFuture<>();
    Iterator<Integer> endless = IntStream.iterate(1, i -> i + 1).iterator();
    CompletableFuture<Long> loading =
        table
            .bulk()
            .importRows(
                new Iterator<>() {
                  @Override
                  public boolean hasNext() {
                    return true;
                  }

                  @Override
                  public Row next() {
                    int number = endless.next();
                    return table.row((long) number, name(number));
                  }
                },
                SLICES.ofSortedPairs(),
                done -> started.complete(null));
    client.await(started);

    loading.cancel(true);

    assertThat(loading).isCancelled();
    client.await(client.raw().put(Bytes.ofUtf8("alive"), Bytes.ofUtf8("yes")));
  }

  @Test
  void resumedImportWritesEachRowOnce() {
    TableHandle table = table("resumed", true);
    List<Integer> half = numbers().subList(0, ROWS / 2);
    client.await(table.bulk().importRows(rows(table, half), SLICES.ofSortedPairs(), done -> {}));

    long count =
        client.await(
            table
                .bulk()
                .importRows(rows(table, numbers()), SLICES.ofSortedPairs().resuming(), done -> {}));

    assertThat(count).isEqualTo(ROWS);
    assertThat(names(table)).isEqualTo(numbers().stream().map(BulkImportIT::name).toList());
  }

  @Test
  void rejectsResumingWithoutPrimaryKey() {
    TableHandle table = table("keyless_resumed", false);

    assertThatThrownBy(
            () ->
                client.await(
                    table
                        .bulk()
                        .importRows(rows(table, List.of(1)), SLICES.resuming(), done -> {})))
        .isInstanceOf(InvalidRequestException.class)
        .hasMessageContaining("Cannot resume");
  }

  @Test
  void holdsServiceSafePointUntilImportCompletes() {
    TableHandle table = table("held", true);
    List<String> serviceSafePoints = new CopyOnWriteArrayList<>();

    client.await(
        table
            .bulk()
            .importRows(
                rows(table, numbers()),
                SLICES.ofSortedPairs(),
                done -> serviceSafePoints.add(serviceSafePoints())));

    assertThat(serviceSafePoints).isNotEmpty().allMatch(each -> each.contains("\"import-"));
    await("the removal of the service safe point")
        .pollInterval(Duration.ofMillis(100))
        .until(() -> !serviceSafePoints().contains("\"import-"));
  }

  @Test
  void importAndLoadFailWhenRowSourceOrProgressCallbackThrowsError() {
    TableHandle table = table("errors", true);
    Error error = new OutOfMemoryError("simulated");
    Iterator<Row> failing =
        Stream.<Row>generate(
                () -> {
                  throw error;
                })
            .iterator();
    LongConsumer failingProgress =
        done -> {
          throw error;
        };
    List<Supplier<CompletableFuture<Long>>> loads =
        List.of(
            () -> table.bulk().importRows(failing, SLICES.ofSortedPairs(), done -> {}),
            () -> table.bulk().importRows(failing, SLICES, done -> {}),
            () -> table.bulk().load(failing, LoadOptions.defaults(), done -> {}),
            () -> table.bulk().importRows(rows(table, List.of(1)), SLICES, failingProgress),
            () ->
                table
                    .bulk()
                    .load(rows(table, List.of(2)), LoadOptions.defaults(), failingProgress));

    for (Supplier<CompletableFuture<Long>> load : loads) {
      assertThat(load.get())
          .failsWithin(Duration.ofSeconds(30))
          .withThrowableThat()
          .withCause(error);
    }
  }

  @Test
  void errorOnClientEventLoopFailsWaitingThreads() {
    try (AsyncClient doomed = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()))) {
      doomed
          .transactions()
          .later(
              Duration.ZERO,
              () -> {
                throw new OutOfMemoryError("simulated");
              });

      assertThatThrownBy(() -> doomed.await(new CompletableFuture<>(), Duration.ofSeconds(30)))
          .hasMessageContaining("stopped after a fatal error: java.lang.OutOfMemoryError");
    }
  }

  private String serviceSafePoints() {
    try {
      return HttpClient.newHttpClient()
          .send(
              HttpRequest.newBuilder(
                      URI.create("http://" + cluster.pdAddress() + "/pd/api/v1/gc/safepoint"))
                  .build(),
              HttpResponse.BodyHandlers.ofString())
          .body();
    } catch (IOException | InterruptedException broken) {
      throw new IllegalStateException(broken);
    }
  }

  @Test
  void rawImportOverwritesExistingKeys() {
    client.await(client.raw().put(Bytes.ofUtf8("import-00001"), Bytes.ofUtf8("old")));
    Iterator<KeyValue> pairs =
        numbers().stream()
            .map(
                number ->
                    new KeyValue(
                        Bytes.ofUtf8("import-%05d".formatted(number)), Bytes.ofUtf8(name(number))))
            .iterator();

    long count = client.await(client.imports().raw(PairSource.of(pairs), SLICES, done -> {}));

    assertThat(count).isEqualTo(ROWS);
    assertThat(client.await(client.raw().get(Bytes.ofUtf8("import-00001"))))
        .contains(Bytes.ofUtf8(name(1)));
    assertThat(
            client
                .await(client.raw().scan(Bytes.ofUtf8("import-"), Bytes.ofUtf8("import."), ROWS))
                .pairs())
        .isNotEmpty();
  }

  private TableHandle table(String name, boolean withKey) {
    return table(client, name, withKey);
  }

  private static TableHandle table(AsyncClient client, String name, boolean withKey) {
    TableDefinition.Builder definition =
        TableDefinition.named("imports." + name)
            .required("id", DataType.BIGINT)
            .required("name", DataType.STRING);
    if (withKey) {
      definition.primaryKey("id");
    }
    return client.tables().handle(client.await(client.tables().createTable(definition.build())));
  }

  private static Bytes keyOf(TableHandle table, long id) {
    return Bytes.wrap(
        io.arrowraft.table.row.TableKeys.rowKey(table.schema(), new Object[] {id}, 0));
  }

  private static List<Integer> numbers() {
    return new ArrayList<>(IntStream.range(0, ROWS).boxed().toList());
  }

  private static String name(int number) {
    // Every hundredth value is too long to be stored inline.
    return "row " + number + (number % 100 == 0 ? "x".repeat(300) : "");
  }

  private static Iterator<Row> rows(TableHandle table, List<Integer> numbers) {
    return numbers.stream().map(number -> table.row((long) number, name(number))).iterator();
  }

  private List<String> names(TableHandle table) {
    SnapshotReader snapshot = client.await(client.snapshot());
    List<String> names = new ArrayList<>();
    var page = client.await(table.scan(snapshot, RowQuery.all(), 5_000));
    page.rows().forEach(row -> names.add(row.row().get("name").toString()));
    while (page.continuation().isPresent()) {
      page =
          client.await(
              table.scan(snapshot, RowQuery.all().continuedAt(page.continuation()), 5_000));
      page.rows().forEach(row -> names.add(row.row().get("name").toString()));
    }
    return names;
  }
}
