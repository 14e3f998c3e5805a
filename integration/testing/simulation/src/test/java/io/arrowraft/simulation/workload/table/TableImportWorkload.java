package io.arrowraft.simulation.workload.table;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.kv.bulk.ImportOptions;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.runtime.Async;
import io.arrowraft.simulation.check.Violation;
import io.arrowraft.simulation.workload.SimulatedImportOptions;
import io.arrowraft.simulation.workload.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Imports rows into tables, bypassing transactions, and then updates them with transactions. Any
 * client may resume an import that failed or lost its client. If the table has no primary key, it
 * is dropped and the import starts over in another table. {@link ImportedTable} defines the valid
 * read results.
 */
public final class TableImportWorkload implements Workload {
  private static final int TABLES_MAX = 3;
  private static final int ROWS_MAX = 40;

  private final Predicate<AsyncClient> lives;
  private final List<ImportedTable> tables = new ArrayList<>();

  /**
   * Creates the workload.
   *
   * @param lives tests whether a client is still running
   */
  public TableImportWorkload(Predicate<AsyncClient> lives) {
    this.lives = lives;
  }

  @Override
  public String name() {
    return "table-import";
  }

  @Override
  public CompletableFuture<Void> prepare(AsyncClient client) {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletableFuture<Void> operate(AsyncClient client, RandomGenerator random) {
    int dice = random.nextInt(100);
    Optional<ImportedTable> left = left();
    if (dice < 30 && left.isPresent()) {
      return continueImport(client, left.get(), random.nextInt(100) < 20);
    }
    if (tables.isEmpty() || (dice < 30 && tables.size() < TABLES_MAX)) {
      ImportedTable table =
          new ImportedTable(
              tables.size(),
              ImportedTable.Keys.values()[random.nextInt(ImportedTable.Keys.values().length)],
              1 + random.nextInt(ROWS_MAX));
      tables.add(table);
      return begin(client, table);
    }
    ImportedTable table = tables.get(random.nextInt(tables.size()));
    if (dice < 65 && table.isComplete()) {
      return table.change(client, random);
    }
    return dice < 75 ? verifyBeforeImport(client, table) : verify(client, table);
  }

  /** Completes the remaining imports and then verifies all tables. */
  @Override
  public CompletableFuture<Void> readAll(AsyncClient client) {
    Optional<ImportedTable> left = left();
    if (left.isPresent()) {
      return continueImport(client, left.get(), false).thenCompose(done -> readAll(client));
    }
    CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
    for (ImportedTable table : tables) {
      done = done.thenCompose(before -> verify(client, table));
    }
    return done;
  }

  @Override
  public List<Violation> check() {
    List<Violation> all = new ArrayList<>();
    tables.forEach(table -> all.addAll(table.check()));
    return all;
  }

  /** Returns an incomplete table that no running client is importing. */
  private Optional<ImportedTable> left() {
    return tables.stream()
        .filter(table -> table.needsImport() && table.importer().filter(lives).isEmpty())
        .findFirst();
  }

  private CompletableFuture<Void> begin(AsyncClient client, ImportedTable table) {
    table.takeOver(client);
    return client
        .tables()
        .createTableIfAbsent(table.definition())
        .thenCompose(made -> client.timestamp())
        .thenAccept(table::createdBefore)
        .thenCompose(made -> load(client, table, false))
        .whenComplete((done, failure) -> table.release());
  }

  /**
   * Continues an incomplete import.
   *
   * @param restart whether to start over instead of resuming, which is rejected if the table has
   *     data
   */
  private CompletableFuture<Void> continueImport(
      AsyncClient client, ImportedTable table, boolean restart) {
    if (!table.isCreated()) {
      return begin(client, table);
    }
    table.takeOver(client);
    CompletableFuture<Void> going =
        table.keys() == ImportedTable.Keys.HIDDEN
            ? dropTable(client, table)
            : restart
                ? allowing(ErrorCode.KEY_EXISTS, load(client, table, false))
                : load(client, table, true);
    return going.whenComplete((done, failure) -> table.release());
  }

  /**
   * Drops a table without a primary key, because the rows already imported cannot be identified.
   */
  private static CompletableFuture<Void> dropTable(AsyncClient client, ImportedTable table) {
    return client
        .tables()
        .open(table.name())
        .thenCompose(opened -> checkResumeRejected(client, opened))
        .thenCompose(refused -> client.tables().dropTable(table.name()))
        .handle((dropped, failure) -> failure)
        .thenCompose(
            failure -> {
              if (failure == null || hasErrorCode(failure, ErrorCode.UNKNOWN_TABLE)) {
                table.dropped();
                return CompletableFuture.completedFuture(null);
              }
              return CompletableFuture.failedFuture(Async.cause(failure));
            });
  }

  private static CompletableFuture<Void> checkResumeRejected(
      AsyncClient client, TableHandle opened) {
    return opened
        .bulk()
        .importRows(
            List.<Row>of().iterator(),
            SimulatedImportOptions.options(client).resuming(),
            count -> {})
        .handle(
            (count, failure) -> {
              if (!hasErrorCode(failure, ErrorCode.INVALID_ARGUMENT)) {
                throw new IllegalStateException(
                    "resuming an import into a table without a primary key was not rejected",
                    failure);
              }
              return null;
            });
  }

  private static CompletableFuture<Void> load(
      AsyncClient client, ImportedTable table, boolean resumes) {
    ImportOptions options = SimulatedImportOptions.options(client);
    return client
        .tables()
        .open(table.name())
        .thenCompose(
            opened ->
                opened
                    .bulk()
                    .importRows(
                        table.rows().iterator(),
                        resumes ? options.resuming() : options,
                        count -> {}))
        .thenCompose(count -> client.timestamp().thenAccept(now -> table.completed(count, now)));
  }

  private static CompletableFuture<Void> verify(AsyncClient client, ImportedTable table) {
    if (!table.isCreated() || table.isDropped()) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> seen =
        client.snapshot().thenCompose(snapshot -> table.verify(client, snapshot));
    // A client may have dropped the table and crashed before recording that.
    return table.needsImport() && table.keys() == ImportedTable.Keys.HIDDEN
        ? allowing(ErrorCode.UNKNOWN_TABLE, seen)
        : seen;
  }

  /**
   * Reads at a timestamp before the import. The read must either find the table empty or be
   * rejected because the timestamp is too old.
   */
  private static CompletableFuture<Void> verifyBeforeImport(
      AsyncClient client, ImportedTable table) {
    if (!table.isCreated() || table.isDropped()) {
      return CompletableFuture.completedFuture(null);
    }
    return allowing(
        ErrorCode.TIMESTAMP_TOO_OLD, table.verify(client, client.snapshotAt(table.createdAt())));
  }

  private static CompletableFuture<Void> allowing(ErrorCode code, CompletableFuture<Void> work) {
    return work.exceptionallyCompose(
        failure ->
            hasErrorCode(failure, code)
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(Async.cause(failure)));
  }

  private static boolean hasErrorCode(Throwable failure, ErrorCode code) {
    return failure != null
        && Async.cause(failure) instanceof ArrowraftException refused
        && refused.code() == code;
  }
}
