package io.arrowraft.spark.changelog;

import io.arrowraft.keys.Timestamps;
import io.arrowraft.spark.changelog.reader.ChangeRows;
import io.arrowraft.spark.cluster.TikvCluster;
import io.arrowraft.spark.options.ChangelogOptions;
import io.arrowraft.spark.planner.cluster.QueryTimestamp;
import io.arrowraft.spark.planner.error.ClusterFailures;
import io.arrowraft.spark.planner.scan.TimestampedScan;
import io.arrowraft.spark.planner.types.TableMapping;
import io.arrowraft.table.TableSchema;
import org.apache.spark.sql.connector.read.Batch;
import org.apache.spark.sql.connector.read.Scan;
import org.apache.spark.sql.connector.read.SupportsPushDownRequiredColumns;
import org.apache.spark.sql.connector.read.streaming.MicroBatchStream;
import org.apache.spark.sql.types.StructType;

/** Builds a batch or streaming scan of a table's changes, with column pruning. */
final class ChangelogScanBuilder implements SupportsPushDownRequiredColumns {
  private final TikvCluster cluster;
  private final TableSchema schema;
  private final ChangeInterval interval;
  private final ChangelogOptions options;
  private final QueryTimestamp end;
  private StructType columns;

  /**
   * Creates a scan builder.
   *
   * @param end end of a batch query: the end of the interval, or else the query's read timestamp
   */
  public ChangelogScanBuilder(
      TikvCluster cluster,
      TableSchema schema,
      ChangeInterval interval,
      ChangelogOptions options,
      QueryTimestamp end) {
    this.cluster = cluster;
    this.schema = schema;
    this.interval = interval;
    this.options = options;
    this.end = end;
    this.columns = ChangeRows.schema(TableMapping.of(schema, options.read().nativeTypes()));
  }

  @Override
  public void pruneColumns(StructType required) {
    columns = required;
  }

  @Override
  public Scan build() {
    return new ChangelogScan(
        new ChangePlan(cluster, schema, columns, options, false), interval, end);
  }

  private record ChangelogScan(ChangePlan plan, ChangeInterval interval, QueryTimestamp timestamp)
      implements TimestampedScan {
    @Override
    public StructType readSchema() {
      return plan.columns();
    }

    @Override
    public String description() {
      return plan.description()
          + (interval.after().isPresent()
              ? " after " + Timestamps.describe(interval.after().getAsLong())
              : "")
          + (interval.upTo().isPresent()
              ? " up to " + Timestamps.describe(interval.upTo().getAsLong())
              : "");
    }

    @Override
    public Batch toBatch() {
      return ChangeBatch.of(plan, interval, timestamp);
    }

    @Override
    public MicroBatchStream toMicroBatchStream(String checkpointLocation) {
      return ClusterFailures.translated(
          () -> new ChangelogMicroBatchStream(plan, interval, checkpointLocation));
    }
  }
}
