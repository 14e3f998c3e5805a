package io.arrowraft.sql.execute.local.access;

import io.arrowraft.coprocessor.plan.ScalarFunction;
import io.arrowraft.table.Column;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/** The part of a predicate that can restrict keys: comparisons of columns with constants. */
sealed interface KeyCondition {
  KeyCondition ALWAYS = new All(List.of());

  record All(List<KeyCondition> parts) implements KeyCondition {}

  record Any(List<KeyCondition> parts) implements KeyCondition {}

  /**
   * A comparison of a column with a value that is known when the scan is opened.
   *
   * @param value returns the operand, given the current tuple of an index join
   * @param injective false if the column is cast in a way that makes different values equal
   */
  record Comparison(
      Column column, ScalarFunction function, Function<Object[], Object> value, boolean injective)
      implements KeyCondition {
    Comparison with(ScalarFunction other) {
      return new Comparison(column, other, value, injective);
    }

    boolean isInclusiveBound() {
      return function == ScalarFunction.LESS_OR_EQUAL
          || function == ScalarFunction.GREATER_OR_EQUAL;
    }

    boolean hasLowerBound() {
      return function != ScalarFunction.LESS && function != ScalarFunction.LESS_OR_EQUAL;
    }

    boolean hasUpperBound() {
      return function != ScalarFunction.GREATER && function != ScalarFunction.GREATER_OR_EQUAL;
    }

    boolean isEquality() {
      return function == ScalarFunction.EQUAL
          || function == ScalarFunction.NULL_SAFE_EQUAL
          || function == ScalarFunction.IS_NULL;
    }
  }

  /** Returns whether every comparison satisfies a test, and no part was left untranslated. */
  default boolean consistsOf(java.util.function.Predicate<Comparison> test) {
    if (this instanceof Comparison comparison) {
      return test.test(comparison);
    }
    List<KeyCondition> parts = this instanceof All all ? all.parts() : ((Any) this).parts();
    return !parts.isEmpty() && parts.stream().allMatch(part -> part.consistsOf(test));
  }

  /**
   * Returns the disjunctive normal form of the comparisons of some columns. Parts that would
   * multiply the number of alternatives beyond a limit are omitted, which widens the condition.
   */
  default List<List<Comparison>> alternatives(List<Column> columns, int limit) {
    if (this instanceof Comparison comparison) {
      return List.of(columns.contains(comparison.column()) ? List.of(comparison) : List.of());
    }
    if (this instanceof Any any) {
      List<List<Comparison>> union = new ArrayList<>();
      any.parts().forEach(part -> union.addAll(part.alternatives(columns, limit)));
      return union.stream().anyMatch(List::isEmpty) ? List.of(List.of()) : union;
    }
    List<List<List<Comparison>>> factors = new ArrayList<>();
    ((All) this).parts().forEach(part -> factors.add(part.alternatives(columns, limit)));
    factors.sort(Comparator.comparingInt(factor -> leadingColumn(factor, columns)));
    List<List<Comparison>> product = List.of(List.of());
    for (List<List<Comparison>> factor : factors) {
      if (product.size() == 1
          || factor.size() == 1
          || (long) product.size() * factor.size() <= limit) {
        product = product(product, factor);
      }
    }
    return product;
  }

  private static int leadingColumn(List<List<Comparison>> factor, List<Column> columns) {
    return factor.get(0).stream().mapToInt(each -> columns.indexOf(each.column())).min().orElse(0);
  }

  private static List<List<Comparison>> product(
      List<List<Comparison>> first, List<List<Comparison>> second) {
    List<List<Comparison>> product = new ArrayList<>();
    for (List<Comparison> left : first) {
      for (List<Comparison> right : second) {
        List<Comparison> both = new ArrayList<>(left);
        both.addAll(right);
        product.add(both);
      }
    }
    return product;
  }
}
