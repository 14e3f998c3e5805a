package io.arrowraft.spark.cluster;

import io.arrowraft.spark.options.TikvWriteOptions;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.write.transaction.ApplicationWrite;
import io.arrowraft.spark.write.transaction.RowTransaction;
import io.arrowraft.spark.write.transaction.TableRead;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies a write with {@code txnAppId} and {@code txnVersion} to a table at most once. */
public record IdempotentWrite(TikvCluster cluster, TableName table, ApplicationWrite write) {
  private static final Logger LOG = LoggerFactory.getLogger(IdempotentWrite.class);

  /** Returns empty if the options do not request an idempotent write. */
  public static Optional<IdempotentWrite> of(
      TikvCluster cluster, TableName table, TikvWriteOptions options) {
    return options
        .version()
        .map(version -> new IdempotentWrite(cluster, table, new ApplicationWrite(version)));
  }

  /** Begins the write's transaction, or returns empty if the table already has the write. */
  public Optional<RowTransaction> begin(TableSchema schema, long timestamp, int writeSets) {
    try {
      Optional<RowTransaction> begun = cluster.writeOnce(schema, timestamp, writeSets, write);
      if (begun.isEmpty()) {
        logSkipped();
      }
      return begun;
    } catch (RuntimeException failure) {
      requireDuplicate(failure);
      return Optional.empty();
    }
  }

  /**
   * Publishes imported rows together with the marker, unless the table already has the write. The
   * marker is stored under the staged table id, so it becomes visible with the rows.
   */
  public void publish(StagedRows rows, Runnable publication) {
    long now = cluster.timestamp();
    Optional<TableSchema> replaced = cluster.tableAt(table, now);
    if (isCommitted(replaced, now)) {
      logSkipped();
      return;
    }
    // A later version that commits from now on must not be overwritten by this one.
    rows.expect(replaced.map(old -> new TableRead(table, old.tableId(), now)));
    rows.mark(write);
    try {
      publication.run();
    } catch (RuntimeException failure) {
      requireDuplicate(failure);
    }
  }

  /** Rethrows a failure, unless it is a conflict with a duplicate that has now committed. */
  private void requireDuplicate(RuntimeException failure) {
    if (!(failure instanceof TikvException known) || known.code() != TikvException.Code.CONFLICT) {
      throw failure;
    }
    long now = cluster.timestamp();
    if (!isCommitted(cluster.tableAt(table, now), now)) {
      throw failure;
    }
    logSkipped();
  }

  private boolean isCommitted(Optional<TableSchema> schema, long timestamp) {
    return write.isCommitted(
        table,
        schema.flatMap(
            found -> cluster.history().streamMarker(found.tableId(), write.stream(), timestamp)));
  }

  private void logSkipped() {
    LOG.info(
        "Skipping a write that the table already has: table={}, txnAppId={}, txnVersion={}",
        table,
        write.version().applicationId(),
        write.version().number());
  }
}
