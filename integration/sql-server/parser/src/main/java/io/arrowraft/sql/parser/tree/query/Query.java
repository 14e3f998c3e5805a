package io.arrowraft.sql.parser.tree.query;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A query expression. */
public sealed interface Query {
  /**
   * One query block, with the clauses that apply to its own rows. {@code TABLE t} is {@code SELECT
   * * FROM t}.
   *
   * @param countsFoundRows whether it has {@code SQL_CALC_FOUND_ROWS}
   * @param from null without tables, and for {@code FROM DUAL}
   * @param windows the definitions of the {@code WINDOW} clause, by their names in any case
   */
  record Select(
      boolean distinct,
      boolean countsFoundRows,
      List<Item> items,
      @Nullable From from,
      @Nullable Expr where,
      GroupBy groupBy,
      @Nullable Expr having,
      Map<String, WindowSpecification> windows,
      TrailingClauses trailing)
      implements Query {
    public Select {
      items = List.copyOf(items);
    }

    /** Returns {@code SELECT * FROM from WHERE where}, with trailing clauses. */
    public static Select all(@Nullable From from, @Nullable Expr where, TrailingClauses trailing) {
      return new Select(
          /* distinct= */ false,
          /* countsFoundRows= */ false,
          List.of(Star.IMPLICIT),
          from,
          where,
          GroupBy.NONE,
          /* having= */ null,
          Map.of(),
          trailing);
    }

    public Select withTrailing(TrailingClauses other) {
      return new Select(
          distinct, countsFoundRows, items, from, where, groupBy, having, windows, other);
    }
  }

  /**
   * Two or more operands of the same operator, such as {@code a UNION ALL b UNION ALL c}. The
   * operator is applied from left to right.
   */
  record SetOperation(SetOperator operator, boolean all, List<Query> operands) implements Query {
    public SetOperation {
      operands = List.copyOf(operands);
    }
  }

  /** {@code VALUES ROW(1, 2), ROW(3, 4)}. */
  record Values(List<RowConstructor> rows) implements Query {
    public Values {
      rows = List.copyOf(rows);
    }
  }

  /** An order or a limit that belongs to no query block, as in {@code a UNION b ORDER BY 1}. */
  record Ordered(Query input, TrailingClauses trailing) implements Query {}

  /** {@code WITH ... body}. */
  record With(WithClause clause, Query body) implements Query {}

  /** The operator of a {@link SetOperation}. */
  enum SetOperator {
    UNION,
    INTERSECT,
    EXCEPT
  }

  /** {@code GROUP BY keys [WITH ROLLUP]}. */
  record GroupBy(List<Expr> keys, boolean rollup) {
    public GroupBy {
      keys = List.copyOf(keys);
    }

    public static final GroupBy NONE = new GroupBy(List.of(), /* rollup= */ false);
  }

  /** An entry of a select list. */
  sealed interface Item {}

  /**
   * {@code *} or {@code qualifier.*}.
   *
   * @param start the offset of its first character in the statement
   * @param end the offset after its last character
   */
  record Star(List<String> qualifier, int start, int end) implements Item {
    public Star {
      qualifier = List.copyOf(qualifier);
    }

    /** The select list of a statement that has none in its text, such as {@code TABLE t}. */
    public static final Star IMPLICIT = new Star(List.of(), -1, -1);
  }

  /**
   * {@code value [AS alias]}.
   *
   * @param label the alias, or else the name that MySQL derives from the text
   */
  record SingleColumn(Expr value, String label, boolean hasAlias) implements Item {}
}
