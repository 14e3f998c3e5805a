package io.arrowraft.spark.cluster;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.record.StreamMarkers;
import io.arrowraft.catalog.stage.TableStage;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.rows.RowPage;
import io.arrowraft.rows.StoredRow;
import io.arrowraft.spark.planner.cluster.connection.ClusterStatistics;
import io.arrowraft.spark.planner.cluster.connection.SharedClients;
import io.arrowraft.spark.planner.error.ClusterFailures;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.options.ClusterLocation;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import io.arrowraft.spark.planner.statistics.TableStatistics;
import io.arrowraft.spark.planner.statistics.analyze.AnalyzedColumns;
import io.arrowraft.spark.write.transaction.CommitMarker;
import io.arrowraft.spark.write.transaction.RowTransaction;
import io.arrowraft.spark.write.transaction.TableRead;
import io.arrowraft.spark.write.transaction.TaskWriter;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnGenerator;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Driver-side handle of the rows that a statement stages under a new table id. Used by the
 * statement's thread.
 */
public final class StagedRows implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StagedRows.class);

  private final ClusterLocation location;
  private final AsyncClient client;
  private final TableStage stage;
  private Optional<TableRead> source = Optional.empty();
  private boolean mayReplace = true;
  private Runnable onClose = () -> {};

  StagedRows(ClusterLocation location, TableStage stage) {
    this.location = location;
    this.client = SharedClients.instance().to(location).client();
    this.stage = stage;
  }

  public TableSchema schema() {
    return stage.schema();
  }

  /** Returns the destination for write tasks. */
  public ImportWriter.Target target() {
    return new ImportWriter.Target(location, stage.state());
  }

  /**
   * Completes the write phase.
   *
   * @param runs ids of the staged runs that the committed task attempts wrote
   */
  public void seal(List<Long> runs) {
    await(stage.seal(runs));
  }

  /**
   * Makes {@link #close} start to collect the statistics of a large table, which has no effect
   * unless the rows have been published. Strings may be long, so they are left until a query reads
   * them.
   */
  public void analyzeOnClose(long rows, TikvReadOptions options) {
    if (rows >= TableStatistics.LARGE_ROWS) {
      ClusterStatistics statistics = SharedClients.instance().to(location).statistics();
      List<Column> columns =
          schema().columns().stream()
              .filter(
                  column -> AnalyzedColumns.supports(column) && !column.type().isVariableLength())
              .toList();
      // A scan of chunks would request their build, and could evict chunks that queries use.
      onClose = () -> statistics.analyzeLater(schema(), columns, rows, options.withColumnar(false));
    }
  }

  /** Publishes the rows as a new table. Returns false if the name is taken. */
  public boolean create() {
    return succeeds(stage.create(ClusterCatalog.nameMatching()), ErrorCode.TABLE_EXISTS);
  }

  /** Makes {@link #replace} fail with a conflict if the table is modified after this read. */
  public void derivedFrom(TableRead read) {
    source = Optional.of(read);
  }

  /** Makes {@link #replace} succeed only on the table as it was read; empty means no table. */
  void expect(Optional<TableRead> table) {
    source = source.or(() -> table);
    mayReplace = table.isPresent();
  }

  /** Stores a commit marker that becomes visible together with the staged rows. */
  void mark(CommitMarker marker) {
    await(
        client.retrying(
            transaction -> {
              StreamMarkers.write(
                  transaction, schema().tableId(), Map.of(marker.stream(), marker.marker()));
              return CompletableFuture.completedFuture(true);
            }));
  }

  /** Replaces the table with the staged rows. Returns false if the table does not exist. */
  public boolean replace() {
    if (!mayReplace) {
      return false;
    }
    if (source.isEmpty()) {
      return succeeds(stage.replace(), ErrorCode.UNKNOWN_TABLE);
    }
    TableRead read = source.get();
    if (!falseOn(
        stage.replaceIfUnchanged(read.tableId(), new Timestamp(read.timestamp())),
        ErrorCode.UNKNOWN_TABLE)) {
      throw read.conflict();
    }
    return true;
  }

  /** Replaces the table only if it has no rows; returns whether it did. */
  public boolean replaceIfEmpty() {
    return falseOn(stage.replaceIfEmpty(), ErrorCode.UNKNOWN_TABLE);
  }

  /**
   * Appends the staged rows to a table that was empty when the statement began. If rows were added
   * in the meantime, copies the staged rows in a transaction.
   */
  public void append(TikvCluster cluster) {
    boolean empty = cluster.table(schema().tableName()).filter(cluster::acceptsImport).isPresent();
    // A table that was dropped in the meantime is reported below.
    if (empty && replaceIfEmpty()) {
      return;
    }
    long now = cluster.timestamp();
    TableSchema table =
        cluster
            .tableAt(schema().tableName(), now)
            .filter(found -> await(stage.isOf(found, new Timestamp(now))))
            .orElseThrow(
                () ->
                    TikvException.of(
                        TikvException.Code.CONFLICT,
                        "Table "
                            + schema().tableName()
                            + " was altered while the statement was running. Run the statement"
                            + " again."));
    LOG.warn(
        "Copying imported rows in a transaction because the table was modified during the import:"
            + " table={}",
        table.tableName());
    RowTransaction transaction = cluster.write(table, now, 1);
    try {
      copy(transaction.additions().open(0, 0));
      transaction.commit();
    } catch (RuntimeException failure) {
      transaction.rollback();
      throw failure;
    }
  }

  private void copy(TaskWriter writer) {
    List<Integer> regenerated =
        schema().columns().stream()
            .filter(
                column ->
                    column.isComputed()
                        || schema()
                            .identityOf(column)
                            .filter(ColumnGenerator.Identity::always)
                            .isPresent())
            .map(schema().columns()::indexOf)
            .toList();
    Optional<Bytes> from = Optional.empty();
    do {
      RowPage page = await(stage.rows(from));
      for (StoredRow stored : page.rows()) {
        Object[] values = stored.row().values().toArray();
        regenerated.forEach(position -> values[position] = null);
        writer.insert(values);
      }
      from = page.continuation();
    } while (from.isPresent());
    writer.finish();
  }

  /**
   * Releases the staged rows. Idempotent and never fails, because unpublished rows are eventually
   * garbage collected anyway.
   */
  @Override
  public void close() {
    onClose.run();
    try {
      client.await(stage.release());
    } catch (ArrowraftException failure) {
      LOG.warn(
          "Failed to release staged rows, which garbage collection will remove: table={}",
          schema().tableName(),
          failure);
    }
  }

  private boolean succeeds(CompletableFuture<?> work, ErrorCode expectedError) {
    return falseOn(work.thenApply(done -> true), expectedError);
  }

  private boolean falseOn(CompletableFuture<Boolean> work, ErrorCode expectedError) {
    return await(
        work.exceptionallyCompose(
            failure ->
                failure.getCause() instanceof ArrowraftException known
                        && known.code() == expectedError
                    ? CompletableFuture.completedFuture(false)
                    : CompletableFuture.failedFuture(failure)));
  }

  private <T> T await(CompletableFuture<T> work) {
    try {
      return client.await(work, ClusterCatalog.BULK_OPERATION_TIMEOUT);
    } catch (ArrowraftException failure) {
      throw ClusterFailures.ofWrite(schema(), failure);
    }
  }
}
