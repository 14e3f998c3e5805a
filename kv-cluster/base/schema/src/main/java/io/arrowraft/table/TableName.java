package io.arrowraft.table;

import io.arrowraft.table.error.SchemaException;

/** The full name of a table, written {@code namespace.name}. Names are case-sensitive. */
public record TableName(String namespace, String name) implements Comparable<TableName> {
  /** Starts the hidden namespaces of the temporary tables of SQL sessions. */
  public static final String TEMPORARY_PREFIX = "#temporary-";

  static final int LENGTH_MAX = 128;

  public TableName {
    check("namespace", namespace);
    check("table name", name);
  }

  /** Parses {@code namespace.name}. */
  public static TableName parse(String text) {
    int dot = text.indexOf('.');
    if (dot < 0 || dot != text.lastIndexOf('.')) {
      throw new SchemaException(
          "A table name must have the form namespace.name, but is \"" + text + "\".");
    }
    return new TableName(text.substring(0, dot), text.substring(dot + 1));
  }

  public static boolean isTemporary(String namespace) {
    return namespace.startsWith(TEMPORARY_PREFIX);
  }

  public boolean isTemporary() {
    return isTemporary(namespace);
  }

  /** Returns whether a text can be one of the two parts of a name. */
  public static boolean isValid(String text) {
    return !text.isEmpty() && text.length() <= LENGTH_MAX && hasValidCharacters(text);
  }

  private static boolean hasValidCharacters(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '.' || c == '`' || c == '/' || Character.isISOControl(c)) {
        return false;
      }
    }
    return true;
  }

  static void check(String what, String text) {
    if (text == null || text.isEmpty() || text.length() > LENGTH_MAX) {
      throw new SchemaException(
          "The "
              + what
              + " must have 1 to "
              + LENGTH_MAX
              + " characters, but is \""
              + text
              + "\".");
    }
    if (!hasValidCharacters(text)) {
      throw new SchemaException(
          "The "
              + what
              + " \""
              + text
              + "\" must not contain a dot, backtick, slash or control character.");
    }
  }

  @Override
  public int compareTo(TableName other) {
    int byNamespace = namespace.compareTo(other.namespace);
    return byNamespace != 0 ? byNamespace : name.compareTo(other.name);
  }

  @Override
  public String toString() {
    return namespace + "." + name;
  }
}
