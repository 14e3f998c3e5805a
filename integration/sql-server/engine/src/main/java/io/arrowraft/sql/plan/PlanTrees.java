package io.arrowraft.sql.plan;

import static io.arrowraft.spark.planner.catalyst.Trees.everywhere;
import static io.arrowraft.spark.planner.catalyst.Trees.list;
import static io.arrowraft.spark.planner.catalyst.Trees.seq;

import io.arrowraft.sql.expression.mysql.MySqlFunctions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal$;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.SubqueryExpression;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.SubqueryAlias;
import org.apache.spark.sql.catalyst.plans.logical.UnionBase;
import org.apache.spark.sql.catalyst.plans.logical.UnresolvedWith;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.catalyst.trees.TreeNode;
import scala.Option;
import scala.Tuple3;

/** Traverses whole plans. Catalyst's own traversals skip the {@code WITH} of a parsed plan. */
public final class PlanTrees {
  private PlanTrees() {}

  /** Transforms all operators bottom-up, including those of subqueries and {@code WITH}. */
  public static LogicalPlan transform(LogicalPlan plan, UnaryOperator<LogicalPlan> rule) {
    return plan.transformUpWithSubqueries(
        everywhere(
            node -> rule.apply(node instanceof UnresolvedWith with ? inside(with, rule) : node)));
  }

  private static LogicalPlan inside(UnresolvedWith with, UnaryOperator<LogicalPlan> rule) {
    List<Tuple3<String, SubqueryAlias, Option<Object>>> definitions = new ArrayList<>();
    for (var each : list(with.cteRelations())) {
      definitions.add(
          new Tuple3<>(each._1(), (SubqueryAlias) transform(each._2(), rule), each._3()));
    }
    return new UnresolvedWith(with.child(), seq(definitions), with.allowRecursion());
  }

  /** Transforms all expressions bottom-up. */
  public static LogicalPlan transformExpressions(LogicalPlan plan, UnaryOperator<Expression> rule) {
    return transform(plan, node -> node.transformExpressionsUp(everywhere(rule)));
  }

  /** Returns all expressions of a plan, with their parts. */
  public static List<Expression> expressions(LogicalPlan plan) {
    List<Expression> all = new ArrayList<>();
    collect(plan, all);
    return all;
  }

  private static void collect(TreeNode<?> node, List<Expression> all) {
    for (Object child : list(node.children())) {
      collect((TreeNode<?>) child, all);
    }
    if (node instanceof UnresolvedWith with) {
      list(with.cteRelations()).forEach(table -> collect(table._2(), all));
    } else if (node instanceof SubqueryExpression subquery) {
      collect(subquery.plan(), all);
    }
    if (node instanceof LogicalPlan plan) {
      list(plan.expressions()).forEach(expression -> collect(expression, all));
    } else {
      all.add((Expression) node);
    }
  }

  /** Returns the expression that computes a column, or the column of a leaf or a union. */
  public static Expression definition(LogicalPlan plan, Attribute column) {
    if (plan instanceof UnionBase) {
      return column;
    }
    Attribute input = column;
    for (Expression expression : list(plan.expressions())) {
      if (expression instanceof Alias alias && alias.exprId().equals(column.exprId())) {
        if (!(alias.child() instanceof Attribute renamed)) {
          return alias.child();
        }
        input = renamed;
      }
    }
    for (LogicalPlan child : list(plan.children())) {
      if (child.output().exists(input::semanticEquals)) {
        return definition(child, input);
      }
    }
    return input;
  }

  public static boolean contains(Expression expression, Class<?> kind) {
    return expression.exists(kind::isInstance);
  }

  /** Names an expression. */
  public static Alias alias(Expression value, String name) {
    return new Alias(
        value,
        name,
        NamedExpression.newExprId(),
        seq(List.of()),
        MySqlFunctions.metadata(value),
        seq(List.of()));
  }

  /** Returns the literal for a Java value. */
  public static Expression literal(Object value) {
    return Literal$.MODULE$.apply(value);
  }

  public static Rule<LogicalPlan> rule(UnaryOperator<LogicalPlan> body) {
    return new Rule<>() {
      @Override
      public LogicalPlan apply(LogicalPlan plan) {
        return body.apply(plan);
      }
    };
  }
}
