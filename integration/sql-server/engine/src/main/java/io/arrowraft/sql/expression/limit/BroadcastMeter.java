package io.arrowraft.sql.expression.limit;

import static io.arrowraft.spark.planner.catalyst.Trees.everywhere;

import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.execution.ColumnarRule;
import org.apache.spark.sql.execution.FilterExec;
import org.apache.spark.sql.execution.SparkPlan;
import org.apache.spark.sql.execution.exchange.BroadcastExchangeExec;
import scala.collection.immutable.IndexedSeq;

/**
 * A condition that is always true, and charges each row that Spark collects for a broadcast. Spark
 * broadcasts an input of any size for a hint, or for an outer or anti join without an equality, and
 * it holds the rows in the server's heap.
 */
public final class BroadcastMeter extends LimitedExpression.Interpreted {
  private static final long serialVersionUID = 1;

  private BroadcastMeter() {
    super(Literal.TrueLiteral());
  }

  /** Returns the rule that adds the condition. Its hook also sees the stages of adaptive plans. */
  public static ColumnarRule rule() {
    return new ColumnarRule() {
      @Override
      public Rule<SparkPlan> postColumnarTransitions() {
        return new Rule<>() {
          @Override
          public SparkPlan apply(SparkPlan plan) {
            return plan.transformUp(everywhere(BroadcastMeter::meter));
          }
        };
      }
    };
  }

  private static SparkPlan meter(SparkPlan node) {
    return node instanceof BroadcastExchangeExec exchange
        ? new BroadcastExchangeExec(
            exchange.mode(), new FilterExec(new BroadcastMeter(), exchange.child()))
        : node;
  }

  @Override
  public Object eval(InternalRow input) {
    // A hash table packs its rows.
    long bytes =
        input instanceof UnsafeRow row ? Long.BYTES + row.getSizeInBytes() : ValueSizes.of(input);
    begin().budget().retain(bytes, "a broadcast join");
    return true;
  }

  @Override
  public boolean foldable() {
    return false;
  }

  @Override
  LimitedExpression with(IndexedSeq<Expression> children) {
    return new BroadcastMeter();
  }
}
