package io.arrowraft.sql.bind.analysis;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.types.TableMapping;
import io.arrowraft.sql.catalog.SqlTable;
import io.arrowraft.table.Column;
import io.arrowraft.table.TableName;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Exists;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.OuterReference;
import org.apache.spark.sql.catalyst.expressions.SortOrder;
import org.apache.spark.sql.catalyst.expressions.SubqueryExpression;
import org.apache.spark.sql.catalyst.expressions.aggregate.AggregateExpression;
import org.apache.spark.sql.catalyst.expressions.aggregate.Max;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.CTERelationDef;
import org.apache.spark.sql.catalyst.plans.logical.CTERelationRef;
import org.apache.spark.sql.catalyst.plans.logical.Distinct;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.SetOperation;
import org.apache.spark.sql.catalyst.plans.logical.Union;
import org.apache.spark.sql.catalyst.plans.logical.UnionLoop;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.types.DateType;
import org.apache.spark.sql.types.TimestampType;

/**
 * Finds the columns whose {@link TableMapping} could change the result of a query in Spark. A query
 * may return such a column, but any other use counts unless it is known to be safe:
 *
 * <pre>
 * SELECT active, born FROM t      safe: the same rows, shown as the table's are
 * WHERE born &gt; '2000-01-01'       safe: removes both a zero date and NULL
 * WHERE born IS NULL              unsafe: Spark sees NULL for a zero date
 * GROUP BY active                 unsafe: Spark sees true for both 1 and 5
 * </pre>
 */
public final class MappedColumnUses {
  /** A column of a table. */
  public record Source(TableName table, Column column) {}

  private final Map<ExprId, Source> sources = new HashMap<>();
  private final Map<Long, LogicalPlan> commonTables = new HashMap<>();
  private final Set<Source> unsafe = new LinkedHashSet<>();

  /** Analyzes a resolved query. */
  public MappedColumnUses(LogicalPlan query) {
    visit(query);
  }

  public Set<Source> unsafe() {
    return unsafe;
  }

  /** Returns the mapped column whose values an attribute of the query has. */
  public Optional<Source> sourceOf(Attribute column) {
    return Optional.ofNullable(sources.get(column.exprId()));
  }

  private void visit(LogicalPlan node) {
    List<LogicalPlan> children = Trees.list(node.children());
    children.forEach(this::visit);
    if (node instanceof DataSourceV2Relation relation
        && relation.table() instanceof SqlTable table) {
      for (Attribute column : Trees.list(node.output())) {
        table
            .tableSchema()
            .column(column.name())
            .filter(TableMapping::appliesTo)
            .ifPresent(
                stored ->
                    sources.put(
                        column.exprId(), new Source(table.tableSchema().tableName(), stored)));
      }
    } else if (node instanceof CTERelationDef definition) {
      commonTables.put(definition.id(), definition);
    } else if (node instanceof CTERelationRef reference) {
      inherit(node, commonTables.get(reference.cteId()));
    } else if (node instanceof Project) {
      Trees.list(node.expressions()).forEach(this::returned);
    } else if (node instanceof Aggregate aggregate) {
      Trees.list(aggregate.groupingExpressions()).forEach(this::useAsKey);
      Trees.list(aggregate.aggregateExpressions()).forEach(result -> returned((Expression) result));
    } else if (node instanceof Filter || node instanceof Join) {
      Trees.list(node.expressions()).forEach(this::useAsCondition);
    } else if (node instanceof Distinct) {
      Trees.list(node.output()).forEach(this::useAsKey);
    } else if (node instanceof Union || node instanceof UnionLoop || node instanceof SetOperation) {
      children.forEach(child -> Trees.list(child.output()).forEach(this::use));
    } else {
      Trees.list(node.expressions()).forEach(this::use);
    }
  }

  private void inherit(LogicalPlan reference, LogicalPlan definition) {
    for (int position = 0; position < reference.output().size(); position++) {
      ExprId column = reference.output().apply(position).exprId();
      sourceOf(definition.output().apply(position))
          .ifPresent(source -> sources.put(column, source));
    }
  }

  /** Visits an item of a select list, and returns the mapped column whose values it has. */
  private Optional<Source> returned(Expression value) {
    if (value instanceof Attribute column) {
      return sourceOf(column);
    }
    if (value instanceof Alias alias) {
      Optional<Source> source = returned(alias.child());
      source.ifPresent(found -> sources.put(alias.exprId(), found));
      return source;
    }
    if (value instanceof AggregateExpression call
        && call.filter().isEmpty()
        && call.aggregateFunction() instanceof Max max
        && keepsOrder(max.child())) {
      return returned(max.child());
    }
    use(value);
    return Optional.empty();
  }

  /** Returns whether the mapping only replaces the smallest value, the zero date, with NULL. */
  private static boolean keepsOrder(Expression value) {
    return value instanceof Attribute
        && (value.dataType() instanceof DateType || value.dataType() instanceof TimestampType);
  }

  /** Visits a grouping or sorting key. Zero dates remain distinct if there are no other NULLs. */
  private void useAsKey(Expression key) {
    if (!keepsOrder(key) || key.nullable()) {
      use(key);
    }
  }

  private void useAsCondition(Expression condition) {
    List<Expression> conjuncts = Trees.conjuncts(condition);
    Set<ExprId> nonZero =
        conjuncts.stream()
            .filter(DateBounds::excludesZero)
            .flatMap(conjunct -> DateBounds.columnOf(conjunct).stream())
            .map(Attribute::exprId)
            .collect(Collectors.toSet());
    conjuncts.stream()
        .filter(
            conjunct ->
                DateBounds.columnOf(conjunct)
                    .map(Attribute::exprId)
                    .filter(nonZero::contains)
                    .isEmpty())
        .forEach(this::use);
  }

  private void use(Expression value) {
    if (value instanceof Attribute column) {
      sourceOf(column).ifPresent(unsafe::add);
    } else if (value instanceof OuterReference outer) {
      use(outer.toAttribute());
    } else if (value instanceof SortOrder order
        && order.nullOrdering().equals(order.direction().defaultNullOrdering())) {
      useAsKey(order.child());
    } else if (value instanceof SubqueryExpression subquery) {
      visit(subquery.plan());
      if (!(subquery instanceof Exists)) {
        Trees.list(subquery.plan().output()).forEach(this::use);
      }
    } else {
      Trees.list(value.children()).forEach(this::use);
    }
  }
}
