package io.arrowraft.sql.parser.tree.query;

import java.util.List;

/** Specifies which pairs of rows a join matches. */
public sealed interface JoinCriteria {
  /** All pairs, as in {@code a, b} or {@code a CROSS JOIN b}. */
  record None() implements JoinCriteria {}

  /** {@code ON condition}. */
  record On(Expr condition) implements JoinCriteria {}

  /** {@code USING (columns)}. */
  record Using(List<String> columns) implements JoinCriteria {
    public Using {
      columns = List.copyOf(columns);
    }
  }

  /** {@code NATURAL JOIN}, which uses all columns that both sides have. */
  record Natural() implements JoinCriteria {}
}
