package io.arrowraft.sql.execute.local.access;

import io.arrowraft.spark.planner.catalyst.Trees;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.AttributeSet;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.SortOrder;
import org.apache.spark.sql.types.DataTypes;

/**
 * The requirements of an operator's consumers, passed down so that the scans below can read less.
 * The expressions refer to the operator's output. An operator may ignore any hint.
 *
 * @param filters predicates that a consumer applies
 * @param lookup the join keys of which only certain values are needed, or null
 * @param order the order that would save a sort, or null
 * @param limit the number of rows that is needed, in that order if there is one, or null
 * @param columns the columns that are read, or null for all
 */
public record ScanHints(
    List<Expression> filters, Lookup lookup, Order order, Limit limit, AttributeSet columns) {
  public static final ScanHints NONE = new ScanHints(List.of(), null, null, null, null);

  /** Stands for a join key or a predicate that an input cannot compute. */
  private static final Expression UNAVAILABLE = new Literal(null, DataTypes.NullType);

  /**
   * The keys of an index join.
   *
   * @param tuples filled by the join before it opens its inner input, with a value for each key. A
   *     null value requests the rows in which the key is NULL
   */
  public record Lookup(List<Expression> keys, List<Object[]> tuples) {}

  /** A requested order. */
  public record Order(List<SortOrder> keys, OrderStatus status) {}

  /** Reports to a sort whether the scan that was opened last returns the requested order. */
  public static final class OrderStatus {
    private boolean satisfied;

    public boolean isSatisfied() {
      return satisfied;
    }

    public void set(boolean value) {
      satisfied = value;
    }
  }

  /**
   * A number of rows.
   *
   * @param exact false if a consumer may discard rows and then read more
   */
  public record Limit(LongSupplier rows, boolean exact) {}

  public ScanHints withFilters(List<Expression> predicates) {
    return new ScanHints(predicates, lookup, order, limit, columns);
  }

  /** Notes that a consumer discards rows by a condition that the input cannot evaluate. */
  public ScanHints withUnknownFilter() {
    return withFilters(Stream.concat(filters.stream(), Stream.of(UNAVAILABLE)).toList());
  }

  public ScanHints withLookup(Lookup keys) {
    return new ScanHints(filters, keys, order, limit, columns);
  }

  public ScanHints withOrder(Order keys, Limit rows) {
    return new ScanHints(filters, lookup, keys, rows, columns);
  }

  public ScanHints withColumns(AttributeSet needed) {
    return new ScanHints(filters, lookup, order, limit, needed);
  }

  /** Returns the hints for the input of an operator that also reads the given columns. */
  public ScanHints alsoReading(AttributeSet more) {
    return columns == null ? this : withColumns(columns.$plus$plus(more));
  }

  /** Returns the hints for the input of an operator that discards some rows. */
  public ScanHints inexact() {
    return limit == null ? this : withOrder(order, new Limit(limit.rows(), false));
  }

  /** Keeps only the columns that are read. */
  public ScanHints onlyColumns() {
    return NONE.withColumns(columns);
  }

  /**
   * Rewrites all expressions for an input.
   *
   * @param rewrite returns null for an expression that does not apply to the input
   */
  public ScanHints map(UnaryOperator<Expression> rewrite) {
    ScanHints hints = withFilters(filters.stream().map(rewrite).filter(Objects::nonNull).toList());
    if (lookup != null) {
      List<Expression> keys =
          lookup.keys().stream()
              .map(key -> Objects.requireNonNullElse(rewrite.apply(key), UNAVAILABLE))
              .toList();
      hints = hints.withLookup(new Lookup(keys, lookup.tuples()));
    }
    if (order == null) {
      return hints;
    }
    List<SortOrder> keys = new ArrayList<>();
    for (SortOrder key : order.keys()) {
      Expression child = rewrite.apply(key.child());
      if (child == null) {
        return hints.withOrder(null, null);
      }
      keys.add(new SortOrder(child, key.direction(), key.nullOrdering(), Trees.seq(List.of())));
    }
    return hints.withOrder(new Order(keys, order.status()), limit);
  }
}
