package io.arrowraft.spark.planner.scan;

import io.arrowraft.spark.planner.cluster.QueryTimestamp;
import org.apache.spark.sql.connector.read.Scan;

/** A scan that reads a cluster at the timestamp of its query. */
public interface TimestampedScan extends Scan {
  QueryTimestamp timestamp();
}
