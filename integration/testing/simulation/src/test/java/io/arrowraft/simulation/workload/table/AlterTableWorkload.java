package io.arrowraft.simulation.workload.table;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.change.SchemaJob;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.data.TableDefinition.ColumnDefinition;
import io.arrowraft.client.data.TableDefinition.IndexDefinition;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.kv.txn.WritableTransaction;
import io.arrowraft.rows.RowPage;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.StoredRow;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.runtime.Async;
import io.arrowraft.simulation.check.EpochHistory;
import io.arrowraft.simulation.check.IndexHistory;
import io.arrowraft.simulation.check.OperationOutcome;
import io.arrowraft.simulation.check.VersionHistory;
import io.arrowraft.simulation.check.Violation;
import io.arrowraft.simulation.workload.Outcomes;
import io.arrowraft.simulation.workload.RecentReadTimestamps;
import io.arrowraft.simulation.workload.Scans;
import io.arrowraft.simulation.workload.Workload;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Truncates a table, renames, drops and re-adds its columns, and adds and drops a unique index, all
 * with concurrent and possibly conflicting writes.
 *
 * <p>In every snapshot, each row must have its last written values under the current column names,
 * a re-added column must not expose the values of the dropped one, and the index must match the
 * rows. At the end, no dropped data may remain.
 */
public final class AlterTableWorkload implements Workload {
  private static final TableName TABLE = new TableName("simulation", "shifting");
  private static final List<String> NAMES = List.of("label", "title");
  private static final String EXTRA = "extra";
  private static final long EXTRA_DEFAULT = 7;
  private static final IndexDefinition UNIQUE =
      new IndexDefinition("by_code", true, List.of("code"));
  private static final int ROWS = 16;

  /**
   * Number of distinct values of the uniquely indexed {@code code} column, large enough that two
   * rows rarely get the same value.
   */
  private static final int CODES = 200;

  private static final int PAGE = 10;
  private static final int CHANGES_MAX = 10;

  private final SchemaJobs jobs;
  private final EpochHistory rows = new EpochHistory();
  private final IndexHistory indexes = new IndexHistory();
  private final RecentReadTimestamps remembered = new RecentReadTimestamps();
  private final List<Violation> violations = new ArrayList<>();

  /**
   * Maps each writer id to the column id that the {@code extra} column had when that writer set it.
   * Writers that omitted the column have no entry.
   */
  private final Map<Long, Long> extras = new TreeMap<>();

  private long nextWriter = VersionHistory.ABSENT + 1;

  /**
   * Creates the workload.
   *
   * @param collects whether garbage, including dropped data, is collected within seconds
   */
  public AlterTableWorkload(boolean collects) {
    this.jobs = new SchemaJobs(CHANGES_MAX, collects);
  }

  @Override
  public String name() {
    return "definitions";
  }

  @Override
  public CompletableFuture<Void> prepare(AsyncClient client) {
    TableDefinition definition =
        TableDefinition.named(TABLE.toString())
            .required("id", DataType.BIGINT)
            .required("writer", DataType.BIGINT)
            .column("code", DataType.BIGINT)
            .column(NAMES.get(0), DataType.BIGINT)
            .primaryKey("id")
            .build();
    return client.tables().createTableIfAbsent(definition).thenAccept(made -> {});
  }

  @Override
  public CompletableFuture<Void> operate(AsyncClient client, RandomGenerator random) {
    int dice = random.nextInt(100);
    if (dice < 60) {
      return write(client, random);
    }
    if (dice < 72) {
      int what = random.nextInt(10);
      return jobs.begin(client, random.nextInt(100) < 10, asking -> change(asking, what));
    }
    if (dice < 78) {
      return jobs.help(client);
    }
    Optional<Timestamp> earlier = dice < 86 ? remembered.any(random) : Optional.empty();
    boolean down = random.nextBoolean();
    return earlier.isPresent()
        ? remembered.readAt(earlier.get(), at -> verify(client, client.snapshotAt(at), down))
        : client.snapshot().thenCompose(snapshot -> verify(client, snapshot, down));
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
                            verify(client, snapshot, false)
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
            schema -> {
              CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
              for (long number : rows.tableIds()) {
                if (number != schema.tableId()) {
                  done = done.thenCompose(before -> mustBeEmpty(snapshot, number));
                }
              }
              return done;
            });
  }

  private CompletableFuture<Void> mustBeEmpty(SnapshotReader snapshot, long number) {
    KeyRange range = KeyRange.prefix(TableKeys.tablePrefix(number));
    return Scans.all(
            snapshot,
            Bytes.wrap(range.start().toByteArray()),
            Bytes.wrap(range.end().toByteArray()),
            PAGE)
        .thenAccept(
            left -> {
              if (!left.isEmpty()) {
                violation(
                    "%d keys remain after table %d was truncated".formatted(left.size(), number));
              }
            });
  }

  @Override
  public List<Violation> check() {
    List<Violation> all = new ArrayList<>(violations);
    all.addAll(jobs.check());
    all.addAll(indexes.check());
    all.addAll(rows.check());
    return all;
  }

  private void violation(String text) {
    violations.add(new Violation("schema", text));
  }

  private static CompletableFuture<SchemaJob> change(AsyncClient client, int what) {
    String table = TABLE.toString();
    return client
        .tables()
        .open(table)
        .thenCompose(
            opened -> {
              TableSchema schema = opened.schema();
              if (what < 3) {
                return client.tables().alter().truncate(table);
              }
              if (what < 5) {
                String now = nameIn(schema);
                return client
                    .tables()
                    .alter()
                    .renameColumn(table, now, NAMES.get(1 - NAMES.indexOf(now)));
              }
              if (what < 8) {
                return schema.column(EXTRA).isPresent()
                    ? client.tables().alter().dropColumn(table, EXTRA)
                    : client
                        .tables()
                        .alter()
                        .addColumn(
                            table,
                            new ColumnDefinition(
                                EXTRA, DataType.BIGINT, false, Optional.of(EXTRA_DEFAULT)));
              }
              return schema.index(UNIQUE.name()).isPresent()
                  ? client.tables().alter().dropIndex(table, UNIQUE.name())
                  : client.tables().alter().addIndex(table, UNIQUE);
            });
  }

  private static String nameIn(TableSchema schema) {
    return NAMES.stream().filter(name -> schema.column(name).isPresent()).findFirst().orElseThrow();
  }

  // Row writes.

  private CompletableFuture<Void> write(AsyncClient client, RandomGenerator random) {
    long writer = nextWriter++;
    int id = random.nextInt(ROWS);
    int dice = random.nextInt(100);
    long code = random.nextInt(CODES);
    boolean fillsExtra = random.nextBoolean();
    CompletableFuture<? extends WritableTransaction> begun =
        random.nextBoolean() ? client.begin() : client.beginPessimistic();
    return client
        .tables()
        .open(TABLE.toString())
        .thenCompose(
            table ->
                begun.thenCompose(
                    transaction ->
                        client
                            .tables()
                            .schema(transaction, TABLE)
                            .thenCompose(
                                schema -> {
                                  Row row = row(schema, id, writer, code, fillsExtra);
                                  return write(table, transaction, schema, row, dice);
                                })
                            .whenComplete((done, failure) -> transaction.rollback())));
  }

  private Row row(TableSchema schema, long id, long writer, long code, boolean fillsExtra) {
    Row.Builder row =
        Row.builder()
            .set("id", id)
            .set("writer", writer)
            .set("code", code % 4 == 0 ? null : code)
            .set(nameIn(schema), 3 * writer);
    Optional<Column> extra = schema.column(EXTRA).filter(column -> fillsExtra);
    extra.ifPresent(
        column -> {
          extras.put(writer, column.id());
          row.set(EXTRA, writer);
        });
    return row.build();
  }

  /** Upserts a row, inserts it unless it conflicts, deletes it, or gives it another row's code. */
  private CompletableFuture<Void> write(
      TableHandle table, WritableTransaction transaction, TableSchema schema, Row row, int dice) {
    long writer = row.getLong("writer");
    TreeSet<Integer> changed = new TreeSet<>(List.of((int) row.getLong("id")));
    TreeSet<Integer> nothing = new TreeSet<>();
    boolean deletes = dice < 20;
    boolean takes = dice >= 80;
    if (takes) {
      changed.add((int) neighbour(row));
    }
    rows.invoked(
        schema.tableId(), writer, deletes ? nothing : changed, deletes ? changed : nothing);
    CompletableFuture<Boolean> writing =
        deletes
            ? table.delete(transaction, row.getLong("id"))
            : dice < 50
                ? table.insertIgnore(transaction, row)
                : (takes ? takeCode(table, transaction, row) : table.upsert(transaction, row))
                    .thenApply(written -> true);
    return writing
        .thenCompose(
            wrote -> transaction.commit().thenApply(at -> Optional.of(at).filter(any -> wrote)))
        .handle(
            (at, failure) -> {
              OperationOutcome outcome = Outcomes.of(failure);
              if (outcome == OperationOutcome.OK && at.isPresent()) {
                rows.committed(schema.tableId(), writer, at.get().value());
              } else if (outcome != OperationOutcome.UNKNOWN) {
                rows.failed(schema.tableId(), writer);
              }
              return failure;
            })
        .thenCompose(
            failure ->
                failure == null || isTaken(Async.cause(failure))
                    ? CompletableFuture.completedFuture(null)
                    : CompletableFuture.failedFuture(Async.cause(failure)));
  }

  private static long neighbour(Row row) {
    return (row.getLong("id") + 1) % ROWS;
  }

  /**
   * Sets the row's {@code code} to that of the next row, and gives the next row the {@code code}
   * from {@code row}. The two upserts run in either order.
   */
  private static CompletableFuture<Void> takeCode(
      TableHandle table, WritableTransaction transaction, Row row) {
    long neighbour = neighbour(row);
    return table
        .get(transaction, neighbour)
        .thenCompose(
            found -> {
              Object taken = found.map(there -> there.get("code")).orElse(null);
              Row taker = with(row, row.getLong("id"), taken);
              Row giver = with(row, neighbour, row.get("code"));
              boolean givesFirst = row.getLong("writer") % 4 != 0;
              return table
                  .upsert(transaction, givesFirst ? giver : taker)
                  .thenCompose(first -> table.upsert(transaction, givesFirst ? taker : giver));
            });
  }

  private static Row with(Row row, long id, Object code) {
    Row.Builder changed = Row.builder();
    for (String column : row.columns()) {
      changed.set(
          column, column.equals("id") ? id : column.equals("code") ? code : row.get(column));
    }
    return changed.build();
  }

  /**
   * Returns whether the write failed because its {@code code} value already exists in the unique
   * index. This is a valid result that a retry would not change.
   */
  private static boolean isTaken(Throwable failure) {
    return failure instanceof InvalidRequestException refused
        && refused.code() == ErrorCode.KEY_EXISTS;
  }

  // Verification.

  /**
   * Reads and verifies the table at a snapshot.
   *
   * @param down whether to scan in reverse
   */
  private CompletableFuture<Void> verify(
      AsyncClient client, SnapshotReader snapshot, boolean down) {
    List<Row> found = new ArrayList<>();
    return client
        .tables()
        .schema(snapshot, TABLE)
        .thenCompose(
            schema ->
                new TableAudit(indexes, snapshot, schema)
                    .compare()
                    .thenCompose(stored -> client.tables().open(TABLE.toString()))
                    .thenCompose(
                        table ->
                            table
                                .scan(snapshot, RowQuery.all().descending(down), PAGE)
                                .thenCompose(page -> more(table, snapshot, page, down, found)))
                    .thenAccept(read -> note(snapshot.timestamp(), schema, found)));
  }

  private static CompletableFuture<Void> more(
      TableHandle table, SnapshotReader snapshot, RowPage page, boolean down, List<Row> found) {
    page.rows().stream().map(StoredRow::row).forEach(found::add);
    if (page.continuation().isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return table
        .scan(snapshot, RowQuery.all().descending(down).continuedAt(page.continuation()), PAGE)
        .thenCompose(next -> more(table, snapshot, next, down, found));
  }

  private void note(Timestamp timestamp, TableSchema schema, List<Row> read) {
    SortedMap<Integer, Long> found = new TreeMap<>();
    for (int id = 0; id < ROWS; id++) {
      found.put(id, VersionHistory.ABSENT);
    }
    for (Row row : read) {
      long writer = row.getLong("writer");
      found.put((int) row.getLong("id"), writer);
      Optional<Column> extra = schema.column(EXTRA);
      boolean filled = extra.isPresent() && extras.getOrDefault(writer, 0L) == extra.get().id();
      boolean fits =
          row.getLong(nameIn(schema)) == 3 * writer
              && row.has(EXTRA) == extra.isPresent()
              && (extra.isEmpty() || row.getLong(EXTRA) == (filled ? writer : EXTRA_DEFAULT));
      if (!fits) {
        violation("at %s a row differs from what was written: %s".formatted(timestamp, row));
      }
    }
    rows.read(schema.tableId(), timestamp.value(), found);
    remembered.add(timestamp);
  }
}
