package io.arrowraft.sql.parser.tree.query;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A query expression. */
public sealed interface Query {
  /** One query block, with the clauses that apply to its own rows. */
  record Select(
      boolean distinct,
      boolean countsFoundRows,
      List<Item> items,
      From from,
      Expr where,
      List<Expr> groups,
      boolean rollup,
      Expr having,
      Map<String, Expr.Window> windows,
      Tail tail)
      implements Query {
    /** Returns {@code SELECT * FROM from}. */
    public static Select all(From from, Expr where, Tail tail) {
      return new Select(
          false,
          false,
          List.of(new Star(List.of(), -1, -1)),
          from,
          where,
          List.of(),
          false,
          null,
          Map.of(),
          tail);
    }

    /** Returns the same block with other final clauses. */
    public Select withTail(Tail other) {
      return new Select(
          distinct, countsFoundRows, items, from, where, groups, rollup, having, windows, other);
    }
  }

  enum SetOperator {
    UNION,
    INTERSECT,
    EXCEPT
  }

  /** Two or more operands of the same operator, which is applied from left to right. */
  record SetOperation(SetOperator operator, boolean all, List<Query> operands) implements Query {}

  /** {@code VALUES ROW(...), ...}. */
  record Values(List<List<Expr>> rows) implements Query {}

  /** {@code ORDER BY} or {@code LIMIT} after a set operation or after parentheses. */
  record Ordered(Query input, Tail tail) implements Query {}

  record With(boolean recursive, List<CommonTable> tables, Query body) implements Query {}

  record CommonTable(String name, List<String> columns, Query query) {}

  /** An entry of a select list. */
  sealed interface Item {}

  /**
   * {@code *}, after the name of a table if {@code qualifier} is not empty. The offsets locate it
   * in the text, or are -1.
   */
  record Star(List<String> qualifier, int start, int end) implements Item {}

  /**
   * @param label the alias, or else the name that MySQL derives from the text
   */
  record Value(Expr value, String label, boolean hasAlias) implements Item {}

  record Order(Expr key, boolean ascending) {}

  /**
   * The last clauses of a query.
   *
   * @param limit {@link #UNLIMITED} without a limit
   */
  record Tail(List<Order> order, int offset, int limit, List<Lock> locks) {
    public static final int UNLIMITED = -1;
    public static final Tail NONE = new Tail(List.of(), 0, UNLIMITED, List.of());

    public boolean isLimited() {
      return limit != UNLIMITED || offset > 0;
    }
  }

  /**
   * {@code FOR UPDATE} or one of its variants.
   *
   * @param tables empty for all tables
   */
  record Lock(List<String> tables, boolean skipLocked, Duration timeout) {}
}
