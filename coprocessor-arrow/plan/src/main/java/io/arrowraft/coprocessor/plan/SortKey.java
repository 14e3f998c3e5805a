package io.arrowraft.coprocessor.plan;

import java.util.Objects;

/** One key of a sort order. */
public record SortKey(Expression expression, boolean descending, boolean nullsFirst) {
  public SortKey {
    Objects.requireNonNull(expression, "expression");
  }

  /** Returns SQL's default order, in which NULL is the smallest value. */
  public static SortKey ascending(Expression expression) {
    return new SortKey(expression, /* descending= */ false, /* nullsFirst= */ true);
  }

  public SortKey withExpression(Expression other) {
    return new SortKey(other, descending, nullsFirst);
  }
}
