package io.arrowraft.sql.bind.mysql;

import io.arrowraft.sql.expression.mysql.AggregateCalls;
import io.arrowraft.sql.plan.PlanTrees;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;

/**
 * The values that one operator computes, such as the aggregates of a query block. Equivalent values
 * share a column: {@code SELECT SUM(a) ... HAVING SUM(a) > 0} has one sum.
 */
final class ComputedColumns {
  private final List<Alias> definitions = new ArrayList<>();

  /** Adds a value unless it is present, and returns its column. */
  Attribute register(Expression value) {
    for (Alias known : definitions) {
      if (known.child().semanticEquals(value)) {
        return AggregateCalls.resultOf(known);
      }
    }
    Alias added = PlanTrees.alias(value, Projection.nameOf(value));
    definitions.add(added);
    return AggregateCalls.resultOf(added);
  }

  /** Returns whether an expression reads one of the columns. */
  boolean areReadBy(Expression value) {
    return definitions.stream()
        .anyMatch(column -> value.references().contains(column.toAttribute()));
  }

  /** Replaces each value with its equivalent over the output of another operator. */
  void rewrite(UnaryOperator<Expression> rewriter) {
    definitions.replaceAll(column -> (Alias) column.mapChildren(rewriter::apply));
  }

  boolean isEmpty() {
    return definitions.isEmpty();
  }

  List<Alias> definitions() {
    return List.copyOf(definitions);
  }
}
