package io.arrowraft.sql.parser.tree.query;

/** A comparison operator. {@code !=} is {@link #NOT_EQUAL}. */
public enum ComparisonOperator {
  EQUAL("="),
  NULL_SAFE_EQUAL("<=>"),
  NOT_EQUAL("<>"),
  LESS("<"),
  LESS_OR_EQUAL("<="),
  GREATER(">"),
  GREATER_OR_EQUAL(">=");

  private final String symbol;

  ComparisonOperator(String symbol) {
    this.symbol = symbol;
  }

  /** Returns the standard spelling. */
  public String symbol() {
    return symbol;
  }
}
