package io.arrowraft.sql.expression.collation;

import static io.arrowraft.spark.planner.catalyst.Trees.everywhere;
import static io.arrowraft.spark.planner.catalyst.Trees.list;
import static io.arrowraft.spark.planner.catalyst.Trees.seq;

import io.arrowraft.spark.planner.catalyst.Trees;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.OuterReference;
import org.apache.spark.sql.catalyst.expressions.RowFrame$;
import org.apache.spark.sql.catalyst.expressions.SpecifiedWindowFrame;
import org.apache.spark.sql.catalyst.expressions.SubqueryExpression;
import org.apache.spark.sql.catalyst.expressions.UnboundedFollowing$;
import org.apache.spark.sql.catalyst.expressions.UnboundedPreceding$;
import org.apache.spark.sql.catalyst.expressions.WindowExpression;
import org.apache.spark.sql.catalyst.expressions.WindowFrame;
import org.apache.spark.sql.catalyst.expressions.WindowSpecDefinition;
import org.apache.spark.sql.catalyst.expressions.aggregate.AggregateExpression;
import org.apache.spark.sql.catalyst.expressions.aggregate.Min;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.Window;
import scala.Option;

/**
 * Groups collated strings by their sort keys. A group is represented by the smallest of its strings
 * in binary order.
 *
 * <pre>
 * Aggregate [name] [upper(name), count(*)]   becomes   Project [upper(first), n]
 *                                                        Aggregate [sortKey(name)] [min(name) AS first, count(*) AS n]
 * </pre>
 */
final class CollatedGroups {
  private final Derivations collations;
  private final List<Expression> groups;
  private final List<Expression> keys;
  private final Map<Expression, NamedExpression> outputs = new LinkedHashMap<>();
  private LogicalPlan input;

  private CollatedGroups(Aggregate aggregate, Derivations collations) {
    this.collations = collations;
    this.groups = list(aggregate.groupingExpressions());
    this.keys = groups.stream().map(collations::keyOf).toList();
    this.input = aggregate.child();
  }

  /** Returns an equivalent plan. The grouping columns in its output may have new ids. */
  static LogicalPlan rewrite(Aggregate aggregate, Derivations collations) {
    CollatedGroups rewrite = new CollatedGroups(aggregate, collations);
    if (rewrite.keys.equals(rewrite.groups)
        && !aggregate.expressions().exists(each -> each.exists(rewrite::hasDistinctStrings))) {
      return aggregate;
    }
    List<NamedExpression> results =
        list(aggregate.aggregateExpressions()).stream().map(rewrite::result).toList();
    return new Project(
        seq(results),
        new Aggregate(
            seq(rewrite.keys),
            seq(List.copyOf(rewrite.outputs.values())),
            rewrite.input,
            aggregate.hint()));
  }

  static NamedExpression named(Expression value) {
    return value instanceof Attribute column ? column : alias(value, Trees.sql(value));
  }

  private static Alias alias(Expression value, String name) {
    return new Alias(
        value, name, NamedExpression.newExprId(), seq(List.of()), Option.empty(), seq(List.of()));
  }

  private NamedExpression result(NamedExpression result) {
    if (result instanceof Alias alias) {
      return (NamedExpression) alias.mapChildren(this::overGroups);
    }
    Expression column = overGroups((Expression) result);
    return column.equals(result) ? result : alias(column, result.name());
  }

  private Expression overGroups(Expression node) {
    if (node instanceof AggregateExpression call) {
      return output(node, () -> hasDistinctStrings(call) ? overRepresentatives(call) : call);
    } else if (Trees.indexOf(node, groups) >= 0) {
      return output(
          node, () -> collations.isCollated(node) ? new Min(node).toAggregateExpression() : node);
    } else if (node instanceof SubqueryExpression subquery) {
      LogicalPlan inner =
          subquery
              .plan()
              .transformAllExpressions(
                  everywhere(
                      part ->
                          part instanceof OuterReference outer
                                  && Trees.indexOf(outer.toAttribute(), groups) >= 0
                              ? new OuterReference((Attribute) overGroups(outer.toAttribute()))
                              : part));
      return subquery.withNewPlan(inner).mapChildren(this::overGroups);
    }
    return node.mapChildren(this::overGroups);
  }

  private Attribute output(Expression original, Supplier<Expression> value) {
    return outputs
        .computeIfAbsent(original.canonicalized(), absent -> named(value.get()))
        .toAttribute();
  }

  private boolean hasDistinctStrings(Expression node) {
    return node instanceof AggregateExpression call
        && call.isDistinct()
        && call.aggregateFunction().children().exists(collations::isCollated);
  }

  /**
   * A function such as {@code GROUP_CONCAT(DISTINCT x)} needs the strings, so equal ones are first
   * replaced with one of them.
   */
  private Expression overRepresentatives(AggregateExpression call) {
    Expression value = call.aggregateFunction().children().head();
    List<Expression> partition =
        Stream.concat(keys.stream(), Stream.of(collations.keyOf(value))).toList();
    WindowFrame whole =
        new SpecifiedWindowFrame(
            RowFrame$.MODULE$, UnboundedPreceding$.MODULE$, UnboundedFollowing$.MODULE$);
    Alias smallest =
        alias(
            new WindowExpression(
                new Min(value).toAggregateExpression(),
                new WindowSpecDefinition(seq(partition), seq(List.of()), whole)),
            Trees.sql(value));
    input =
        new Window(seq(List.of(smallest)), seq(partition), seq(List.of()), input, Option.empty());
    return call.transformDown(
        everywhere(part -> part.semanticEquals(value) ? smallest.toAttribute() : part));
  }
}
