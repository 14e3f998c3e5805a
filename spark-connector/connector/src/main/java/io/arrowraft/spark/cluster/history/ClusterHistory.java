package io.arrowraft.spark.cluster.history;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.spark.changelog.reader.ChangeSource;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.Optional;

/**
 * Reads what changed in a cluster between two timestamps, as long as the versions have not been
 * garbage collected.
 */
public interface ClusterHistory {
  /**
   * A committed change of the schema that is stored under one table name. A rename is two changes
   * with the same commit timestamp.
   */
  record CatalogChange(long commit, Optional<TableSchema> before, Optional<TableSchema> after) {}

  /** Returns the cluster id in decimal. A cluster that is restored from a backup has a new id. */
  String clusterId();

  /** Returns all schema changes in {@code (after, upTo]}, in commit order. */
  List<CatalogChange> catalogChanges(long after, long upTo);

  /** Finds a table by its id at a timestamp. Scans the catalog. */
  Optional<TableSchema> tableWithId(long tableId, long timestamp);

  /** Finds a table by its name at a timestamp, also below the GC safe point if it is retained. */
  Optional<TableSchema> tableAt(TableName name, long timestamp);

  /** Returns a stream's commit marker for a table as of a timestamp. */
  Optional<Bytes> streamMarker(long tableId, String stream, long timestamp);

  /** Returns the source from which tasks read changes. */
  ChangeSource changes();

  /**
   * Returns whether the key range has any commit in {@code (after, upTo]}, or may have been changed
   * since {@code after} by an unsafe recovery or another client's import or range deletion.
   */
  boolean hasChanges(KeyRange range, long after, long upTo);

  /** Returns whether the commits of a key range in {@code (after, upTo]} fit in one page. */
  boolean hasFewChanges(KeyRange range, long after, long upTo);

  /**
   * Waits for the imports into a key range that began before a timestamp. Their rows arrive after
   * their commit timestamp, so a reader of changes would otherwise pass them.
   */
  void awaitImports(KeyRange range, long upTo);

  /** Returns the GC safe point. */
  long safePoint();

  /** Returns whether the key range contains any key at the timestamp. */
  boolean hasRows(KeyRange range, long timestamp);
}
