package io.arrowraft.sql.plan;

import static io.arrowraft.spark.extensions.catalyst.Trees.list;
import static io.arrowraft.spark.extensions.catalyst.Trees.seq;

import io.arrowraft.spark.extensions.catalyst.Trees;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Abs;
import org.apache.spark.sql.catalyst.expressions.And;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.BinaryComparison;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Coalesce;
import org.apache.spark.sql.catalyst.expressions.EqualNullSafe;
import org.apache.spark.sql.catalyst.expressions.EqualTo;
import org.apache.spark.sql.catalyst.expressions.EvalMode;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.GreaterThan;
import org.apache.spark.sql.catalyst.expressions.GreaterThanOrEqual;
import org.apache.spark.sql.catalyst.expressions.If;
import org.apache.spark.sql.catalyst.expressions.In;
import org.apache.spark.sql.catalyst.expressions.LessThan;
import org.apache.spark.sql.catalyst.expressions.LessThanOrEqual;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.SubqueryExpression;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.types.DoubleType;
import org.apache.spark.sql.types.FloatType;
import org.apache.spark.sql.types.IntegralType;
import org.apache.spark.sql.types.LongType;
import org.apache.spark.sql.types.NumericType;
import scala.Option;

/**
 * Keeps a comparison of an integer column with a parameter of a wider type usable for a key lookup.
 * Catalyst casts the column, and can remove the cast only for a literal. This rule adds a condition
 * on the bare column that the original implies: {@code CAST(id AS BIGINT) = ?} gets {@code id =
 * TRY_CAST(? AS INT)}. The original stays, so the added condition need not be exact.
 */
final class KeyComparisons {
  /** The integers below this magnitude are exact as doubles. */
  private static final double EXACT_DOUBLE_LIMIT = 0x1p53;

  private KeyComparisons() {}

  static LogicalPlan apply(LogicalPlan optimized) {
    return PlanTrees.transform(
        optimized,
        node -> {
          if (!(node instanceof Filter filter)) {
            return node;
          }
          List<Expression> implied = implied(filter.condition());
          return implied.isEmpty()
              ? node
              : new Filter(
                  new And(PlanTrees.combine(implied, And::new), filter.condition()),
                  filter.child());
        });
  }

  /** Returns conditions that are true whenever a condition is true. */
  private static List<Expression> implied(Expression condition) {
    List<Expression> implied = new ArrayList<>();
    for (Expression each : Trees.conjuncts(condition)) {
      if (each instanceof In in && isWidened(in.value())) {
        Expression column = ((Cast) in.value()).child();
        List<Expression> values = list(in.list());
        if (values.stream().allMatch(KeyComparisons::isParameter) && isExact(in.value())) {
          implied.add(new In(column, seq(values.stream().map(v -> narrow(v, column)).toList())));
        }
      } else if (each instanceof BinaryComparison comparison) {
        boolean above = each instanceof GreaterThan || each instanceof GreaterThanOrEqual;
        boolean below = each instanceof LessThan || each instanceof LessThanOrEqual;
        if (!(each instanceof EqualNullSafe)) {
          addBounds(comparison.left(), comparison.right(), !below, !above, implied);
          addBounds(comparison.right(), comparison.left(), !above, !below, implied);
        }
      }
    }
    return implied;
  }

  private static void addBounds(
      Expression widened, Expression value, boolean lower, boolean upper, List<Expression> out) {
    if (!isWidened(widened) || !isParameter(value)) {
      return;
    }
    Expression column = ((Cast) widened).child();
    if (lower && upper && isExact(widened)) {
      out.add(new EqualTo(column, narrow(value, column)));
      return;
    }
    // Rounding to either side keeps an inclusive bound valid. Without a value, there is no bound.
    Expression bound = narrow(value, column);
    if (!isExact(widened)) {
      Expression small = new LessThan(new Abs(value, false), PlanTrees.literal(EXACT_DOUBLE_LIMIT));
      bound = new If(small, bound, new Literal(null, column.dataType()));
    }
    long max = Long.MAX_VALUE >> (Long.SIZE - Byte.SIZE * column.dataType().defaultSize());
    if (lower) {
      out.add(new GreaterThanOrEqual(column, orElse(bound, -max - 1)));
    }
    if (upper) {
      out.add(new LessThanOrEqual(column, orElse(bound, max)));
    }
  }

  private static Expression orElse(Expression bound, long extreme) {
    Object value = narrow(PlanTrees.literal(extreme), bound).eval(null);
    return new Coalesce(seq(List.of(bound, new Literal(value, bound.dataType()))));
  }

  private static boolean isWidened(Expression operand) {
    return operand instanceof Cast cast
        && cast.child() instanceof Attribute column
        && column.dataType() instanceof IntegralType
        && (cast.dataType() instanceof DoubleType
            || (cast.dataType() instanceof NumericType
                && !(cast.dataType() instanceof FloatType)
                && Cast.canUpCast(column.dataType(), cast.dataType())));
  }

  /** Returns whether a cast maps different values of its column to different results. */
  private static boolean isExact(Expression widened) {
    return !(widened.dataType() instanceof DoubleType
        && ((Cast) widened).child().dataType() instanceof LongType);
  }

  private static boolean isParameter(Expression value) {
    return value.deterministic()
        && value.references().isEmpty()
        && !PlanTrees.contains(value, SubqueryExpression.class);
  }

  private static Expression narrow(Expression value, Expression column) {
    return new Cast(value, column.dataType(), Option.empty(), EvalMode.TRY());
  }
}
