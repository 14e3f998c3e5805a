package io.arrowraft.simulation.workload.table;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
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
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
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
 * Model of a table that is filled by repeated imports of the same rows.
 *
 * <p>The table must be empty before the first import, contain each row at most once until an import
 * is acknowledged, and contain all rows from then on, as modified by later transactions. The
 * indexes must match the rows except during an import.
 */
final class ImportedTable {
  /** How rows get their primary keys. */
  enum Keys {
    /** Each row specifies its key. */
    GIVEN,
    /** A row may specify its key; otherwise it gets the next auto-increment value. */
    COUNTED,
    /** The table has no declared primary key and uses a hidden one. */
    HIDDEN
  }

  /** The writer id recorded for all imported rows. */
  private static final long IMPORT = VersionHistory.ABSENT + 1;

  private final int number;
  private final Keys keys;
  private final int rowCount;
  private final VersionHistory history = new VersionHistory();
  private final IndexHistory indexes = new IndexHistory();
  private final List<Violation> violations = new ArrayList<>();
  private final SortedSet<Integer> ids = new TreeSet<>();
  private Optional<AsyncClient> importer = Optional.empty();
  private Optional<Timestamp> createdAt = Optional.empty();
  private Optional<Timestamp> completeAt = Optional.empty();
  private boolean dropped;
  private long nextWriter = IMPORT + 1;

  ImportedTable(int number, Keys keys, int rowCount) {
    this.number = number;
    this.keys = keys;
    this.rowCount = rowCount;
    for (int id = 1; id <= rowCount; id++) {
      ids.add(id);
    }
  }

  String name() {
    return "imports.t" + number;
  }

  Keys keys() {
    return keys;
  }

  TableDefinition definition() {
    TableDefinition.Builder table =
        TableDefinition.named(name())
            .required("id", DataType.BIGINT)
            .required("writer", DataType.BIGINT)
            .column("note", DataType.STRING);
    switch (keys) {
      case GIVEN ->
          table.primaryKey("id").index("by_writer", "writer").uniqueIndex("by_note", "note");
      case COUNTED -> table.primaryKey("id").autoIncrement();
      case HIDDEN -> {}
    }
    return table.build();
  }

  /** Returns the rows to import, which are the same on every call. */
  List<Row> rows() {
    List<Row> rows = new ArrayList<>();
    for (int id = 1; id <= rowCount; id++) {
      rows.add(row(id, IMPORT));
    }
    return rows;
  }

  private static Row row(long id, long writer) {
    return Row.builder()
        .set("id", id)
        .set("writer", writer)
        .set("note", id % 5 == 0 ? null : id + "-".repeat((int) (id * 37 % 300)))
        .build();
  }

  // Import progress.

  Optional<AsyncClient> importer() {
    return importer;
  }

  void takeOver(AsyncClient client) {
    importer = Optional.of(client);
  }

  void release() {
    importer = Optional.empty();
  }

  boolean isCreated() {
    return createdAt.isPresent();
  }

  Timestamp createdAt() {
    return createdAt.orElseThrow();
  }

  /** Records that the table exists and is still empty at {@code now}. */
  void createdBefore(Timestamp now) {
    createdAt = Optional.of(now);
  }

  boolean isDropped() {
    return dropped;
  }

  void dropped() {
    dropped = true;
  }

  boolean needsImport() {
    return !dropped && completeAt.isEmpty();
  }

  boolean isComplete() {
    return completeAt.isPresent();
  }

  /** Records that an import was acknowledged before {@code now}. */
  void completed(long count, Timestamp now) {
    if (count != rowCount) {
      violation("imported %d of %d rows".formatted(count, rowCount));
    }
    completeAt = Optional.of(now);
    history.invoked(IMPORT, ids, new TreeSet<>());
    history.committed(IMPORT, now.value());
  }

  // Verification.

  CompletableFuture<Void> verify(AsyncClient client, SnapshotReader snapshot) {
    Timestamp at = snapshot.timestamp();
    IndexHistory compared = isAfterStart(at) && !isAfterEnd(at) ? new IndexHistory() : indexes;
    return client
        .tables()
        .schema(snapshot, TableName.parse(name()))
        .thenCompose(
            schema ->
                new TableAudit(compared, snapshot, schema)
                    .compare()
                    .thenAccept(found -> note(at, schema.asWritten(), found)));
  }

  private boolean isAfterStart(Timestamp timestamp) {
    return timestamp.compareTo(createdAt()) > 0;
  }

  private boolean isAfterEnd(Timestamp timestamp) {
    return completeAt.filter(at -> at.compareTo(timestamp) <= 0).isPresent();
  }

  private void note(Timestamp timestamp, TableSchema schema, List<TableAudit.StoredRow> stored) {
    int id = schema.columns().indexOf(schema.column("id").orElseThrow());
    int writer = schema.columns().indexOf(schema.column("writer").orElseThrow());
    SortedMap<Integer, Long> found = new TreeMap<>();
    for (TableAudit.StoredRow row : stored) {
      long by = ((Number) row.values()[writer]).longValue();
      if (found.put(((Number) row.values()[id]).intValue(), by) != null) {
        violation("row %s appears twice at %s".formatted(row.values()[id], timestamp));
      }
    }
    if (!isAfterStart(timestamp)) {
      if (!found.isEmpty()) {
        violation("a read at %s, before the import, finds %s".formatted(timestamp, found));
      }
    } else if (isAfterEnd(timestamp)) {
      ids.forEach(each -> found.putIfAbsent(each, VersionHistory.ABSENT));
      history.read(timestamp.value(), found);
    } else if (found.values().stream().anyMatch(by -> by != IMPORT)) {
      violation("a read at %s finds rows that were not imported: %s".formatted(timestamp, found));
    }
  }

  List<Violation> check() {
    List<Violation> all = new ArrayList<>(violations);
    all.addAll(indexes.check());
    history.check().forEach(each -> all.add(new Violation("import", name() + ": " + each.text())));
    return all;
  }

  private void violation(String text) {
    violations.add(new Violation("import", name() + ": " + text));
  }

  // Transactional writes.

  /** Updates or deletes a row, or inserts one with a generated key. */
  CompletableFuture<Void> change(AsyncClient client, RandomGenerator random) {
    if (keys == Keys.HIDDEN) {
      return client.snapshot().thenCompose(snapshot -> verify(client, snapshot));
    }
    long writer = nextWriter++;
    int id = 1 + random.nextInt(rowCount);
    int dice = random.nextInt(100);
    return client
        .tables()
        .open(name())
        .thenCompose(
            table ->
                client
                    .begin()
                    .thenCompose(
                        transaction ->
                            dice < 40 && keys == Keys.COUNTED
                                ? add(table, transaction, writer)
                                : replace(table, transaction, id, writer, dice > 75)));
  }

  private CompletableFuture<Void> replace(
      TableHandle table, WritableTransaction transaction, int id, long writer, boolean deletes) {
    SortedSet<Integer> one = new TreeSet<>(List.of(id));
    SortedSet<Integer> nothing = new TreeSet<>();
    history.invoked(writer, deletes ? nothing : one, deletes ? one : nothing);
    return ended(
        writer,
        (deletes
                ? table.delete(transaction, (long) id).thenAccept(found -> {})
                : table.upsert(transaction, row(id, writer)))
            .thenCompose(written -> transaction.commit()));
  }

  private CompletableFuture<Void> add(
      TableHandle table, WritableTransaction transaction, long writer) {
    return table
        .insertReturning(
            transaction, List.of(Row.builder().set("writer", writer).set("note", "new").build()))
        .thenCompose(
            added -> {
              int id = (int) added.get(0).getLong("id");
              if (!ids.add(id)) {
                violation("id %d was assigned to a second row".formatted(id));
              }
              history.invoked(writer, new TreeSet<>(List.of(id)), new TreeSet<>());
              return ended(writer, transaction.commit());
            });
  }

  private CompletableFuture<Void> ended(long writer, CompletableFuture<Timestamp> committing) {
    return committing
        .handle(
            (timestamp, failure) -> {
              OperationOutcome outcome = Outcomes.of(failure);
              if (outcome == OperationOutcome.OK) {
                history.committed(writer, timestamp.value());
              } else if (outcome == OperationOutcome.FAILED) {
                history.failed(writer);
              }
              return failure;
            })
        .thenCompose(
            failure ->
                failure == null
                    ? CompletableFuture.completedFuture(null)
                    : CompletableFuture.failedFuture(Async.cause(failure)));
  }
}
