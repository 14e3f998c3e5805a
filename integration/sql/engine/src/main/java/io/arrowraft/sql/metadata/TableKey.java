package io.arrowraft.sql.metadata;

import io.arrowraft.table.Column;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The primary key or an index of a table. */
public record TableKey(String name, boolean unique, List<String> columns) {
  /** The name of every primary key. */
  public static final String PRIMARY = "PRIMARY";

  /** The start of the table properties that list the tables whose foreign keys refer to a table. */
  public static final String BACK_REFERENCE_PREFIX =
      TableConstraint.ForeignKey.BACK_REFERENCE_PREFIX;

  /** Returns the primary key, then the unique indexes, then the other indexes that can be read. */
  public static List<TableKey> of(TableSchema table) {
    List<TableKey> keys = new ArrayList<>();
    if (!table.primaryKeyColumns().isEmpty()) {
      keys.add(
          new TableKey(
              PRIMARY, true, table.primaryKeyColumns().stream().map(Column::name).toList()));
    }
    for (IndexSchema index : table.indexes()) {
      if (index.state().reads()) {
        keys.add(
            new TableKey(index.name(), index.unique(), names(table, index.columnIds().stream())));
      }
    }
    keys.sort(Comparator.comparing(key -> !key.unique()));
    return keys;
  }

  /** Returns the foreign keys of a table, including those that are not enforced. */
  public static List<TableConstraint.ForeignKey> foreignKeys(TableSchema table) {
    return table.constraints().stream()
        .filter(TableConstraint.ForeignKey.class::isInstance)
        .map(TableConstraint.ForeignKey.class::cast)
        .toList();
  }

  /** Returns the referencing columns of a foreign key of a table. */
  public static List<String> columnsOf(TableSchema table, TableConstraint.ForeignKey key) {
    return names(
        table, key.columns().stream().map(column -> ((RowExpression.Reference) column).columnId()));
  }

  private static List<String> names(TableSchema table, Stream<Long> ids) {
    return ids.map(id -> table.columnById(id).orElseThrow().name()).toList();
  }

  static Map<String, String> withoutBackReferences(Map<String, String> properties) {
    Map<String, String> shown = new TreeMap<>(properties);
    shown.keySet().removeIf(name -> name.startsWith(BACK_REFERENCE_PREFIX));
    return shown;
  }

  public boolean isPrimary() {
    return name.equals(PRIMARY);
  }
}
