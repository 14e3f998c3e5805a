package io.arrowraft.sql.bind.mysql;

import static io.arrowraft.spark.planner.catalyst.Trees.list;
import static io.arrowraft.spark.planner.catalyst.Trees.seq;

import io.arrowraft.sql.plan.SessionCall;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.RowNumber;
import org.apache.spark.sql.catalyst.expressions.SortOrder;
import org.apache.spark.sql.catalyst.plans.InnerLike;
import org.apache.spark.sql.catalyst.plans.RightOuter$;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.GlobalLimit;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.LateralJoin;
import org.apache.spark.sql.catalyst.plans.logical.LocalLimit;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Offset;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.Sort;
import org.apache.spark.sql.catalyst.plans.logical.SubqueryAlias;
import org.apache.spark.sql.catalyst.plans.logical.Window;
import scala.Option;

/**
 * The order in which MySQL returns rows that have no {@code ORDER BY}: the order of the last
 * window, or of the derived table that they come from. Applications rely on it:
 *
 * <pre>
 * SELECT json_arrayagg(name) FROM (SELECT *, row_number() OVER (ORDER BY name) FROM t LIMIT 3) s
 * </pre>
 *
 * <p>Catalyst removes unused windows, and parallel operators keep no order. The binder therefore
 * gives explicit sort keys to each operator that observes the order.
 *
 * @param rows the same rows, with further columns if the keys need them
 * @param keys empty if the rows have no known order
 */
record ImplicitOrder(LogicalPlan rows, List<SortOrder> keys) {
  static ImplicitOrder of(LogicalPlan node) {
    if (node.expressions().exists(SessionCall::occursIn)) {
      // A sort above an assignment would change the rows for which it is evaluated.
      return none(node);
    } else if (node instanceof Sort sort) {
      return new ImplicitOrder(node, list(sort.order()));
    } else if (node instanceof Window window) {
      return ofWindow(window);
    } else if (node instanceof Project project) {
      return ofProject(project);
    } else if (node instanceof Join join) {
      return ofJoin(join);
    } else if (node instanceof LateralJoin) {
      return ofJoinInput(node, 0);
    }
    return node instanceof Filter || node instanceof SubqueryAlias || isLimit(node)
        ? ofInput(node, 0)
        : none(node);
  }

  /** Returns a plan with the same columns that returns its rows in this order on every route. */
  static LogicalPlan enforce(LogicalPlan plan) {
    ImplicitOrder order = endsWithSort(plan) ? none(plan) : of(plan);
    return order.keys.isEmpty()
        ? plan
        : new Project(
            seq(new ArrayList<>(list(plan.output()))),
            new Sort(seq(order.keys), true, order.rows, Option.empty()));
  }

  private static boolean endsWithSort(LogicalPlan node) {
    return node instanceof Sort
        || ((node instanceof Project || isLimit(node)) && endsWithSort(node.children().head()));
  }

  private static boolean isLimit(LogicalPlan node) {
    return node instanceof GlobalLimit || node instanceof LocalLimit || node instanceof Offset;
  }

  private static ImplicitOrder none(LogicalPlan node) {
    return new ImplicitOrder(node, List.of());
  }

  private static ImplicitOrder ofInput(LogicalPlan node, int index) {
    List<LogicalPlan> inputs = new ArrayList<>(list(node.children()));
    ImplicitOrder input = of(inputs.get(index));
    inputs.set(index, input.rows);
    return input.keys.isEmpty()
        ? none(node)
        : new ImplicitOrder(node.withNewChildren(seq(inputs)), input.keys);
  }

  private static ImplicitOrder ofProject(Project project) {
    ImplicitOrder input = of(project.child());
    if (input.keys.isEmpty()) {
      return none(project);
    }
    List<NamedExpression> columns = new ArrayList<>(list(project.projectList()));
    for (Attribute column : list(input.rows.output())) {
      if (!project.outputSet().contains(column)
          && input.keys.stream().anyMatch(key -> key.references().contains(column))) {
        columns.add(column);
      }
    }
    return new ImplicitOrder(new Project(seq(columns), input.rows), input.keys);
  }

  /** A window sorts by its partition and its order, and its peers keep their previous order. */
  private static ImplicitOrder ofWindow(Window window) {
    ImplicitOrder input = ofInput(window, 0);
    List<SortOrder> keys = new ArrayList<>();
    list(window.partitionSpec()).forEach(key -> keys.add(ExpressionBinder.sortOrder(key, true)));
    keys.addAll(list(window.orderSpec()));
    keys.removeIf(key -> key.child().foldable());
    if (keys.isEmpty()) {
      return input;
    }
    // Row numbers must also ascend among peers.
    for (NamedExpression call : list(window.windowExpressions())) {
      if (((Expression) call).exists(RowNumber.class::isInstance)) {
        keys.add(ExpressionBinder.sortOrder(call.toAttribute(), true));
      }
    }
    keys.addAll(input.keys);
    return new ImplicitOrder(input.rows, keys);
  }

  /** A nested loop keeps the order of its outer table. */
  private static ImplicitOrder ofJoin(Join join) {
    ImplicitOrder preserved =
        ofJoinInput(join, join.joinType().equals(RightOuter$.MODULE$) ? 1 : 0);
    return preserved.keys.isEmpty() && join.joinType() instanceof InnerLike
        ? ofJoinInput(join, 1)
        : preserved;
  }

  /** MySQL ignores the order of a derived table that it merges into a join. */
  private static ImplicitOrder ofJoinInput(LogicalPlan join, int index) {
    boolean isMaterialized =
        join.children()
            .apply(index)
            .exists(node -> isLimit(node) || node instanceof Window || node instanceof Aggregate);
    return isMaterialized ? ofInput(join, index) : none(join);
  }
}
