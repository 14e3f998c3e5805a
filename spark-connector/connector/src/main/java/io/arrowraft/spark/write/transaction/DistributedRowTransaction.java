package io.arrowraft.spark.write.transaction;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.OutcomeUnknownException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.DistributedTransaction;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.TaskWriteSet;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.spark.cluster.history.StoredHistory;
import io.arrowraft.spark.planner.cluster.connection.ClusterStatistics;
import io.arrowraft.spark.planner.cluster.connection.SharedClients;
import io.arrowraft.spark.planner.error.ClusterFailures;
import io.arrowraft.spark.planner.options.ClusterLocation;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.codec.TableSchemaCodec;
import io.arrowraft.table.row.TableKeys;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link RowTransaction} that writes a statement's rows to the stores in a distributed
 * transaction, which the driver keeps alive.
 */
public final class DistributedRowTransaction implements RowTransaction {
  private static final Logger LOG = LoggerFactory.getLogger(DistributedRowTransaction.class);

  /** Maximum number of commit attempts while the outcome is unknown. */
  private static final int COMMIT_ATTEMPTS_MAX = 3;

  /**
   * Overall commit timeout. A commit may have to write any number of keys that move between rows;
   * each step has a separate deadline.
   */
  private static final Duration COMMIT_TIMEOUT = Duration.ofDays(1);

  private final ClusterLocation location;
  private final AsyncClient client;
  private final TableSchema table;
  private final DistributedTransaction transaction;

  private DistributedRowTransaction(
      ClusterLocation location,
      AsyncClient client,
      TableSchema table,
      DistributedTransaction transaction) {
    this.location = location;
    this.client = client;
    this.table = table;
    this.transaction = transaction;
  }

  public static DistributedRowTransaction begin(
      ClusterLocation location, TableSchema table, long timestamp, int writeSets) {
    return begin(location, table, timestamp, writeSets, List.of(keysOf(table)));
  }

  private static DistributedRowTransaction begin(
      ClusterLocation location,
      TableSchema table,
      long timestamp,
      int writeSets,
      List<KeyRange> ranges) {
    return ClusterFailures.translated(
        () -> {
          AsyncClient client = SharedClients.instance().to(location).client();
          DistributedTransaction begun =
              client.await(client.beginDistributed(new Timestamp(timestamp), writeSets, ranges));
          begun.keepAlive();
          return new DistributedRowTransaction(location, client, table, begun);
        });
  }

  private static KeyRange keysOf(TableSchema table) {
    return KeyRange.prefix(TableKeys.tablePrefix(table.tableId()));
  }

  /**
   * Begins the transaction of a micro-batch or another idempotent write, unless it is already
   * committed. The commit marker is prewritten first, in an extra write set. If two drivers run the
   * same stream, one of them therefore fails before its tasks start.
   */
  public static Optional<RowTransaction> beginOnce(
      ClusterLocation location,
      TableSchema table,
      long timestamp,
      int writeSets,
      CommitMarker batch) {
    AsyncClient client = SharedClients.instance().to(location).client();
    Bytes key = MetaKeys.streamMarker(table.tableId(), batch.stream());

    Optional<Bytes> marker =
        new StoredHistory(location).streamMarker(table.tableId(), batch.stream(), timestamp);
    if (batch.isCommitted(table.tableName(), marker)) {
      return Optional.empty();
    }
    DistributedRowTransaction rows =
        begin(
            location,
            table,
            timestamp,
            writeSets + 1,
            List.of(KeyRange.point(key.unsafeArray()), keysOf(table)));

    try {
      TaskWriteSet share = client.await(rows.transaction.writeSet(writeSets, 0));
      OptimisticTransaction part = share.part();
      part.put(key, batch.marker());

      client.await(share.prewrite(part));
      client.await(share.finish());
      return Optional.of(rows);
    } catch (RuntimeException failure) {
      rows.rollback();
      throw batch instanceof ApplicationWrite write
          ? ClusterFailures.ofMarker(
              table,
              "another write of application %s is running or has just committed. Run the statement again."
                  .formatted(write.version().applicationId()),
              failure)
          : ClusterFailures.ofMarker(
              table,
              "another driver is running stream %s. Run only one driver for each checkpoint."
                  .formatted(batch.stream()),
              failure);
    }
  }

  @Override
  public RowSink additions() {
    return tasks(true, false);
  }

  @Override
  public RowSink changes() {
    return tasks(false, false);
  }

  @Override
  public RowSink replacements() {
    return tasks(false, true);
  }

  @Override
  public void lockPartitions(int writeSet, Set<Bytes> partitions) {
    try {
      TaskWriteSet own = client.await(transaction.writeSet(writeSet, 0));
      if (!partitions.isEmpty()) {
        OptimisticTransaction part = own.part();
        partitions.forEach(part::delete);
        client.await(own.prewrite(part));
      }
      client.await(own.finish());
    } catch (ArrowraftException failure) {
      throw ClusterFailures.ofWrite(table, failure);
    }
  }

  private RowSink tasks(boolean insertOnly, boolean reportsPartitions) {
    return new Tasks(
        location,
        transaction.state(),
        TableSchemaCodec.encode(table),
        insertOnly,
        reportsPartitions);
  }

  /**
   * The sink that is sent to write tasks.
   *
   * @param schema the encoded schema that the statement was planned with; tasks use no other
   */
  private record Tasks(
      ClusterLocation location,
      byte[] state,
      byte[] schema,
      boolean insertOnly,
      boolean reportsPartitions)
      implements RowSink {
    private static final long serialVersionUID = 1L;

    @Override
    public TaskWriter open(int task, long attempt) {
      return ClusterFailures.translated(
          () -> {
            AsyncClient client = SharedClients.instance().to(location).client();
            TableHandle table =
                client.await(client.tables().openPinned(TableSchemaCodec.decode(schema)));
            TaskWriteSetWriter writer =
                new TaskWriteSetWriter(client, table, insertOnly, state, task, attempt);
            return reportsPartitions ? writer.reportingPartitions() : writer;
          });
    }
  }

  @Override
  public void commit() {
    ClusterStatistics statistics = SharedClients.instance().to(location).statistics();
    for (int commitAttempt = 1; ; commitAttempt++) {
      try {
        client.await(transaction.commit(), COMMIT_TIMEOUT);
        statistics.discardCounts(table.tableId());
        return;
      } catch (OutcomeUnknownException lost) {
        if (commitAttempt == COMMIT_ATTEMPTS_MAX) {
          throw ClusterFailures.translate(lost);
        }
      } catch (ArrowraftException failure) {
        throw ClusterFailures.ofWrite(table, failure);
      } catch (CancellationException interrupted) {
        throw ClusterFailures.translate(interrupted);
      }
    }
  }

  @Override
  public void rollback() {
    try {
      client.await(transaction.rollback());
    } catch (ArrowraftException | CancellationException failure) {
      LOG.warn(
          "Failed to roll back a statement, so its locks remain until they expire: table={}",
          table.tableName(),
          failure);
    }
  }
}
