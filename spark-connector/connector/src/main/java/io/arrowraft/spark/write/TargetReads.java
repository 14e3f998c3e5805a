package io.arrowraft.spark.write;

import io.arrowraft.spark.cluster.RunningQueries;
import io.arrowraft.spark.cluster.TikvCluster;
import io.arrowraft.spark.planner.cluster.QueryTimestamp;
import io.arrowraft.spark.planner.cluster.SnapshotRead;
import io.arrowraft.spark.planner.options.HoldTimes;
import io.arrowraft.spark.planner.scan.TikvScan;
import io.arrowraft.spark.write.transaction.TableRead;
import io.arrowraft.table.TableName;
import java.util.Optional;
import org.apache.spark.sql.SparkSession;

/**
 * The scans by which a statement reads the table that it writes. {@code TargetReadsRule} adds them
 * during planning. Confined to the statement's thread.
 */
public final class TargetReads {
  /** A write that depends on the reads of its target. */
  public interface Holder {
    TargetReads targetReads();
  }

  private final TikvCluster cluster;
  private final TableName target;
  private final HoldTimes hold;

  /** The timestamp at which the write starts its transaction; empty for an import. */
  private final Optional<QueryTimestamp> start;

  /** Any of the scans, which all have the same timestamp. */
  private Optional<TikvScan> read = Optional.empty();

  TargetReads(
      TikvCluster cluster, TableName target, HoldTimes hold, Optional<QueryTimestamp> start) {
    this.cluster = cluster;
    this.target = target;
    this.hold = hold;
    this.start = start;
  }

  static TargetReads of(WriteTarget target) {
    return new TargetReads(
        target.cluster(),
        target.schema().tableName(),
        target.options().hold(),
        Optional.of(target.statement().timestamp()));
  }

  /**
   * Records a scan of the target, and makes the transaction start at its timestamp, so that a
   * concurrent write to one of the written rows is a conflict. Time travel scans are ignored,
   * because restoring an old version is meant to discard later writes.
   */
  public void add(TikvScan scan) {
    QueryTimestamp timestamp = scan.timestamp();
    if (!timestamp.isUserSpecified()
        && scan.schema().tableName().equals(target)
        && timestamp.cluster().isSameAs(cluster)) {
      read = Optional.of(scan);
      start.ifPresent(own -> own.share(timestamp));
    }
  }

  /**
   * Returns the read, and protects the versions written since from garbage collection until the
   * statement ends. Empty if the statement does not read its target.
   */
  Optional<TableRead> pin() {
    return read.map(this::pin);
  }

  private TableRead pin(TikvScan scan) {
    RunningQueries.of(SparkSession.active().sparkContext())
        .onTasksPlanned(new SnapshotRead(cluster, scan.timestamp(), hold));
    return new TableRead(target, scan.schema().tableId(), scan.timestamp().value());
  }
}
