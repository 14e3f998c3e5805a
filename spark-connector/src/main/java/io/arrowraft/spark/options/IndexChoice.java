package io.arrowraft.spark.options;

/**
 * Value of option {@code index}: how a scan finds its rows.
 *
 * @param value {@code auto} by cost, {@code none} in the table, else by the index of that name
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
