package io.arrowraft.sql.execute.local.access;

/**
 * A guess, from the shape of the predicates alone, of what it costs to run a part of a plan. It
 * serves only to compare access paths and join orders.
 *
 * @param rows the rows that are returned
 * @param work the rows that are read, weighted by the way in which they are read
 * @param usesLookup whether the scans read only the keys of {@link ScanHints#lookup}; the numbers
 *     then apply to each key
 * @param ordered whether the rows arrive in {@link ScanHints#order}
 */
public record ScanCost(double rows, double work, boolean usesLookup, boolean ordered) {
  /** The assumed size of every table. */
  public static final double TABLE_ROWS = 1e6;

  public ScanCost withRows(double count) {
    return new ScanCost(count, work, usesLookup, ordered);
  }
}
