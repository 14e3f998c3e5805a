package io.arrowraft.spark.planner.join;

import io.arrowraft.spark.planner.catalyst.Trees;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.EqualTo;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.IsNull;
import org.apache.spark.sql.catalyst.expressions.KnownFloatingPointNormalized;
import org.apache.spark.sql.catalyst.expressions.Or;
import org.apache.spark.sql.catalyst.optimizer.NormalizeNaNAndZero;
import org.apache.spark.sql.catalyst.planning.ExtractEquiJoinKeys;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import scala.Option;

/**
 * The condition of a join, divided for a hash join. {@code ON o.customer_id = c.id AND o.total >
 * c.credit} has one equality, which the hash table evaluates, and one residual, which is evaluated
 * for each pair of rows with equal keys.
 */
record JoinCondition(List<Equality> equalities, List<Expression> residuals) {
  /** An equality between a value of the left input and a value of the right input. */
  record Equality(Expression left, Expression right) {}

  static JoinCondition of(Join join) {
    var extracted = ExtractEquiJoinKeys.unapply(join);
    if (extracted.isEmpty()) {
      return new JoinCondition(List.of(), conjuncts(join.condition()));
    }
    List<Expression> leftKeys = Trees.list(extracted.get()._2());
    List<Expression> rightKeys = Trees.list(extracted.get()._3());
    Option<Expression> otherCondition = extracted.get()._4();

    List<Equality> equalities = new ArrayList<>();
    for (int i = 0; i < leftKeys.size(); i++) {
      equalities.add(
          new Equality(
              withoutNormalization(leftKeys.get(i)), withoutNormalization(rightKeys.get(i))));
    }
    return new JoinCondition(equalities, conjuncts(otherCondition));
  }

  /**
   * Returns {@code a = b} if an anti join implements {@code a NOT IN (SELECT b ...)}, for which
   * Spark's condition is {@code a = b OR (a = b) IS NULL}.
   */
  static Optional<JoinCondition> ofNotIn(Join join) {
    if (join.condition().isDefined()
        && join.condition().get() instanceof Or or
        && or.left() instanceof EqualTo equality
        && new IsNull(equality).semanticEquals(or.right())) {
      Join onEquality =
          (Join) Trees.<LogicalPlan>copy(join, Map.of("condition", old -> Option.apply(equality)));
      return Optional.of(of(onEquality)).filter(condition -> condition.equalities.size() == 1);
    }
    return Optional.empty();
  }

  /** Returns the condition for a join whose inputs are exchanged. */
  JoinCondition flipped() {
    return new JoinCondition(
        equalities.stream()
            .map(equality -> new Equality(equality.right(), equality.left()))
            .toList(),
        residuals);
  }

  /** Returns all keys and residuals. */
  Stream<Expression> expressions() {
    return Stream.concat(
        equalities.stream().flatMap(equality -> Stream.of(equality.left(), equality.right())),
        residuals.stream());
  }

  private static List<Expression> conjuncts(Option<Expression> condition) {
    return condition.isEmpty() ? List.of() : Trees.conjuncts(condition.get());
  }

  /** The engine treats NaN and -0.0 as Spark does after its normalization. */
  private static Expression withoutNormalization(Expression key) {
    return key instanceof KnownFloatingPointNormalized known
            && known.child() instanceof NormalizeNaNAndZero normalized
        ? normalized.child()
        : key;
  }
}
