package io.arrowraft.simulation.workload.table;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.PessimisticTransaction;
import io.arrowraft.kv.txn.Savepoint;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.kv.txn.TransactionMode;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.StoredRow;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.runtime.Async;
import io.arrowraft.simulation.check.OperationOutcome;
import io.arrowraft.simulation.check.VersionHistory;
import io.arrowraft.simulation.check.Violation;
import io.arrowraft.simulation.workload.Outcomes;
import io.arrowraft.simulation.workload.RecentReadTimestamps;
import io.arrowraft.simulation.workload.Workload;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Looks up people by a unique name index in a table with generated primary keys.
 *
 * <p>Transactions lock a name, whether or not it exists, and insert, update or delete its row,
 * sometimes after a rollback to a savepoint. Some are cancelled while waiting for the lock. A name
 * must never have two rows, every kind of index lookup must match a table scan at the same
 * timestamp, and no locks may remain at the end.
 */
public final class LookupWorkload implements Workload {
  private static final TableName TABLE = new TableName("simulation", "people");
  private static final TableDefinition DEFINITION =
      TableDefinition.named(TABLE.toString())
          .required("id", DataType.BIGINT)
          .required("name", DataType.BIGINT)
          .required("town", DataType.BIGINT)
          .required("writer", DataType.BIGINT)
          .primaryKey("id")
          .autoRandom()
          .uniqueIndex("by_name", "name")
          .index("by_town", "town", "writer")
          .build();
  private static final int NAMES = 14;
  private static final int TOWNS = 4;
  private static final int PAGE = 3;
  private static final int ALL = 100;
  private static final int CANCEL_DELAY_MAX_MILLIS = 30;

  /** The kind of index lookup. */
  private enum LookupKind {
    UPWARDS,
    DOWNWARDS,
    PART,
    ONE
  }

  private final VersionHistory history = new VersionHistory();
  private final RecentReadTimestamps remembered = new RecentReadTimestamps();
  private final List<Violation> violations = new ArrayList<>();
  private long nextWriter = VersionHistory.ABSENT + 1;

  @Override
  public String name() {
    return "lookups";
  }

  @Override
  public CompletableFuture<Void> prepare(AsyncClient client) {
    return client.tables().createTableIfAbsent(DEFINITION).thenAccept(made -> {});
  }

  @Override
  public CompletableFuture<Void> operate(AsyncClient client, RandomGenerator random) {
    int dice = random.nextInt(100);
    if (dice < 50) {
      return write(client, random);
    }
    if (dice < 55) {
      return lockAndCancel(client, random.nextInt(NAMES), random.nextInt(CANCEL_DELAY_MAX_MILLIS));
    }
    Optional<Timestamp> earlier = dice < 70 ? remembered.any(random) : Optional.empty();
    long town = random.nextInt(TOWNS);
    LookupKind way = LookupKind.values()[random.nextInt(LookupKind.values().length)];
    return earlier.isPresent()
        ? remembered.readAt(earlier.get(), at -> verify(client, client.snapshotAt(at), way, town))
        : client.snapshot().thenCompose(snapshot -> verify(client, snapshot, way, town));
  }

  @Override
  public CompletableFuture<Void> readAll(AsyncClient client) {
    CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
    for (LookupKind way : LookupKind.values()) {
      done =
          done.thenCompose(before -> client.snapshot())
              .thenCompose(snapshot -> verify(client, snapshot, way, way.ordinal()));
    }
    return done.thenCompose(looked -> lockAll(client));
  }

  /**
   * Locks all names, which succeeds only if running clients released their locks and the locks of
   * crashed clients have expired.
   */
  private static CompletableFuture<Void> lockAll(AsyncClient client) {
    return client
        .tables()
        .open(TABLE.toString())
        .thenCompose(
            table ->
                client.retrying(
                    TransactionMode.PESSIMISTIC,
                    transaction -> {
                      CompletableFuture<?> locked = CompletableFuture.completedFuture(null);
                      for (long name = 0; name < NAMES; name++) {
                        long next = name;
                        locked =
                            locked.thenCompose(
                                before -> table.index("by_name").getForUpdate(transaction, next));
                      }
                      return locked.thenApply(all -> null);
                    }));
  }

  @Override
  public List<Violation> check() {
    List<Violation> all = new ArrayList<>(violations);
    history.check().forEach(each -> all.add(new Violation("lookups", each.text())));
    return all;
  }

  // Writing.

  /** Requests the lock on a name and rolls back after a delay, whether or not it was granted. */
  private static CompletableFuture<Void> lockAndCancel(AsyncClient client, long name, int millis) {
    return client
        .tables()
        .open(TABLE.toString())
        .thenCompose(
            table ->
                client
                    .beginPessimistic()
                    .thenCompose(
                        transaction -> {
                          CompletableFuture<Void> gone = new CompletableFuture<>();
                          CompletableFuture<?> waiting =
                              table.index("by_name").getForUpdate(transaction, name);
                          client
                              .transactions()
                              .later(
                                  Duration.ofMillis(millis),
                                  () -> {
                                    waiting.cancel(false);
                                    transaction.rollback();
                                    gone.complete(null);
                                  });
                          return gone;
                        }));
  }

  private CompletableFuture<Void> write(AsyncClient client, RandomGenerator random) {
    long writer = nextWriter++;
    int name = random.nextInt(NAMES);
    long town = random.nextInt(TOWNS);
    boolean removes = random.nextInt(100) < 30;
    TreeSet<Integer> one = new TreeSet<>(List.of(name));
    TreeSet<Integer> nothing = new TreeSet<>();
    history.invoked(writer, removes ? nothing : one, removes ? one : nothing);
    return client
        .tables()
        .open(TABLE.toString())
        .thenCompose(
            table ->
                client
                    .beginPessimistic()
                    .thenCompose(
                        transaction ->
                            table
                                .index("by_name")
                                .getForUpdate(transaction, (long) name)
                                .thenCompose(
                                    found ->
                                        removes
                                            ? remove(table, transaction, found)
                                            : put(table, transaction, found, name, town, writer))
                                .thenCompose(
                                    wrote ->
                                        transaction
                                            .commit()
                                            .thenApply(at -> Optional.of(at).filter(any -> wrote)))
                                .whenComplete((at, failure) -> transaction.rollback())))
        .handle((at, failure) -> ended(writer, at, failure))
        .thenCompose(
            failure ->
                failure == null
                    ? CompletableFuture.completedFuture(null)
                    : CompletableFuture.failedFuture(Async.cause(failure)));
  }

  /**
   * Records the outcome of a transaction.
   *
   * @param at commit timestamp, or empty if there was nothing to write
   */
  private Throwable ended(long writer, Optional<Timestamp> at, Throwable failure) {
    OperationOutcome outcome = Outcomes.of(failure);
    if (outcome == OperationOutcome.OK && at.isPresent()) {
      history.committed(writer, at.get().value());
    } else if (outcome != OperationOutcome.UNKNOWN) {
      history.failed(writer);
    }
    return failure;
  }

  /** Updates the row, rolls back to a savepoint and deletes the row. Returns whether it existed. */
  private static CompletableFuture<Boolean> remove(
      TableHandle table, PessimisticTransaction transaction, Optional<Row> found) {
    if (found.isEmpty()) {
      return CompletableFuture.completedFuture(false);
    }
    Savepoint before = transaction.savepoint();
    return table
        .update(
            transaction,
            Row.builder().set("id", found.get().getLong("id")).set("town", (long) TOWNS).build())
        .thenCompose(
            moved -> {
              transaction.rollbackTo(before);
              return table.delete(transaction, found.get().getLong("id"));
            })
        .thenApply(LookupWorkload::mustBeThere);
  }

  private static CompletableFuture<Boolean> put(
      TableHandle table,
      PessimisticTransaction transaction,
      Optional<Row> found,
      long name,
      long town,
      long writer) {
    Row.Builder row = Row.builder().set("town", town).set("writer", writer);
    return found.isPresent()
        ? table
            .update(transaction, row.set("id", found.get().getLong("id")).build())
            .thenApply(LookupWorkload::mustBeThere)
        : table.insert(transaction, row.set("name", name).build()).thenApply(added -> true);
  }

  private static boolean mustBeThere(boolean found) {
    if (!found) {
      throw new IllegalStateException("a locked row has disappeared");
    }
    return true;
  }

  // Verification.

  private CompletableFuture<Void> verify(
      AsyncClient client, SnapshotReader snapshot, LookupKind way, long number) {
    return client
        .tables()
        .open(TABLE.toString())
        .thenCompose(
            table ->
                table
                    .scan(snapshot, RowQuery.all(), ALL)
                    .thenCompose(
                        page -> {
                          List<Row> rows = page.rows().stream().map(StoredRow::row).toList();
                          note(snapshot.timestamp(), rows);
                          return way == LookupKind.ONE
                              ? compareOne(table, snapshot, number, rows)
                              : compareTown(table, snapshot, way, number, rows);
                        }));
  }

  private void note(Timestamp timestamp, List<Row> rows) {
    SortedMap<Integer, Long> found = new TreeMap<>();
    for (int name = 0; name < NAMES; name++) {
      found.put(name, VersionHistory.ABSENT);
    }
    for (Row row : rows) {
      if (found.put((int) row.getLong("name"), row.getLong("writer")) != VersionHistory.ABSENT) {
        violations.add(new Violation("lookups", "two rows have the name of " + row));
      }
    }
    history.read(timestamp.value(), found);
    remembered.add(timestamp);
  }

  private CompletableFuture<Void> compareOne(
      TableHandle table, SnapshotReader snapshot, long name, List<Row> rows) {
    List<Row> expected = rows.stream().filter(row -> row.getLong("name") == name).toList();
    return table
        .index("by_name")
        .get(snapshot, name)
        .thenAccept(
            found -> mustEqual("name " + name, snapshot, expected, found.stream().toList()));
  }

  private CompletableFuture<Void> compareTown(
      TableHandle table, SnapshotReader snapshot, LookupKind way, long town, List<Row> rows) {
    List<Row> expected = new ArrayList<>(rows);
    expected.removeIf(row -> row.getLong("town") != town);
    expected.sort(Comparator.comparingLong(row -> row.getLong("writer")));
    RowQuery query =
        RowQuery.byIndex("by_town").prefix(town).descending(way == LookupKind.DOWNWARDS);
    if (way == LookupKind.PART && !expected.isEmpty()) {
      long middle = expected.get(expected.size() / 2).getLong("writer");
      expected.removeIf(row -> row.getLong("writer") < middle);
      query = query.atLeast(middle);
    }
    if (way == LookupKind.DOWNWARDS) {
      Collections.reverse(expected);
    }
    return all(table, snapshot, query, new ArrayList<>())
        .thenAccept(found -> mustEqual(way + " in town " + town, snapshot, expected, found));
  }

  private void mustEqual(
      String what, SnapshotReader snapshot, List<Row> expected, List<Row> found) {
    if (!expected.equals(found)) {
      violations.add(
          new Violation(
              "lookups",
              "at %s the index returns %s for %s, but the table scan returns %s"
                  .formatted(snapshot.timestamp(), found, what, expected)));
    }
  }

  /** Reads all rows in an index range, page by page. */
  private static CompletableFuture<List<Row>> all(
      TableHandle table, SnapshotReader snapshot, RowQuery query, List<Row> found) {
    return table
        .scan(snapshot, query, PAGE)
        .thenCompose(
            page -> {
              page.rows().forEach(row -> found.add(row.row()));
              return page.continuation().isEmpty()
                  ? CompletableFuture.completedFuture(found)
                  : all(table, snapshot, query.continuedAt(page.continuation()), found);
            });
  }
}
