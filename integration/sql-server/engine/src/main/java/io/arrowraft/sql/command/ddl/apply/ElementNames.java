package io.arrowraft.sql.command.ddl.apply;

import java.util.List;
import java.util.stream.IntStream;

/** Generates the names that MySQL gives to unnamed indexes and constraints. */
public final class ElementNames {
  private ElementNames() {}

  /**
   * Returns {@code base}, or else the first of {@code base_2}, {@code base_3}, ... that is free.
   */
  public static String unique(String base, List<String> taken) {
    String name = base;
    for (int number = 2; contains(taken, name); number++) {
      name = base + "_" + number;
    }
    return name;
  }

  /** Returns the first of {@code prefix1}, {@code prefix2}, ... that is free. */
  public static String numbered(String prefix, List<String> taken) {
    int number = 1;
    while (contains(taken, prefix + number)) {
      number++;
    }
    return prefix + number;
  }

  public static boolean contains(List<String> names, String name) {
    return names.stream().anyMatch(name::equalsIgnoreCase);
  }

  /** Returns whether a key starts with some columns. */
  public static boolean startsWith(List<String> key, List<String> columns) {
    return key.size() >= columns.size()
        && IntStream.range(0, columns.size())
            .allMatch(i -> key.get(i).equalsIgnoreCase(columns.get(i)));
  }
}
