package io.arrowraft.spark.planner.join;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.optimizer.CatalystExpressions;
import io.arrowraft.spark.planner.pushdown.FunctionCallTranslator;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import io.arrowraft.spark.planner.pushdown.TikvExpressions;
import io.arrowraft.table.DataType;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.AttributeSet;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.types.StringType;

/**
 * Maps Catalyst's columns, which have ids, to the vectorized engine's columns, which have
 * positions.
 */
final class Columns {
  private Columns() {}

  /** Returns the engine's type of a column. Collated strings can be carried, but not compared. */
  static DataType typeOf(Expression column) {
    return column.dataType() instanceof StringType
        ? DataType.STRING
        : TikvExpressions.type(column.dataType());
  }

  static List<DataType> typesOf(List<? extends Attribute> columns) {
    return columns.stream().map(Columns::typeOf).toList();
  }

  /** Returns a translator for expressions over the given columns. */
  static CatalystExpressions translator(List<Attribute> columns, FunctionCallTranslator calls) {
    return new CatalystExpressions((column, asBytes) -> reference(column, columns), calls);
  }

  static io.arrowraft.coprocessor.plan.Expression reference(
      Attribute column, List<Attribute> columns) {
    return io.arrowraft.coprocessor.plan.Expression.column(
        indexOf(column, columns), typeOf(column));
  }

  static int indexOf(Attribute column, List<Attribute> columns) {
    for (int i = 0; i < columns.size(); i++) {
      if (columns.get(i).exprId().equals(column.exprId())) {
        return i;
      }
    }
    throw new NotPushableException(column.name() + " is not a column of the input");
  }

  /** Returns the column for a value: the value itself, or a new column that computes it. */
  static NamedExpression named(Expression value) {
    return value instanceof Attribute column
        ? column
        : Trees.alias(value, Trees.attribute(Trees.sql(value), value.dataType(), value.nullable()));
  }

  /** Formats expressions for {@code EXPLAIN}. */
  static String sql(List<? extends Expression> expressions, String separator) {
    return expressions.stream().map(Trees::sql).collect(Collectors.joining(separator));
  }

  /** Returns the expression that computes a column: {@code a + b} for {@code a + b AS total}. */
  static Expression valueOf(NamedExpression column) {
    return column instanceof Alias alias ? alias.child() : (Expression) column;
  }

  /** Returns the columns that some expressions use. */
  static AttributeSet usedBy(List<? extends Expression> expressions) {
    return AttributeSet.apply(Trees.seq(List.<Expression>copyOf(expressions)));
  }

  static AttributeSet union(AttributeSet first, AttributeSet second) {
    return first.$plus$plus(second);
  }
}
