package io.arrowraft.sql.execute.local.join;

/**
 * The join type, which determines the output for an outer row. A right join is a left join with
 * swapped inputs.
 */
public enum JoinKind {
  INNER("inner"),
  LEFT("left outer"),
  FULL("full outer"),
  /** A left join that fails if there are several matches, for a correlated scalar subquery. */
  SINGLE("single"),
  SEMI("semi"),
  ANTI("anti"),
  /** The outer row, followed by whether it has a match. */
  EXISTENCE("existence");

  private final String label;

  JoinKind(String label) {
    this.label = label;
  }

  String label() {
    return label;
  }

  /** Returns whether the result has the columns of the inner input. */
  public boolean returnsInner() {
    return this != SEMI && this != ANTI && this != EXISTENCE;
  }
}
