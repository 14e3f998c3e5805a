package io.arrowraft.sql.execute.local;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.execute.local.access.ScanHints;
import io.arrowraft.sql.execute.local.runtime.SortComparators;
import io.arrowraft.sql.plan.SessionCall;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.AttributeSet;
import org.apache.spark.sql.catalyst.expressions.AttributeSet$;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.SortOrder;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.GlobalLimit;
import org.apache.spark.sql.catalyst.plans.logical.LocalLimit;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Offset;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.RebalancePartitions;
import org.apache.spark.sql.catalyst.plans.logical.RepartitionOperation;
import org.apache.spark.sql.catalyst.plans.logical.ResolvedHint;
import org.apache.spark.sql.catalyst.plans.logical.Sort;
import org.apache.spark.sql.catalyst.plans.logical.SubqueryAlias;
import org.apache.spark.sql.catalyst.plans.logical.Union;
import org.apache.spark.sql.catalyst.plans.logical.Window;
import org.apache.spark.sql.catalyst.plans.logical.WindowGroupLimit;
import scala.collection.immutable.Seq;

/** Derives the hints for the input of a plan node from the hints for the node. */
final class HintPropagation {
  private final Function<Expression, LongSupplier> counts;

  /**
   * @param counts returns the evaluation of the operand of a limit or an offset
   */
  HintPropagation(Function<Expression, LongSupplier> counts) {
    this.counts = counts;
  }

  /** Returns whether a node has no effect when all rows are in one process. */
  static boolean isTransparent(LogicalPlan node) {
    return node instanceof LocalLimit
        || node instanceof SubqueryAlias
        || node instanceof RepartitionOperation
        || node instanceof RebalancePartitions
        || node instanceof ResolvedHint
        || node instanceof WindowGroupLimit;
  }

  /** Returns the hints for the only input of a node. */
  ScanHints forInput(LogicalPlan node, ScanHints hints) {
    if (isTransparent(node)) {
      return hints;
    } else if (SessionCall.materializes(node)) {
      // Skipping or reordering rows would change the ranks that @n := @n + 1 assigns.
      return hints.onlyColumns().alsoReading(node.references());
    } else if (node instanceof Project project) {
      return hints.map(inliner(project.projectList())).withColumns(node.references());
    } else if (node instanceof Filter filter) {
      List<Expression> filters = new ArrayList<>(hints.filters());
      filters.addAll(Trees.conjuncts(filter.condition()));
      return hints.withFilters(filters).inexact().alsoReading(node.references());
    } else if (node instanceof Sort sort) {
      return sorted(Trees.list(sort.order()), hints).alsoReading(node.references());
    } else if (node instanceof GlobalLimit limit) {
      return hints
          .onlyColumns()
          .withOrder(null, new ScanHints.Limit(counts.apply(limit.limitExpr()), true));
    } else if (node instanceof Offset offset) {
      return skipping(counts.apply(offset.offsetExpr()), hints);
    } else if (node instanceof Aggregate aggregate) {
      return lookupBy(
              aggregate.groupingExpressions(),
              lookupOf(hints).map(inliner(aggregate.aggregateExpressions())))
          .withColumns(node.references());
    } else if (node instanceof Window window) {
      ScanHints input = lookupBy(window.partitionSpec(), lookupOf(hints));
      return sorted(windowOrder(window), input.withColumns(hints.columns()))
          .alsoReading(node.references());
    }
    return hints.onlyColumns().alsoReading(node.references());
  }

  /** Returns the order that a window requires of its input. */
  static List<SortOrder> windowOrder(Window window) {
    List<SortOrder> keys = new ArrayList<>();
    Trees.list(window.partitionSpec()).forEach(key -> keys.add(SortComparators.key(key, true)));
    keys.addAll(Trees.list(window.orderSpec()));
    return keys;
  }

  private static ScanHints sorted(List<SortOrder> keys, ScanHints hints) {
    return hints.withOrder(
        new ScanHints.Order(keys, new ScanHints.OrderStatus()),
        hints.order() == null ? hints.limit() : null);
  }

  private static ScanHints skipping(LongSupplier offset, ScanHints hints) {
    ScanHints.Limit limit = hints.order() == null ? hints.limit() : null;
    if (limit == null) {
      return hints.onlyColumns();
    }
    LongSupplier sum = () -> limit.rows().getAsLong() + offset.getAsLong();
    return hints.onlyColumns().withOrder(null, new ScanHints.Limit(sum, limit.exact()));
  }

  private static ScanHints lookupOf(ScanHints hints) {
    return ScanHints.NONE.withLookup(hints.lookup());
  }

  /** Keeps the join keys that select whole groups. */
  private static ScanHints lookupBy(Seq<Expression> groups, ScanHints lookup) {
    return lookup.map(
        key -> {
          Expression uncast = key instanceof Cast cast ? cast.child() : key;
          boolean whole =
              groups.exists(group -> group.semanticEquals(key) || group.semanticEquals(uncast));
          return whole ? key : null;
        });
  }

  /** Returns the hints for a child of a union, whose columns correspond by position. */
  static ScanHints forBranch(Union union, LogicalPlan child, ScanHints hints) {
    Map<ExprId, Expression> columns = new HashMap<>();
    List<Attribute> own = Trees.list(union.output());
    List<Attribute> theirs = Trees.list(child.output());
    AttributeSet needed = AttributeSet$.MODULE$.empty();
    for (int i = 0; i < own.size(); i++) {
      columns.put(own.get(i).exprId(), theirs.get(i));
      if (hints.columns() == null || hints.columns().contains(own.get(i))) {
        needed = needed.$plus(theirs.get(i));
      }
    }
    return lookupOf(hints)
        .withColumns(needed)
        .map(replacer(columns))
        .withOrder(null, hints.order() == null ? hints.limit() : null);
  }

  /** Returns the hints for the input of a join that determines the order of its rows. */
  static ScanHints forOuter(LogicalPlan outer, ScanHints hints) {
    AttributeSet columns = outer.outputSet();
    return hints
        .withFilters(List.of())
        .inexact()
        .map(each -> each.references().subsetOf(columns) ? each : null);
  }

  private static UnaryOperator<Expression> inliner(Seq<NamedExpression> projections) {
    Map<ExprId, Expression> definitions = new HashMap<>();
    for (NamedExpression each : Trees.list(projections)) {
      if (each instanceof Alias alias) {
        definitions.put(alias.exprId(), alias.child());
      }
    }
    return replacer(definitions);
  }

  private static UnaryOperator<Expression> replacer(Map<ExprId, Expression> definitions) {
    UnaryOperator<Expression> replace =
        node ->
            node instanceof Attribute column
                ? definitions.getOrDefault(column.exprId(), node)
                : node;
    return expression -> {
      Expression replaced = expression.transformUp(Trees.everywhere(replace));
      return replaced.deterministic() ? replaced : null;
    };
  }
}
