package io.arrowraft.spark.cluster;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.spark.changes.ChangeSource;
import io.arrowraft.table.TableSchema;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Past of a cluster: what has changed between two timestamps, as long as versions are kept. */
public interface ClusterHistory {
  /**
   * A committed change of the schema that is stored under one table name. A rename is two changes
   * with the same commit timestamp.
   */
  record CatalogChange(long commit, Optional<TableSchema> before, Optional<TableSchema> after) {}

  /** The cluster's id, in decimal. A cluster that is restored from a backup has a new one. */
  String clusterId();

  /** The changes of all table schemas after one timestamp and up to another, in commit order. */
  List<CatalogChange> catalogChanges(long after, long upTo);

  /** Finds a table by its id at a timestamp. Scans the catalog. */
  Optional<TableSchema> tableWithId(long tableId, long timestamp);

  /** A table's marker of a stream at a timestamp, or else the marker of an earlier release. */
  Optional<Bytes> streamMarker(long tableId, String stream, long timestamp);

  /** What tasks read changes with. */
  ChangeSource changes();

  /** Whether anything was committed in a range after one timestamp and up to another. */
  boolean hasChanges(KeyRange range, long after, long upTo);

  /** How far garbage collection is. */
  long safePoint();

  /**
   * Keeps the versions from a timestamp on, also when this process has ended; takes the place of an
   * earlier claim of the same name.
   *
   * @return whether they are all there still; if not, nothing is claimed
   */
  boolean claim(String service, long timestamp, Duration timeToLive);

  /** Whether anything is in a range at a timestamp. */
  boolean hasRows(KeyRange range, long timestamp);
}
