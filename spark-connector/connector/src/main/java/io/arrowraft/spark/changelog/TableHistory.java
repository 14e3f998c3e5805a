package io.arrowraft.spark.changelog;

import io.arrowraft.keys.Timestamps;
import io.arrowraft.spark.changelog.reader.ChangeTask.Kind;
import io.arrowraft.spark.cluster.TikvCluster;
import io.arrowraft.spark.cluster.history.ClusterHistory.CatalogChange;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.change.SchemaStep;
import io.arrowraft.table.row.TableKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Tracks a table over time by its id, across renames. An import into an empty table changes the id,
 * and tracking continues with the new id. Truncating or replacing the table also changes the id,
 * but causes an error because no row changes record the removed rows. Not thread-safe.
 */
final class TableHistory {
  /** An interval of timestamps in which the rows are stored under one table id. */
  record Span(long tableId, long after, long upTo, Kind kind) {}

  /**
   * The table ids under which the changes of a timestamp interval are stored.
   *
   * @param spans consecutive parts of the interval, each with its table id; empty if the table is
   *     created after the interval
   * @param tableId the table's id at the end of the interval
   */
  record Route(List<Span> spans, long tableId) {}

  private final TikvCluster cluster;

  /** The name by which the user refers to the table. */
  private final TableName name;

  /** The name under which the table was last found; saves a scan of the catalog. */
  private TableName hint;

  TableHistory(TikvCluster cluster, TableName name) {
    this.cluster = cluster;
    this.name = name;
    this.hint = name;
  }

  /**
   * Returns the schema of the table with this id at a timestamp, or empty if there was no such
   * table.
   */
  Optional<TableSchema> find(long tableId, long timestamp) {
    Optional<TableSchema> found =
        tableAt(hint, timestamp).filter(table -> table.tableId() == tableId);
    if (found.isEmpty() && timestamp > 0) {
      found = cluster.history().tableWithId(tableId, timestamp);
      found.ifPresent(table -> hint = table.tableName());
    }
    return found;
  }

  private Optional<TableSchema> tableAt(TableName wanted, long timestamp) {
    return timestamp > 0 ? tableAt(cluster, wanted, timestamp) : Optional.empty();
  }

  /** Finds a table by name. Below the GC safe point, only a change query can read its schema. */
  static Optional<TableSchema> tableAt(TikvCluster cluster, TableName wanted, long timestamp) {
    try {
      return cluster.tableAt(wanted, timestamp);
    } catch (RuntimeException rejected) {
      if (ChangePlan.isCollected(rejected)) {
        return cluster.history().tableAt(wanted, timestamp);
      }
      throw rejected;
    }
  }

  /**
   * Given a table's id at {@code upTo}, returns its id at {@code after}. For a table created later
   * than {@code after}, returns its first id. Fails if the table name belonged to another table at
   * {@code after}, because the caller would apply the changes to the rows of that other table.
   */
  long origin(long tableId, long after, long upTo) {
    Optional<Long> named = tableAt(name, after).map(TableSchema::tableId);
    if (named.equals(Optional.of(tableId))) {
      return tableId;
    }
    List<CatalogChange> changes = cluster.history().catalogChanges(after, upTo);
    long origin = tableId;
    long namedAt = upTo;
    for (int i = changes.size() - 1; i >= 0; i--) {
      CatalogChange change = changes.get(i);
      if (has(change.after(), origin) && !has(change.before(), origin)) {
        origin = change.before().map(TableSchema::tableId).orElse(origin);
        if (change.after().get().tableName().equals(name)) {
          namedAt = change.commit();
        }
      }
    }
    if (named.isPresent() && named.get() != origin) {
      throw replaced(namedAt);
    }
    return origin;
  }

  /**
   * Returns the table ids under which a table's changes in {@code (after, upTo]} are stored. {@code
   * tableId} is the table's id at {@code after}, or its first id if it is created later. Rows
   * imported under a new id count as inserted at the time the table gets that id.
   */
  Route follow(long tableId, long after, long upTo) {
    boolean exists = find(tableId, after).isPresent();
    boolean keepsId = exists && find(tableId, upTo).isPresent();
    List<Span> spans = new ArrayList<>();
    long id = tableId;
    long from = after;
    for (CatalogChange change :
        keepsId ? List.<CatalogChange>of() : cluster.history().catalogChanges(after, upTo)) {
      long commit = change.commit();
      if (has(change.before(), id) && !has(change.after(), id) && find(id, commit).isEmpty()) {
        spans.add(new Span(id, from, commit - 1, Kind.CHANGES));
        id = successor(change);
        exists = false;
      }
      if (!exists && has(change.after(), id)) {
        spans.add(new Span(id, from, commit, Kind.FIRST_ROWS));
        from = commit;
        exists = true;
      }
    }
    if (exists) {
      spans.add(new Span(id, from, upTo, Kind.CHANGES));
    }
    return new Route(spans, id);
  }

  private static boolean has(Optional<TableSchema> table, long tableId) {
    return table.isPresent() && table.get().tableId() == tableId;
  }

  private long successor(CatalogChange change) {
    TableSchema former = change.before().orElseThrow();
    TableSchema next = change.after().orElseThrow(() -> dropped(former, change.commit()));
    if (!SchemaStep.hasSameStructure(former, next)
        || cluster.history().hasRows(TableKeys.tableRange(former.tableId()), change.commit() - 1)) {
      throw replaced(change.commit());
    }
    return next.tableId();
  }

  private static RuntimeException dropped(TableSchema table, long commit) {
    return TikvException.of(
        TikvException.Code.INVALID_REQUEST,
        "Table "
            + table.tableName()
            + " was dropped at "
            + Timestamps.describe(commit)
            + ". A re-created or restored table of the same name is a different table."
            + ChangelogMicroBatchStream.START_OVER);
  }

  private RuntimeException replaced(long commit) {
    return TikvException.of(
        TikvException.Code.INVALID_REQUEST,
        "Table "
            + name
            + " was truncated, replaced or re-created at "
            + Timestamps.describe(commit)
            + ", which the change feed does not record. Read the table as of that version and query"
            + " the changes from version "
            + (commit + 1)
            + " onwards. A stream needs a new checkpoint.");
  }
}
