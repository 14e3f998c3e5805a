package io.arrowraft.table;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The table properties that describe one column, named {@code column.ATTRIBUTE.COLUMN}, such as
 * {@code column.implicit-index.customer}. They are renamed and dropped with their column.
 */
public final class ColumnProperties {
  static final String PREFIX = "column.";

  private ColumnProperties() {}

  /** Returns the name of a property. The attribute must not contain a period. */
  public static String name(String attribute, String column) {
    return PREFIX + attribute + "." + column;
  }

  /** Returns the column that a table property describes, if any. */
  public static Optional<String> columnOf(String property) {
    int end = property.startsWith(PREFIX) ? property.indexOf('.', PREFIX.length()) : -1;
    return end < 0 ? Optional.empty() : Optional.of(property.substring(end + 1));
  }

  /** Moves the properties of a column to a new name, or removes them if there is none. */
  public static void move(Map<String, String> properties, String column, Optional<String> to) {
    for (String property : List.copyOf(properties.keySet())) {
      if (columnOf(property).filter(column::equalsIgnoreCase).isPresent()) {
        String value = properties.remove(property);
        String prefix = property.substring(0, property.length() - column.length());
        to.ifPresent(name -> properties.put(prefix + name, value));
      }
    }
  }
}
