package io.arrowraft.sql.replicate.state;

import io.arrowraft.sql.replicate.schema.SourceTable;
import io.arrowraft.sql.replicate.source.SourcePosition;
import io.arrowraft.sql.replicate.source.TableSelection;
import io.arrowraft.table.TableConstraint;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The state of one table.
 *
 * @param table null unless the phase is {@code STAGED} or {@code LIVE}
 * @param since for {@code COPYING}, the position that a snapshot must contain; for {@code STAGED},
 *     the position of the rows; otherwise null
 * @param reason why the table is {@code COPYING} or {@code FAILED}
 */
public record ReplicaTable(Phase phase, SourceTable table, SourcePosition since, String reason) {
  /** The phases of a table, which is visible only in {@code LIVE}. */
  public enum Phase {
    COPYING,
    /** The copy is complete, but is older than the replication's position. */
    STAGED,
    LIVE,
    /** The table cannot be copied. It is retried after DDL, and when the replication restarts. */
    FAILED
  }

  public static ReplicaTable copying(SourcePosition since, String reason) {
    return new ReplicaTable(Phase.COPYING, null, since, reason);
  }

  public static ReplicaTable staged(SourceTable table, SourcePosition since) {
    return new ReplicaTable(Phase.STAGED, table, since, "");
  }

  public static ReplicaTable live(SourceTable table) {
    return new ReplicaTable(Phase.LIVE, table, null, "");
  }

  public static ReplicaTable failed(String reason) {
    return new ReplicaTable(Phase.FAILED, null, null, reason);
  }

  public String describe() {
    return switch (phase) {
      case COPYING -> "being copied, because " + reason;
      case STAGED -> "copied, and catching up";
      case LIVE -> "live";
      case FAILED -> "not replicated, because " + reason;
    };
  }

  /** Returns the tables in one of two phases that have rows. */
  public static Map<String, SourceTable> in(Phase phase, Map<String, ReplicaTable> all) {
    Map<String, SourceTable> found = new TreeMap<>();
    all.forEach(
        (name, each) -> {
          if (each.phase == phase) {
            found.put(name, each.table);
          }
        });
    return found;
  }

  /** Finds the parent of a foreign key, whose spelling the SQL engine may have changed. */
  public static String parentAmong(Set<String> names, TableConstraint.ForeignKey key) {
    String parent = key.parent().name();
    return names.contains(parent)
        ? parent
        : names.stream().filter(parent::equalsIgnoreCase).findFirst().orElse(parent);
  }

  /**
   * Removes the rows of each table whose cascades could not be derived from its parent's changes.
   */
  public static Map<String, ReplicaTable> withCascades(
      Map<String, ReplicaTable> tables, TableSelection selection, SourcePosition position) {
    Map<String, ReplicaTable> result = new TreeMap<>(tables);
    result.replaceAll((name, child) -> child.following(tables, selection, position));
    return result.equals(tables) ? result : withCascades(result, selection, position);
  }

  private ReplicaTable following(
      Map<String, ReplicaTable> tables, TableSelection selection, SourcePosition position) {
    for (TableConstraint.ForeignKey key :
        table == null ? List.<TableConstraint.ForeignKey>of() : table.cascades()) {
      String name = parentAmong(tables.keySet(), key);
      ReplicaTable parent = tables.getOrDefault(name, this);
      if (!key.parent().namespace().equalsIgnoreCase(selection.database())
          || selection.find(selection.database(), name).isEmpty()
          || parent.phase == Phase.FAILED) {
        return failed(
            "foreign key %s cascades from %s, which is not replicated. Include that table, or exclude this one"
                .formatted(key.name(), key.parent()));
      } else if (tables.keySet().stream().filter(name::equalsIgnoreCase).count() > 1) {
        return failed(
            "foreign key %s cascades from one of several tables whose names differ only in case. Rename one"
                .formatted(key.name()));
      } else if (parent.phase != phase) {
        return copying(position, "a foreign key cascades from " + name);
      }
    }
    return this;
  }
}
