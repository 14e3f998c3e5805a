package io.arrowraft.simulation.workload.table;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.change.SchemaJob;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.data.TableDefinition.ColumnDefinition;
import io.arrowraft.client.data.TableDefinition.IndexDefinition;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.kv.txn.WritableTransaction;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.runtime.Async;
import io.arrowraft.simulation.check.IndexHistory;
import io.arrowraft.simulation.check.OperationOutcome;
import io.arrowraft.simulation.check.VersionHistory;
import io.arrowraft.simulation.check.Violation;
import io.arrowraft.simulation.workload.Outcomes;
import io.arrowraft.simulation.workload.RecentReadTimestamps;
import io.arrowraft.simulation.workload.Workload;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Adds and drops indexes and columns while fast and slow transactions write rows, from clients with
 * current or stale schemas.
 *
 * <p>Several clients execute the same schema changes and take over from crashed clients. In every
 * snapshot, the indexes must match the rows and the rows must match the committed writes.
 */
public final class SchemaWorkload implements Workload {
  private static final TableName TABLE = new TableName("simulation", "changing");
  private static final TableDefinition DEFINITION =
      TableDefinition.named(TABLE.toString())
          .required("id", DataType.BIGINT)
          .required("tag", DataType.BIGINT)
          .required("writer", DataType.BIGINT)
          .primaryKey("id")
          .index("by_tag", "tag")
          .build();
  private static final List<IndexDefinition> INDEXES =
      List.of(
          new IndexDefinition("by_tag", false, List.of("tag")),
          new IndexDefinition("by_writer", true, List.of("writer")),
          new IndexDefinition("by_both", false, List.of("tag", "writer")));
  private static final ColumnDefinition EXTRA =
      new ColumnDefinition("extra", DataType.BIGINT, false, Optional.of(7L));
  private static final int ROWS = 24;
  private static final int TAGS = 4;
  private static final int CHANGES_MAX = 12;

  /** Maximum delay before a slow transaction commits. Longer than two steps of a schema change. */
  private static final Duration SLOW_MAX = Duration.ofSeconds(7);

  private final IndexHistory indexes = new IndexHistory();
  private final VersionHistory rows = new VersionHistory();
  private final RecentReadTimestamps remembered = new RecentReadTimestamps();
  private final List<Opened> opened = new ArrayList<>();
  private final SchemaJobs jobs;
  private final int slowMaxMillis;
  private long nextWriter = VersionHistory.ABSENT + 1;

  /** A transaction's write to a row. */
  private interface Writing {
    /** Runs the write and returns whether it changed anything. Deleting a missing row does not. */
    CompletableFuture<Boolean> run(WritableTransaction transaction);
  }

  /** A table handle and the client that opened it, which may have crashed. */
  private record Opened(AsyncClient client, TableHandle table) {}

  /** Result of a successful transaction. */
  private record Committed(boolean wrote, Timestamp timestamp) {}

  /**
   * Creates the workload.
   *
   * @param lifeTime GC life time, if garbage and dropped data are collected within seconds. A
   *     longer transaction may be rejected as too old on every retry, so delays are limited to half
   *     of it.
   */
  public SchemaWorkload(Optional<Duration> lifeTime) {
    this.jobs = new SchemaJobs(CHANGES_MAX, lifeTime.isPresent());
    this.slowMaxMillis =
        Math.toIntExact(lifeTime.map(life -> life.dividedBy(2)).orElse(SLOW_MAX).toMillis());
  }

  @Override
  public String name() {
    return "schema";
  }

  @Override
  public CompletableFuture<Void> prepare(AsyncClient client) {
    return client.tables().createTableIfAbsent(DEFINITION).thenAccept(made -> {});
  }

  @Override
  public CompletableFuture<Void> operate(AsyncClient client, RandomGenerator random) {
    int dice = random.nextInt(100);
    if (dice < 65) {
      return opened(client).thenCompose(table -> write(client, table, random));
    }
    if (dice < 75) {
      return change(client, random);
    }
    if (dice < 82) {
      return jobs.help(client);
    }
    Optional<Timestamp> earlier = dice < 90 ? remembered.any(random) : Optional.empty();
    return earlier.isPresent()
        ? remembered.readAt(
            earlier.get(), timestamp -> verify(client, client.snapshotAt(timestamp)))
        : client.snapshot().thenCompose(snapshot -> verify(client, snapshot));
  }

  /**
   * Completes all schema changes and verifies the table. Dropped data is deleted once the GC safe
   * point has passed it.
   */
  @Override
  public CompletableFuture<Void> readAll(AsyncClient client) {
    return jobs.endAll(client)
        .thenCompose(
            gone ->
                client
                    .snapshot()
                    .thenCompose(
                        snapshot ->
                            verify(client, snapshot)
                                .thenCompose(
                                    looked ->
                                        gone
                                            ? checkDroppedDataDeleted(client, snapshot)
                                            : CompletableFuture.completedFuture(null))));
  }

  private CompletableFuture<Void> checkDroppedDataDeleted(
      AsyncClient client, SnapshotReader snapshot) {
    return client
        .tables()
        .schema(snapshot, TABLE)
        .thenCompose(
            schema -> new TableAudit(indexes, snapshot, schema).checkDroppedIndexesEmpty());
  }

  @Override
  public List<Violation> check() {
    List<Violation> all = new ArrayList<>(jobs.check());
    all.addAll(indexes.check());
    rows.check().forEach(each -> all.add(new Violation("schema", each.text())));
    return all;
  }

  // Schema changes.

  private CompletableFuture<Void> change(AsyncClient client, RandomGenerator random) {
    int what = random.nextInt(INDEXES.size() + 1);
    boolean cancels = random.nextInt(100) < 15;
    return jobs.begin(
        client,
        cancels,
        asking ->
            asking
                .tables()
                .open(TABLE.toString())
                .thenCompose(table -> submit(asking, table.schema(), what)));
  }

  private CompletableFuture<SchemaJob> submit(AsyncClient client, TableSchema schema, int what) {
    String table = TABLE.toString();
    if (what == INDEXES.size()) {
      return schema.column(EXTRA.name()).isEmpty()
          ? client.tables().alter().addColumn(table, EXTRA)
          : client.tables().alter().dropColumn(table, EXTRA.name());
    }
    IndexDefinition index = INDEXES.get(what);
    return schema.index(index.name()).isEmpty()
        ? client.tables().alter().addIndex(table, index)
        : client.tables().alter().dropIndex(table, index.name());
  }

  // Row writes.

  /**
   * Opens the table once per client and keeps the handle across schema changes, as applications do.
   */
  private CompletableFuture<TableHandle> opened(AsyncClient client) {
    Optional<Opened> known = opened.stream().filter(each -> each.client() == client).findFirst();
    return known.isPresent()
        ? CompletableFuture.completedFuture(known.get().table())
        : client
            .tables()
            .open(TABLE.toString())
            .whenComplete(
                (table, failure) -> {
                  if (failure == null) {
                    opened.add(new Opened(client, table));
                  }
                });
  }

  private CompletableFuture<Void> write(
      AsyncClient client, TableHandle table, RandomGenerator random) {
    long writer = nextWriter++;
    int id = random.nextInt(ROWS);
    boolean deletes = random.nextInt(100) < 25;
    boolean updates = random.nextBoolean();
    Row row = row(table, id, writer, random);
    Writing writing =
        deletes
            ? transaction -> table.delete(transaction, (long) id)
            : transaction ->
                (updates ? put(table, transaction, row) : table.upsert(transaction, row))
                    .thenApply(written -> true);
    int slowMillis = random.nextInt(100) < 20 ? random.nextInt(slowMaxMillis) : 0;
    SortedSet<Integer> one = new TreeSet<>(List.of(id));
    SortedSet<Integer> nothing = new TreeSet<>();
    rows.invoked(writer, deletes ? nothing : one, deletes ? one : nothing);
    return commit(client, writing, slowMillis, random.nextInt(100) < 65)
        .handle((committed, failure) -> ended(writer, committed, failure))
        .thenCompose(
            failure ->
                failure == null
                    ? CompletableFuture.completedFuture(null)
                    : CompletableFuture.failedFuture(Async.cause(failure)));
  }

  private static Row row(TableHandle table, long id, long writer, RandomGenerator random) {
    Row.Builder row =
        Row.builder().set("id", id).set("tag", (long) random.nextInt(TAGS)).set("writer", writer);
    if (table.schema().column(EXTRA.name()).isPresent() && random.nextBoolean()) {
      row.set(EXTRA.name(), (long) random.nextInt(TAGS));
    }
    return row.build();
  }

  /** Updates the row if it exists, and inserts it otherwise. */
  private static CompletableFuture<Void> put(
      TableHandle table, WritableTransaction transaction, Row row) {
    return table
        .update(transaction, row)
        .thenCompose(
            found ->
                found ? CompletableFuture.completedFuture(null) : table.insert(transaction, row));
  }

  private static CompletableFuture<Committed> commit(
      AsyncClient client, Writing writing, int slowMillis, boolean optimistic) {
    CompletableFuture<? extends WritableTransaction> begun =
        optimistic ? client.begin() : client.beginPessimistic();
    return begun.thenCompose(
        transaction ->
            writing
                .run(transaction)
                .thenCompose(
                    wrote ->
                        linger(client, slowMillis)
                            .thenCompose(later -> transaction.commit())
                            .thenApply(timestamp -> new Committed(wrote, timestamp)))
                .whenComplete((committed, failure) -> transaction.rollback()));
  }

  private static CompletableFuture<Void> linger(AsyncClient client, int millis) {
    CompletableFuture<Void> over = new CompletableFuture<>();
    client.transactions().later(Duration.ofMillis(millis), () -> over.complete(null));
    return over;
  }

  private Throwable ended(long writer, Committed committed, Throwable failure) {
    OperationOutcome outcome = Outcomes.of(failure);
    if (outcome == OperationOutcome.OK && committed.wrote()) {
      rows.committed(writer, committed.timestamp().value());
    } else if (outcome != OperationOutcome.UNKNOWN) {
      rows.failed(writer);
    }
    return failure;
  }

  private CompletableFuture<Void> verify(AsyncClient client, SnapshotReader snapshot) {
    return client
        .tables()
        .schema(snapshot, TABLE)
        .thenCompose(
            schema ->
                new TableAudit(indexes, snapshot, schema)
                    .compare()
                    .thenAccept(found -> note(snapshot, schema.asWritten(), found)));
  }

  private void note(
      SnapshotReader snapshot, TableSchema schema, List<TableAudit.StoredRow> stored) {
    int id = schema.columns().indexOf(schema.column("id").orElseThrow());
    int writer = schema.columns().indexOf(schema.column("writer").orElseThrow());
    SortedMap<Integer, Long> found = new TreeMap<>();
    for (int row = 0; row < ROWS; row++) {
      found.put(row, VersionHistory.ABSENT);
    }
    stored.forEach(
        row ->
            found.put(
                ((Number) row.values()[id]).intValue(),
                ((Number) row.values()[writer]).longValue()));
    rows.read(snapshot.timestamp().value(), found);
    remembered.add(snapshot.timestamp());
  }
}
