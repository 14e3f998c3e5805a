package io.arrowraft.sql.bind.mysql;

/** The place of an expression in a query block, which determines what it may refer to. */
enum Clause {
  /** The columns of {@code USING}. */
  FROM("from clause"),
  /** The condition of an inner join, or a {@code LATERAL} table. */
  ON("on clause"),
  /** The condition of an outer join, which cannot become a filter above the join. */
  OUTER_ON("on clause"),
  WHERE("where clause"),
  /** A value of a new row, or of an assignment. */
  VALUES("field list"),
  GROUP("group statement"),
  SELECT("field list"),
  HAVING("having clause"),
  ORDER("order clause");

  private final String label;

  Clause(String label) {
    this.label = label;
  }

  /** Returns the name of the clause in MySQL's error messages. */
  String label() {
    return label;
  }

  boolean allowsAggregates() {
    return this == SELECT || this == HAVING || this == ORDER;
  }

  boolean allowsWindows() {
    return this == SELECT || this == ORDER;
  }
}
