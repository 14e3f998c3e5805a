package io.arrowraft.table;

import java.util.List;

/**
 * The type with which a column was declared in MySQL's syntax, such as {@code int unsigned} or
 * {@code enum('a','b')}. Several of them are stored as one {@link DataType}.
 *
 * @param name in lower case, followed by {@code zerofill} if the type has that attribute
 * @param arguments as SQL literals
 */
public record MySqlType(String name, List<String> arguments, boolean unsigned) {
  public MySqlType {
    arguments = List.copyOf(arguments);
    SchemaStrings.checkedBytes("The type " + name, name + String.join(",", arguments));
  }

  /**
   * Returns the digits of a second that a TIME, DATETIME or TIMESTAMP has, and 0 for other types.
   */
  public int fractionDigits() {
    return name.contains("time") && !arguments.isEmpty() ? Integer.parseInt(arguments.get(0)) : 0;
  }
}
