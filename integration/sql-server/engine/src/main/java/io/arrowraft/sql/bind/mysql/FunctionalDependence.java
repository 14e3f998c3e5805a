package io.arrowraft.sql.bind.mysql;

import static io.arrowraft.spark.planner.catalyst.Trees.list;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.catalog.SqlTable;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.SchemaState;
import io.arrowraft.table.TableSchema;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.AttributeSet;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.EqualTo;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.plans.LeftOuter$;
import org.apache.spark.sql.catalyst.plans.RightOuter$;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.GlobalLimit;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.LocalLimit;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.Sort;
import org.apache.spark.sql.catalyst.plans.logical.SubqueryAlias;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.types.IntegralType;

/**
 * Finds the columns that have one value among the rows that agree on some keys. Follows "Detection
 * of Functional Dependence" in MySQL's manual.
 */
final class FunctionalDependence {
  private final Set<ExprId> known = new HashSet<>();

  private FunctionalDependence() {}

  static Set<ExprId> of(LogicalPlan rows, List<Expression> keys) {
    FunctionalDependence closure = new FunctionalDependence();
    keys.stream()
        .filter(Attribute.class::isInstance)
        .forEach(column -> closure.known.add(((Attribute) column).exprId()));
    for (int before = -1; before < closure.known.size(); ) {
      before = closure.known.size();
      closure.visit(rows, false);
    }
    return closure.known;
  }

  /**
   * @param padded whether an outer join can replace the node's row with NULL, which no constant and
   *     no function of NULL need equal
   */
  private void visit(LogicalPlan node, boolean padded) {
    if (node instanceof DataSourceV2Relation relation && hasKnownKey(relation)) {
      addAll(relation);
    } else if (node instanceof Project project) {
      list(project.projectList()).forEach(item -> visitItem(item, padded));
      visit(project.child(), padded);
    } else if (node instanceof Aggregate groups) {
      if (!(padded && groups.groupingExpressions().isEmpty())
          && groups.groupingExpressions().forall(key -> isSelectedAndKnown(key, groups))) {
        addAll(groups);
      }
    } else if (node instanceof Filter filter) {
      visitCondition(filter.condition(), padded);
      visit(filter.child(), padded);
    } else if (node instanceof Join join) {
      visitJoin(join, padded);
    } else if (node instanceof SubqueryAlias
        || node instanceof Sort
        || node instanceof GlobalLimit
        || node instanceof LocalLimit) {
      visit(node.children().head(), padded);
    }
  }

  private void addAll(LogicalPlan node) {
    list(node.output()).forEach(column -> known.add(column.exprId()));
  }

  private boolean isSelectedAndKnown(Expression key, Aggregate groups) {
    return groups
        .aggregateExpressions()
        .exists(
            result ->
                known.contains(result.exprId())
                    && key.semanticEquals(
                        result instanceof Alias alias ? alias.child() : result.toAttribute()));
  }

  private void visitItem(NamedExpression item, boolean padded) {
    if (item instanceof Alias alias) {
      derive(alias.toAttribute(), alias.child(), padded);
      derive(alias.child(), alias.toAttribute(), padded);
    }
  }

  private void visitJoin(Join join, boolean padded) {
    boolean padsLeft = join.joinType().equals(RightOuter$.MODULE$);
    boolean padsRight = join.joinType().equals(LeftOuter$.MODULE$);
    if (join.condition().isDefined()) {
      Expression condition = join.condition().get();
      AttributeSet preserved = (padsLeft ? join.right() : join.left()).outputSet();
      // The preserved row decides whether there is a match, so all its joined columns must be
      // known.
      if ((!padsLeft && !padsRight)
          || Trees.nodes(condition, Attribute.class).stream()
              .allMatch(column -> !preserved.contains(column) || isKnown(column))) {
        visitCondition(condition, padded);
      }
    }
    visit(join.left(), padded || padsLeft);
    visit(join.right(), padded || padsRight);
  }

  private void visitCondition(Expression condition, boolean padded) {
    for (Expression conjunct : Trees.conjuncts(condition)) {
      if (conjunct instanceof EqualTo equal) {
        derive(withoutWidening(equal.left()), withoutWidening(equal.right()), padded);
        derive(withoutWidening(equal.right()), withoutWidening(equal.left()), padded);
      }
    }
  }

  private static Expression withoutWidening(Expression value) {
    return value instanceof Cast cast
            && cast.child().dataType() instanceof IntegralType
            && Cast.canUpCast(cast.child().dataType(), cast.dataType())
        ? cast.child()
        : value;
  }

  private void derive(Expression target, Expression source, boolean padded) {
    if (target instanceof Attribute column
        && (source instanceof Attribute || !padded)
        && source.deterministic()
        && source.references().forall(this::isKnown)) {
      known.add(column.exprId());
    }
  }

  private boolean isKnown(Attribute column) {
    return known.contains(column.exprId());
  }

  private boolean hasKnownKey(DataSourceV2Relation relation) {
    if (!(relation.table() instanceof SqlTable stored)) {
      return false;
    }
    TableSchema table = stored.tableSchema();
    Stream<List<Long>> keys =
        Stream.concat(
            Stream.of(table.primaryKeyColumns().stream().map(column -> column.id()).toList()),
            table.indexes().stream()
                .filter(index -> index.unique() && index.state() == SchemaState.PUBLIC)
                .map(IndexSchema::columnIds));
    return keys.anyMatch(
        key ->
            !key.isEmpty()
                && key.stream()
                    .map(table::indexOf)
                    .allMatch(
                        position ->
                            position >= 0
                                && !table.columns().get(position).nullable()
                                && isKnown(relation.output().apply(position))));
  }
}
