package io.arrowraft.simulation.workload.table;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.Tables;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.rows.LoadOptions;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.runtime.Async;
import io.arrowraft.simulation.check.OperationOutcome;
import io.arrowraft.simulation.check.SetHistory;
import io.arrowraft.simulation.check.Violation;
import io.arrowraft.simulation.workload.Outcomes;
import io.arrowraft.simulation.workload.Workload;
import io.arrowraft.table.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Inserts table rows singly, in batches and in bulk, updates an unchecked column, and reads rows by
 * key and by scan. Rows are never deleted, so they are checked as a grow-only set.
 */
public final class TableWorkload implements Workload {
  private static final String TABLE = "simulation.things";
  private static final TableDefinition DEFINITION =
      TableDefinition.named(TABLE)
          .required("id", DataType.BIGINT)
          .required("twice", DataType.BIGINT)
          .column("note", DataType.STRING)
          .primaryKey("id")
          .build();
  private static final int PAGE = 50;

  private final LongSupplier clock;
  private final int rowsMax;
  private final SetHistory history = new SetHistory();
  private final Map<Long, Long> pending = new TreeMap<>();
  private final List<Violation> violations = new ArrayList<>();
  private long nextRow = 1;
  private int nextNamespace;

  /**
   * Creates the workload.
   *
   * @param clock simulated clock, used to order operations
   * @param rowsMax maximum number of rows, after which inserts stop
   */
  public TableWorkload(LongSupplier clock, int rowsMax) {
    this.clock = clock;
    this.rowsMax = rowsMax;
  }

  @Override
  public String name() {
    return "table";
  }

  @Override
  public CompletableFuture<Void> prepare(AsyncClient client) {
    return client.tables().createTableIfAbsent(DEFINITION).thenAccept(made -> {});
  }

  @Override
  public CompletableFuture<Void> operate(AsyncClient client, RandomGenerator random) {
    int dice = random.nextInt(100);
    return client
        .tables()
        .open(TABLE)
        .thenCompose(
            table -> {
              if (nextRow < rowsMax && dice < 40) {
                return add(client, table, 1 + random.nextInt(4));
              }
              if (nextRow < rowsMax && dice < 45) {
                return load(table, 20);
              }
              if (dice < 60) {
                return change(client, table, 1 + random.nextLong(nextRow));
              }
              if (dice < 80) {
                return get(client, table, 1 + random.nextLong(nextRow));
              }
              if (dice < 84) {
                return dice < 82
                    ? checkCatalog(client)
                    : createAndDropNamespace(client, "brief_" + nextNamespace++);
              }
              return readAll(client);
            });
  }

  @Override
  public CompletableFuture<Void> readAll(AsyncClient client) {
    long invokedAt = clock.getAsLong();
    SortedSet<Long> elements = new TreeSet<>();
    return client
        .tables()
        .open(TABLE)
        .thenCompose(
            table ->
                client
                    .snapshot()
                    .thenCompose(snapshot -> scan(table, snapshot, RowQuery.all(), elements)))
        .thenAccept(done -> history.read(invokedAt, clock.getAsLong(), elements));
  }

  @Override
  public List<Violation> check() {
    // Inserts of crashed clients have an unknown outcome.
    pending.forEach(
        (row, at) -> history.added(row, at, clock.getAsLong(), OperationOutcome.UNKNOWN));
    pending.clear();
    List<Violation> all = new ArrayList<>(violations);
    history.check().forEach(each -> all.add(new Violation("table", each.text())));
    return all;
  }

  private CompletableFuture<Void> scan(
      TableHandle table, SnapshotReader snapshot, RowQuery query, SortedSet<Long> elements) {
    return table
        .scan(snapshot, query, PAGE)
        .thenCompose(
            page -> {
              page.rows().forEach(row -> elements.add(checked(row.row())));
              return page.continuation().isEmpty()
                  ? CompletableFuture.completedFuture(null)
                  : scan(table, snapshot, query.continuedAt(page.continuation()), elements);
            });
  }

  private long checked(Row row) {
    long id = row.getLong("id");
    if (row.getLong("twice") != 2 * id) {
      violations.add(new Violation("table", "a row differs from what was written: " + row));
    }
    return id;
  }

  private CompletableFuture<Void> add(AsyncClient client, TableHandle table, int count) {
    List<Row> rows = newRows(table, count);
    return noted(
        rows,
        client
            .begin()
            .thenCompose(
                transaction ->
                    table
                        .insertAll(transaction, rows)
                        .thenCompose(done -> transaction.commit())
                        .thenAccept(committed -> {})));
  }

  private CompletableFuture<Void> load(TableHandle table, int count) {
    List<Row> rows = newRows(table, count);
    long invokedAt = clock.getAsLong();
    return table
        .bulk()
        .load(rows.iterator(), LoadOptions.defaults(), done -> {})
        .handle(
            (loaded, failure) -> {
              // A failed load may have been partly applied.
              OperationOutcome outcome =
                  failure == null ? OperationOutcome.OK : OperationOutcome.UNKNOWN;
              for (Row row : rows) {
                pending.remove(row.getLong("id"));
                history.added(row.getLong("id"), invokedAt, clock.getAsLong(), outcome);
              }
              return failure;
            })
        .thenCompose(TableWorkload::passOn);
  }

  private List<Row> newRows(TableHandle table, int count) {
    List<Row> rows = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      long id = nextRow++;
      pending.put(id, clock.getAsLong());
      rows.add(table.row(id, 2 * id, id % 3 == 0 ? null : "row " + id));
    }
    return rows;
  }

  private CompletableFuture<Void> noted(List<Row> rows, CompletableFuture<Void> writing) {
    long invokedAt = clock.getAsLong();
    return writing
        .handle(
            (done, failure) -> {
              OperationOutcome outcome = Outcomes.of(failure);
              for (Row row : rows) {
                pending.remove(row.getLong("id"));
                history.added(row.getLong("id"), invokedAt, clock.getAsLong(), outcome);
              }
              return failure;
            })
        .thenCompose(TableWorkload::passOn);
  }

  private static CompletableFuture<Void> passOn(Throwable failure) {
    return failure == null
        ? CompletableFuture.completedFuture(null)
        : CompletableFuture.failedFuture(Async.cause(failure));
  }

  private CompletableFuture<Void> change(AsyncClient client, TableHandle table, long id) {
    Row changes = Row.builder().set("id", id).set("note", "at " + clock.getAsLong()).build();
    return client
        .begin()
        .thenCompose(
            (OptimisticTransaction transaction) ->
                table
                    .update(transaction, changes)
                    .thenCompose(found -> transaction.commit())
                    .thenAccept(committed -> {}));
  }

  private CompletableFuture<Void> get(AsyncClient client, TableHandle table, long id) {
    return client
        .snapshot()
        .thenCompose(snapshot -> table.get(snapshot, id))
        .thenAccept(found -> found.ifPresent(this::checked));
  }

  /** Lists namespaces and tables, and checks that creating an existing table fails. */
  private static CompletableFuture<Void> checkCatalog(AsyncClient client) {
    return client
        .tables()
        .namespaces()
        .list()
        .thenCompose(names -> client.tables().tables("simulation"))
        .thenCompose(
            names ->
                client
                    .tables()
                    .createTable(DEFINITION)
                    .handle(
                        (made, refused) ->
                            Async.cause(refused) instanceof ArrowraftException
                                ? null
                                : new IllegalStateException(
                                    "creating an existing table was not rejected", refused)))
        .thenCompose(TableWorkload::passOn);
  }

  /** Creates a private namespace with one table, then drops both. */
  private CompletableFuture<Void> createAndDropNamespace(AsyncClient client, String namespace) {
    String name = namespace + ".things";
    Tables tables = client.tables();
    TableDefinition definition =
        TableDefinition.named(name).required("id", DataType.BIGINT).primaryKey("id").build();
    return tables
        .namespaces()
        .create(namespace)
        .thenCompose(made -> tables.createTable(definition))
        .thenCompose(made -> tables.namespaces().drop(namespace).handle((gone, refused) -> refused))
        .thenAccept(
            refused ->
                mustBe(refused != null, "a namespace was dropped although it contains a table"))
        .thenCompose(kept -> tables.open(name))
        .thenCompose(table -> table.autoCommit().insert(table.row(1L)))
        .thenCompose(added -> tables.dropTable(name))
        .thenCompose(dropped -> tables.tables(namespace))
        .thenAccept(left -> mustBe(left.isEmpty(), "a dropped table is listed"))
        .thenCompose(empty -> tables.namespaces().drop(namespace))
        .thenCompose(gone -> tables.namespaces().list())
        .thenAccept(left -> mustBe(!left.contains(namespace), "a dropped namespace is listed"));
  }

  private void mustBe(boolean so, String otherwise) {
    if (!so) {
      violations.add(new Violation("table", otherwise));
    }
  }
}
