package io.arrowraft.spark.planner.options;

/**
 * Value of the {@code index} option, which selects the access path of a scan.
 *
 * @param value {@code auto} to choose by cost, {@code none} for a table scan, or the name of an
 *     index
 */
public record IndexChoice(String value) {
  public static final IndexChoice NONE = new IndexChoice("none");

  static final String AUTO = "auto";

  public boolean isByCost() {
    return value.equalsIgnoreCase(AUTO);
  }

  public boolean isNone() {
    return value.equalsIgnoreCase(NONE.value);
  }
}
