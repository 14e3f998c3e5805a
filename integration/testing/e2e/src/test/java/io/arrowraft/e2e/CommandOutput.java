package io.arrowraft.e2e;

/** Reads the tables that {@code arrowraft ctl} prints. */
public final class CommandOutput {
  private CommandOutput() {}

  /** Returns the id in the first row of a table. */
  public static String firstId(String table) {
    return table
        .lines()
        .filter(line -> line.matches("\\d+ .*"))
        .findFirst()
        .orElseThrow(() -> new AssertionError("No table row in: " + table))
        .split(" ", 2)[0];
  }
}
