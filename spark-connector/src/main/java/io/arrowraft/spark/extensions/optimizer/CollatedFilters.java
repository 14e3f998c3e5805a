package io.arrowraft.spark.extensions.optimizer;

import io.arrowraft.spark.shared.catalyst.CollationCalls;
import io.arrowraft.spark.shared.catalyst.Trees;
import io.arrowraft.table.collation.Collation;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.EqualNullSafe;
import org.apache.spark.sql.catalyst.expressions.EqualTo;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.In;
import org.apache.spark.sql.catalyst.expressions.InSet;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.Not;
import org.apache.spark.sql.catalyst.expressions.Or;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * Derives a filter for the stores from a condition that compares collated columns with constants.
 *
 * <p>Spark's collations depend on its version of ICU, so the stores cannot evaluate them for every
 * string. All versions agree on the equality of printable ASCII strings. The stores therefore
 * evaluate the condition for these, and pass all other rows to Spark.
 */
final class CollatedFilters {
  private final Set<Expression> columns = new LinkedHashSet<>();

  private CollatedFilters() {}

  /**
   * Returns a condition that is true for all rows for which the given one is, or empty if it has no
   * such comparison.
   */
  static Optional<Expression> relaxed(Expression condition) {
    CollatedFilters filters = new CollatedFilters();
    Expression forAscii = condition.transformUp(Trees.everywhere(filters::onSortKeys));
    return filters.columns.stream()
        .<Expression>map(column -> new Not(CollationCalls.printableAscii(column)))
        .reduce(Or::new)
        .map(other -> new Or(forAscii, other));
  }

  private Expression onSortKeys(Expression node) {
    if (node instanceof InSet set) {
      Stream<Expression> values =
          Trees.list(set.hset().toList()).stream()
              .map(value -> new Literal(value, set.child().dataType()));
      Expression list = new In(set.child(), Trees.seq(values.toList()));
      return CollationCalls.isCollatedString(set.child().dataType()) ? onSortKeys(list) : node;
    }
    if (!(node instanceof EqualTo || node instanceof EqualNullSafe || node instanceof In)) {
      return node;
    }
    Collation collation = CollationCalls.closestTo(node.children().head().dataType()).orElse(null);
    if (collation == null
        || !node.children()
            .forall(each -> each instanceof Attribute || isPrintableConstant(each))) {
      return node;
    }
    return node.mapChildren(
        operand -> {
          if (operand instanceof Literal constant) {
            return new Literal(
                collation.sortKey(constant.value().toString()), DataTypes.BinaryType);
          }
          Expression bytes = CollationCalls.withoutCollation(operand);
          columns.add(bytes);
          return CollationCalls.sortKeyOf(bytes, collation);
        });
  }

  private static boolean isPrintableConstant(Expression operand) {
    return operand instanceof Literal constant
        && constant.value() instanceof UTF8String text
        && CollationCalls.isPrintableAscii(text);
  }
}
