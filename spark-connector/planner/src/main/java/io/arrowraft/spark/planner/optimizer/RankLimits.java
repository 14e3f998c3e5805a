package io.arrowraft.spark.planner.optimizer;

import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.plan.RankFunction;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.sql.catalyst.expressions.DenseRank;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.KnownFloatingPointNormalized;
import org.apache.spark.sql.catalyst.expressions.Rank;
import org.apache.spark.sql.catalyst.expressions.RowNumber;
import org.apache.spark.sql.catalyst.optimizer.NormalizeNaNAndZero;
import org.apache.spark.sql.catalyst.plans.logical.WindowGroupLimit;
import scala.collection.immutable.Seq;

/**
 * Translates Catalyst's {@link WindowGroupLimit}, which it places below the window of a query such
 * as this one:
 *
 * <pre>{@code
 * SELECT * FROM (
 *   SELECT *, RANK() OVER (PARTITION BY city ORDER BY total DESC) AS n FROM orders) t
 * WHERE n <= 3
 * }</pre>
 *
 * <p>A row's rank within a region is never greater than its rank in the table, so each region may
 * drop its rows beyond the limit. The window and its filter remain, and rank the rest.
 */
public final class RankLimits {
  private static final Map<Class<?>, RankFunction> FUNCTIONS =
      Map.of(
          RowNumber.class, RankFunction.ROW_NUMBER,
          Rank.class, RankFunction.RANK,
          DenseRank.class, RankFunction.DENSE_RANK);

  private RankLimits() {}

  /** Returns the engine's function for a call, or empty if it does not compute a rank. */
  public static Optional<RankFunction> functionOf(Expression call) {
    return Optional.ofNullable(FUNCTIONS.get(call.getClass()));
  }

  /**
   * Removes Catalyst's normalization of doubles, because the engine already equates -0.0 with 0.0.
   */
  public static List<Expression> partitionKeys(Seq<Expression> keys) {
    return Trees.list(keys).stream()
        .map(
            key ->
                key instanceof KnownFloatingPointNormalized tag
                        && tag.child() instanceof NormalizeNaNAndZero normalized
                    ? normalized.child()
                    : key)
        .toList();
  }

  /**
   * Returns the step for a limit. It partitions a column with a Spark collation by its bytes, which
   * only keeps more rows.
   *
   * @throws NotPushableException if the engine cannot evaluate a key, or a key can fail
   */
  static PlanStep.PartitionTopN translate(WindowGroupLimit limit, CatalystExpressions expressions) {
    PlanStep.PartitionTopN step =
        new PlanStep.PartitionTopN(
            functionOf(limit.rankLikeFunction())
                .orElseThrow(() -> new NotPushableException("stores do not support its function")),
            partitionKeys(limit.partitionSpec()).stream().map(expressions::bytesOf).toList(),
            Trees.list(limit.orderSpec()).stream().map(expressions::sortKey).toList(),
            limit.limit());
    for (var key : step.keyExpressions()) {
      NotPushableException.unless(
          key.type().isScalar(), "stores do not sort by " + key.type().sql());
      expressions.calls().requireInfallible(key);
    }
    return step;
  }
}
