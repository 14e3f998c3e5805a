package io.arrowraft.sql.bind.mysql;

import io.arrowraft.spark.planner.catalyst.Trees;
import java.util.HashMap;
import java.util.Map;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.OuterReference;

/**
 * The values of a query block that its subqueries read, such as {@code t.id} in {@code SELECT *
 * FROM t WHERE EXISTS (SELECT * FROM u WHERE u.id = t.id)}. Catalyst's outer references do not name
 * their block, so each block records its own.
 */
final class ExportedValues {
  private final Map<ExprId, Expression> values = new HashMap<>();

  /** Returns the form in which a subquery refers to a value. A constant needs no reference. */
  Expression export(Expression value) {
    if (value.references().isEmpty() && !Projection.needsOwnColumn(value)) {
      return value;
    }
    Attribute name =
        value instanceof Attribute column
            ? column
            : Trees.attribute("outer", value.dataType(), value.nullable());
    values.put(name.exprId(), value);
    return new OuterReference(name);
  }

  /** Returns whether a node is an outer reference to this block. */
  boolean contains(Expression node) {
    return node instanceof OuterReference outer && values.containsKey(outer.exprId());
  }

  /** Returns the value that an outer reference to this block stands for. */
  Expression get(ExprId reference) {
    return values.get(reference);
  }

  /** Reverses {@link #export} for all references to this block within an expression. */
  Expression inline(Expression value) {
    return value.transformUp(
        Trees.everywhere(node -> contains(node) ? get(((OuterReference) node).exprId()) : node));
  }

  boolean isEmpty() {
    return values.isEmpty();
  }
}
