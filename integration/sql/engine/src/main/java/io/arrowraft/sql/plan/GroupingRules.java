package io.arrowraft.sql.plan;

import static io.arrowraft.spark.shared.catalyst.Trees.everywhere;
import static io.arrowraft.spark.shared.catalyst.Trees.list;
import static io.arrowraft.spark.shared.catalyst.Trees.seq;

import io.arrowraft.spark.shared.catalyst.Trees;
import io.arrowraft.sql.catalog.SqlTable;
import io.arrowraft.sql.dialect.DialectRules;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.SchemaState;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.spark.sql.catalyst.analysis.TempResolvedColumn;
import org.apache.spark.sql.catalyst.analysis.UnresolvedAttribute;
import org.apache.spark.sql.catalyst.analysis.UnresolvedHaving;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.AttributeReference;
import org.apache.spark.sql.catalyst.expressions.EqualTo;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.OrderUtils;
import org.apache.spark.sql.catalyst.expressions.aggregate.AggregateExpression;
import org.apache.spark.sql.catalyst.expressions.aggregate.First;
import org.apache.spark.sql.catalyst.plans.InnerLike;
import org.apache.spark.sql.catalyst.plans.LeftOuter$;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.Distinct;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.Sort;
import org.apache.spark.sql.catalyst.plans.logical.SubqueryAlias;
import org.apache.spark.sql.catalyst.trees.TreePattern;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.VariantType;
import scala.Option;

/** Analyzer rules for the forms of {@code GROUP BY} and {@code HAVING} that only MySQL accepts. */
final class GroupingRules {
  private GroupingRules() {}

  /** Makes {@code HAVING} a filter if the query has neither {@code GROUP BY} nor aggregates. */
  static LogicalPlan removeEmptyGrouping(LogicalPlan plan) {
    return plan.resolveOperatorsUp(
        everywhere(
            node ->
                node instanceof Aggregate grouped
                        && grouped.resolved()
                        && grouped.groupingExpressions().isEmpty()
                        && list(grouped.expressions()).stream()
                            .noneMatch(each -> PlanTrees.contains(each, AggregateExpression.class))
                    ? new Project(grouped.aggregateExpressions(), grouped.child())
                    : node));
  }

  /**
   * Also groups by the columns that a query uses and that the grouped columns determine through a
   * key. That does not change the groups.
   */
  static LogicalPlan addDependentColumns(LogicalPlan plan) {
    if (!plan.containsPattern(TreePattern.AGGREGATE())) {
      return plan;
    }
    return plan.resolveOperatorsUp(everywhere(GroupingRules::withDependentColumns));
  }

  /**
   * Catalyst cannot group by JSON, so {@code GROUP BY} and {@code DISTINCT} use a key in its place,
   * and return any value of the group. A map can be grouped if the other columns determine it.
   */
  static LogicalPlan aggregateUngroupableColumns(LogicalPlan plan) {
    return plan.resolveOperatorsUp(
        everywhere(
            node -> {
              if (node instanceof Distinct distinct
                  && distinct.resolved()
                  && list(distinct.output()).stream().anyMatch(GroupingRules::isJson)) {
                List<Attribute> all = list(distinct.output());
                return aggregateUngroupable(
                    new Aggregate(
                        seq(new ArrayList<>(all)),
                        seq(new ArrayList<>(all)),
                        distinct.child(),
                        Option.empty()));
              }
              return node instanceof Aggregate grouped && grouped.resolved()
                  ? aggregateUngroupable(grouped)
                  : node;
            }));
  }

  private static boolean isJson(Expression value) {
    return value.dataType() instanceof VariantType;
  }

  private static Aggregate aggregateUngroupable(Aggregate grouped) {
    List<Expression> grouping = new ArrayList<>(list(grouped.groupingExpressions()));
    List<Expression> ungroupable =
        grouping.stream().filter(each -> !OrderUtils.isOrderable(each.dataType())).toList();
    if (ungroupable.isEmpty()) {
      return grouped;
    }
    grouping.removeAll(ungroupable);
    Set<ExprId> known = new HashSet<>();
    grouping.stream()
        .filter(Attribute.class::isInstance)
        .forEach(column -> known.add(((Attribute) column).exprId()));
    for (int before = 0; before < known.size(); ) {
      before = known.size();
      addDetermined(grouped.child(), known);
    }
    for (Expression each : ungroupable) {
      if (!(each instanceof Attribute column && known.contains(column.exprId()))) {
        if (!isJson(each)) {
          return grouped;
        }
        grouping.add(DialectRules.jsonGroupingKey(each));
      }
    }
    List<NamedExpression> results = new ArrayList<>();
    for (NamedExpression result : list(grouped.aggregateExpressions())) {
      Expression value = firstValues((Expression) result, ungroupable);
      results.add(
          value instanceof NamedExpression named
              ? named
              : new Alias(
                  value,
                  result.name(),
                  result.exprId(),
                  result.qualifier(),
                  Option.empty(),
                  seq(List.of())));
    }
    return new Aggregate(seq(grouping), seq(results), grouped.child(), grouped.hint());
  }

  private static Expression firstValues(Expression node, List<Expression> columns) {
    if (Trees.indexOf(node, columns) >= 0 && !(node instanceof Alias)) {
      return new First(node).toAggregateExpression();
    }
    return node instanceof AggregateExpression
        ? node
        : node.mapChildren(child -> firstValues(child, columns));
  }

  private static LogicalPlan withDependentColumns(LogicalPlan node) {
    if (node instanceof Aggregate grouped) {
      List<Attribute> used = new ArrayList<>();
      if (grouped.resolved()) {
        grouped.aggregateExpressions().foreach(each -> addUngrouped((Expression) each, used));
      }
      return alsoGroupBy(grouped, used);
    }
    if (!(node instanceof Sort || node instanceof UnresolvedHaving || node instanceof Filter)) {
      return node;
    }
    // Catalyst marks a column of ORDER BY or HAVING that is not grouped, and does not try it again.
    List<Attribute> used = new ArrayList<>();
    for (Expression expression : list(node.expressions())) {
      for (TempResolvedColumn column : Trees.nodes(expression, TempResolvedColumn.class)) {
        if (column.hasTried() && column.child() instanceof Attribute attribute) {
          used.add(attribute);
        }
      }
    }
    List<UnresolvedAttribute> missing = new ArrayList<>();
    if (node instanceof Sort && node.childrenResolved()) {
      list(node.expressions())
          .forEach(e -> missing.addAll(Trees.nodes(e, UnresolvedAttribute.class)));
      // Catalyst may not have tried a name yet, and a selected alias hides the columns of FROM.
      missing.removeIf(
          name -> node.resolveChildren(name.nameParts(), SQLConf.get().resolver()).isDefined());
    }
    LogicalPlan widened =
        used.isEmpty() && missing.isEmpty() ? node : alsoGroupBelow(node, used, missing);
    return widened.fastEquals(node)
        ? node
        : widened.transformExpressionsUp(
            everywhere(
                part ->
                    part instanceof TempResolvedColumn column
                        ? new UnresolvedAttribute(column.nameParts())
                        : part));
  }

  private static LogicalPlan alsoGroupBelow(
      LogicalPlan node, List<Attribute> used, List<UnresolvedAttribute> missing) {
    if (node instanceof Aggregate grouped) {
      for (UnresolvedAttribute name : missing) {
        Option<NamedExpression> found =
            grouped.child().resolve(name.nameParts(), SQLConf.get().resolver());
        if (found.isDefined() && found.get() instanceof Attribute column) {
          used.add(column);
        }
      }
      return alsoGroupBy(grouped, used);
    }
    return node.children().size() == 1 && !(node instanceof SubqueryAlias)
        ? node.mapChildren(child -> alsoGroupBelow(child, used, missing))
        : node;
  }

  private static List<Attribute> addUngrouped(Expression expression, List<Attribute> columns) {
    if (expression instanceof Attribute column) {
      columns.add(column);
    } else if (!(expression instanceof AggregateExpression)) {
      expression.children().foreach(child -> addUngrouped(child, columns));
    }
    return columns;
  }

  private static LogicalPlan alsoGroupBy(Aggregate grouped, List<Attribute> used) {
    List<Expression> grouping = new ArrayList<>(list(grouped.groupingExpressions()));
    Set<ExprId> known = new HashSet<>();
    for (Expression each : grouping) {
      if (each instanceof Attribute column && column.resolved()) {
        known.add(column.exprId());
      }
    }
    Set<ExprId> present = new HashSet<>(known);
    if (used.stream().allMatch(column -> present.contains(column.exprId()))) {
      return grouped;
    }
    for (int before = 0; before < known.size(); ) {
      before = known.size();
      addDetermined(grouped.child(), known);
    }
    for (Attribute column : used) {
      if (known.contains(column.exprId()) && present.add(column.exprId())) {
        grouping.add(column);
      }
    }
    return grouping.size() == grouped.groupingExpressions().size()
        ? grouped
        : new Aggregate(
            seq(grouping), grouped.aggregateExpressions(), grouped.child(), grouped.hint());
  }

  /** Adds the columns that have one value among the rows that agree on the known columns. */
  private static void addDetermined(LogicalPlan plan, Set<ExprId> known) {
    if (plan instanceof DataSourceV2Relation relation) {
      if (!SystemTableRows.isLeaf(plan) && hasKnownKey(relation, known)) {
        relation.output().foreach(column -> known.add(column.exprId()));
      }
      return;
    }
    if (plan instanceof Project project) {
      for (NamedExpression item : list(project.projectList())) {
        if (item instanceof Alias alias && alias.child() instanceof Attribute column) {
          addEqual(alias.toAttribute(), column, known);
        }
      }
    } else if (plan instanceof Filter filter) {
      equalities(filter.condition()).forEach(pair -> addEqual(pair.get(0), pair.get(1), known));
    } else if (plan instanceof Join join) {
      addJoined(join, known);
    } else if (!(plan instanceof SubqueryAlias)) {
      return;
    }
    list(plan.children()).forEach(child -> addDetermined(child, known));
  }

  private static void addJoined(Join join, Set<ExprId> known) {
    if (join.condition().isEmpty()) {
      return;
    }
    Expression condition = join.condition().get();
    boolean inner = join.joinType() instanceof InnerLike;
    // The preserved row decides whether there is a match, so all its joined columns must be known.
    boolean preservedKnown =
        join.joinType().equals(LeftOuter$.MODULE$)
            && Trees.nodes(condition, Attribute.class).stream()
                .allMatch(c -> !join.left().outputSet().contains(c) || known.contains(c.exprId()));
    for (List<Attribute> pair : equalities(condition)) {
      boolean acrossSides =
          join.left().outputSet().contains(pair.get(0))
              != join.left().outputSet().contains(pair.get(1));
      if (inner || (preservedKnown && acrossSides)) {
        addEqual(pair.get(0), pair.get(1), known);
      }
    }
  }

  private static List<List<Attribute>> equalities(Expression condition) {
    List<List<Attribute>> pairs = new ArrayList<>();
    for (Expression each : Trees.conjuncts(condition)) {
      if (each instanceof EqualTo equal
          && equal.left() instanceof AttributeReference left
          && equal.right() instanceof AttributeReference right) {
        pairs.add(List.of(left, right));
      }
    }
    return pairs;
  }

  private static void addEqual(Attribute first, Attribute second, Set<ExprId> known) {
    if (known.contains(first.exprId()) || known.contains(second.exprId())) {
      known.add(first.exprId());
      known.add(second.exprId());
    }
  }

  private static boolean hasKnownKey(DataSourceV2Relation relation, Set<ExprId> known) {
    if (!(relation.table() instanceof SqlTable stored)) {
      return false;
    }
    TableSchema table = stored.tableSchema();
    List<List<Long>> keys = new ArrayList<>();
    keys.add(table.primaryKeyColumns().stream().map(column -> column.id()).toList());
    for (IndexSchema index : table.indexes()) {
      if (index.unique() && index.state() == SchemaState.PUBLIC) {
        keys.add(index.columnIds());
      }
    }
    Predicate<Long> isKnown =
        id -> {
          int position = table.indexOf(id);
          return position >= 0
              && !table.columns().get(position).nullable()
              && known.contains(relation.output().apply(position).exprId());
        };
    return keys.stream().anyMatch(key -> !key.isEmpty() && key.stream().allMatch(isKnown));
  }
}
