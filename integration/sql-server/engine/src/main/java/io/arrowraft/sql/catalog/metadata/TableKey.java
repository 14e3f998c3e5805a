package io.arrowraft.sql.catalog.metadata;

import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnProperties;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The primary key or an index of a table.
 *
 * @param prefixLengths as in {@link IndexSchema}
 */
public record TableKey(
    String name, boolean unique, List<String> columns, List<Integer> prefixLengths) {
  /** The name of every primary key. */
  public static final String PRIMARY = "PRIMARY";

  /** Returns the primary key, then the unique indexes, then the other indexes that can be read. */
  public static List<TableKey> of(TableSchema table) {
    List<TableKey> keys = new ArrayList<>();
    if (!table.primaryKeyColumns().isEmpty()) {
      keys.add(
          new TableKey(
              PRIMARY,
              true,
              table.primaryKeyColumns().stream().map(Column::name).toList(),
              List.of()));
    }
    for (IndexSchema index : table.indexes()) {
      if (index.state().reads()) {
        keys.add(
            new TableKey(
                index.name(),
                index.unique(),
                names(table, index.columnIds().stream()),
                index.prefixLengths()));
      }
    }
    keys.sort(Comparator.comparing(key -> !key.unique()));
    return keys;
  }

  /** Returns the foreign keys of a table, including those that are not enforced. */
  public static List<TableConstraint.ForeignKey> foreignKeys(TableSchema table) {
    return table.publicConstraints().stream()
        .filter(TableConstraint.ForeignKey.class::isInstance)
        .map(TableConstraint.ForeignKey.class::cast)
        .toList();
  }

  /** Returns the referencing columns of a foreign key of a table. */
  public static List<String> columnsOf(TableSchema table, TableConstraint.ForeignKey key) {
    return names(table, key.columnIds().stream());
  }

  private static List<String> names(TableSchema table, Stream<Long> ids) {
    return ids.map(id -> table.columnById(id).orElseThrow().name()).toList();
  }

  /**
   * Returns the length of the prefix of the column at a position, or null if the key has the whole
   * column.
   */
  public Integer prefixLength(int position) {
    return prefixLengths.isEmpty() || prefixLengths.get(position) == 0
        ? null
        : prefixLengths.get(position);
  }

  /**
   * Returns the names of the columns, formatted by a function and followed by the lengths of their
   * prefixes.
   */
  public List<String> parts(UnaryOperator<String> format) {
    return IntStream.range(0, columns.size())
        .mapToObj(
            i ->
                format.apply(columns.get(i))
                    + (prefixLength(i) == null ? "" : "(" + prefixLength(i) + ")"))
        .toList();
  }

  public List<String> parts() {
    return parts(name -> name);
  }

  /**
   * Returns the name of the table property that marks a column of an index as {@code DESC}. The
   * direction is only reported: entries are stored in ascending order.
   */
  public static String descendingProperty(String index, String column) {
    return ColumnProperties.name("descending-in-" + index, column);
  }

  /** Returns the columns that were declared with {@code DESC}. */
  public List<String> descendingIn(TableSchema table) {
    return columns.stream()
        .filter(column -> table.properties().containsKey(descendingProperty(name, column)))
        .toList();
  }

  public boolean isPrimary() {
    return name.equals(PRIMARY);
  }
}
