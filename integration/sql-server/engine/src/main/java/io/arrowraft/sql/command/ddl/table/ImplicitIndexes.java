package io.arrowraft.sql.command.ddl.table;

import io.arrowraft.sql.catalog.metadata.TableKey;
import io.arrowraft.sql.command.ddl.apply.ElementNames;
import io.arrowraft.sql.command.ddl.apply.TableChanges;
import io.arrowraft.table.ColumnProperties;
import io.arrowraft.table.SchemaEdit;
import java.util.List;
import java.util.Optional;

/**
 * Tracks the indexes that were created only because a foreign key needs one. As in MySQL, such an
 * index is dropped when a declared index can take its place. A property of its first column holds
 * its name.
 */
final class ImplicitIndexes {
  private static final String ATTRIBUTE = "implicit-index";

  private ImplicitIndexes() {}

  static void mark(TableChanges changes, String index, List<String> columns) {
    changes.edit(new SchemaEdit.Property(property(columns), Optional.of(index)));
  }

  /** Removes the mark of an index that is about to be dropped, if it has one. */
  static void unmark(TableChanges changes, String index) {
    marked(changes).stream()
        .filter(key -> key.name().equalsIgnoreCase(index))
        .forEach(
            key ->
                changes.edit(new SchemaEdit.Property(property(key.columns()), Optional.empty())));
  }

  /** Returns the implicit indexes that an index on some columns makes redundant. */
  static List<String> supersededBy(TableChanges changes, List<String> columns) {
    return marked(changes).stream()
        .filter(key -> ElementNames.startsWith(columns, key.columns()))
        .map(TableKey::name)
        .toList();
  }

  private static List<TableKey> marked(TableChanges changes) {
    return TableKey.of(changes.schema()).stream()
        .filter(
            key -> key.name().equals(changes.schema().properties().get(property(key.columns()))))
        .toList();
  }

  private static String property(List<String> columns) {
    return ColumnProperties.name(ATTRIBUTE, columns.get(0));
  }
}
