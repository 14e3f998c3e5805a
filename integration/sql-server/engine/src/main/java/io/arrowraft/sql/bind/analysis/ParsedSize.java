package io.arrowraft.sql.bind.analysis;

import static io.arrowraft.spark.planner.catalyst.Trees.list;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.expression.limit.LimitedParser;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.apache.spark.sql.catalyst.analysis.UnresolvedFunction;
import org.apache.spark.sql.catalyst.analysis.UnresolvedRelation;
import org.apache.spark.sql.catalyst.expressions.BinaryComparison;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.In;
import org.apache.spark.sql.catalyst.expressions.InSubquery;
import org.apache.spark.sql.catalyst.expressions.Predicate;
import org.apache.spark.sql.catalyst.expressions.SubqueryExpression;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Union;
import org.apache.spark.sql.catalyst.plans.logical.UnresolvedWith;
import org.apache.spark.sql.catalyst.trees.TreeNode;

/**
 * Rejects a parsed query that is too deep or that would grow too large. Catalyst recurses into
 * trees and cannot be interrupted within a rule, and it copies operands and {@code WITH} queries,
 * so a short text with nested copies can keep it busy for years.
 */
public final class ParsedSize {
  private static final int DEPTH_MAX = 300;
  private static final long NODES_MAX = 2_000_000;

  /** The cost of a reference to a {@code WITH} query. Inlining n references takes n² steps. */
  private static final long REFERENCE_NODES = 1_000;

  /** An upper estimate of how often an operator or function repeats its operands. */
  private static final int COPIES = 3;

  private static final Set<String> COPYING_FUNCTIONS =
      Set.of("between", "nullif", "nvl2", "greatest", "least", "field", "decode");

  /** The parser shares some subtrees, such as the operand of {@code CASE}. */
  private final Map<Object, Long> sizes = new IdentityHashMap<>();

  private final Map<String, Long> commonTables = new HashMap<>();

  public void check(TreeNode<?> tree) {
    of(tree, 0);
  }

  private long of(TreeNode<?> node, int depth) {
    Long known = sizes.get(node);
    if (known != null) {
      return known;
    }
    if (depth > DEPTH_MAX) {
      throw tooComplex("more than " + DEPTH_MAX + " operators are chained");
    }
    long size = 1 + referenced(node, depth + 1);
    for (Object child : list(node.children())) {
      // The optimizer flattens a chain of unions.
      long operand = of((TreeNode<?>) child, node instanceof Union ? depth : depth + 1);
      size += copies(node, child) ? COPIES * operand : operand;
    }
    if (size > NODES_MAX) {
      throw tooComplex("its nested expressions and WITH queries expand to too large a plan");
    }
    sizes.put(node, size);
    return size;
  }

  /** Returns the size of the parts of a node that are not its children. */
  private long referenced(TreeNode<?> node, int depth) {
    long size = 0;
    if (node instanceof UnresolvedWith with) {
      for (var table : list(with.cteRelations())) {
        commonTables.merge(table._1().toLowerCase(Locale.ROOT), of(table._2(), depth), Math::max);
      }
    } else if (node instanceof UnresolvedRelation relation) {
      Long query = commonTables.get(relation.tableName().toLowerCase(Locale.ROOT));
      size = query == null ? 0 : REFERENCE_NODES + query;
    } else if (node instanceof SubqueryExpression subquery) {
      size = of(subquery.plan(), depth);
    } else if (node instanceof LogicalPlan plan) {
      LimitedParser.checkGroupingSets(list(plan.expressions()));
      for (Expression expression : list(plan.expressions())) {
        size += of(expression, depth);
      }
    }
    return size;
  }

  private static boolean copies(TreeNode<?> node, Object child) {
    return node instanceof UnresolvedFunction call
        ? COPYING_FUNCTIONS.contains(call.nameParts().last().toLowerCase(Locale.ROOT))
        : node instanceof InSubquery
            || ((node instanceof BinaryComparison || node instanceof In)
                && child instanceof Predicate);
  }

  public static SqlException tooComplex(String reason) {
    return SqlError.UNSUPPORTED.exception(
        "The statement is too complex: %s. Simplify it, or split it.", reason);
  }
}
