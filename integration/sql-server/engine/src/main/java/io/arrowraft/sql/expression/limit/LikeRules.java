package io.arrowraft.sql.expression.limit;

import static io.arrowraft.spark.planner.catalyst.Trees.everywhere;
import static io.arrowraft.spark.planner.catalyst.Trees.list;

import java.util.function.UnaryOperator;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Like;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.MultiLikeBase;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.rules.Rule;

/**
 * Lets Catalyst simplify the harmless patterns of {@code LIKE}, and keeps it from evaluating
 * patterns, because its matcher backtracks.
 */
public final class LikeRules {
  private static final int HARMLESS_LENGTH_MAX = 256;

  private LikeRules() {}

  /** Returns whether Catalyst matches a node's patterns in a few steps for each character. */
  static boolean isHarmless(Expression node) {
    if (node instanceof MultiLikeBase several) {
      return several.patterns().size() <= HARMLESS_LENGTH_MAX
          && list(several.patterns()).stream().allMatch(LikeRules::isHarmlessPattern);
    }
    return node instanceof Like like
        && like.right() instanceof Literal pattern
        && isHarmlessPattern(pattern.value());
  }

  private static boolean isHarmlessPattern(Object pattern) {
    String text = String.valueOf(pattern);
    return text.length() <= HARMLESS_LENGTH_MAX
        && text.chars().filter(c -> c == '%').count() <= (text.endsWith("%") ? 2 : 1);
  }

  /** Returns a rule that unwraps the harmless patterns, which Catalyst may then simplify. */
  public static Rule<LogicalPlan> showHarmless() {
    return rule(
        node -> node instanceof BoundedCall call && isHarmless(call.inner()) ? call.inner() : node);
  }

  /** Returns a rule that wraps the patterns that were not pushed down. */
  public static Rule<LogicalPlan> hide() {
    return rule(node -> node instanceof Like ? new BoundedCall(node) : node);
  }

  static Rule<LogicalPlan> rule(UnaryOperator<Expression> rewrite) {
    return new Rule<>() {
      @Override
      public LogicalPlan apply(LogicalPlan plan) {
        return plan.transformUpWithSubqueries(
            everywhere(node -> node.transformExpressionsUp(everywhere(rewrite))));
      }
    };
  }
}
