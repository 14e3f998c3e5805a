package io.arrowraft.spark.planner.catalyst;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.And;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.AttributeReference;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.ScalarSubquery;
import org.apache.spark.sql.catalyst.expressions.objects.StaticInvoke;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.LocalRelation;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Union;
import org.apache.spark.sql.catalyst.trees.TreeNode;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.Metadata;
import scala.Option;
import scala.PartialFunction;
import scala.Product;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/** Java helpers for Catalyst trees. */
public final class Trees {
  private Trees() {}

  public static <T> List<T> list(Seq<T> elements) {
    return CollectionConverters.asJava(elements);
  }

  public static <T> Seq<T> seq(List<T> elements) {
    return CollectionConverters.asScala(elements).toList();
  }

  /** Returns the nodes of the given class in a tree, excluding subqueries. */
  public static <N extends TreeNode<N>, T> List<T> nodes(N tree, Class<T> kind) {
    return list(tree.<N>map(node -> node)).stream()
        .filter(kind::isInstance)
        .map(kind::cast)
        .toList();
  }

  /** Returns the nodes of the given class in a plan and in its subqueries. */
  public static <T> List<T> nodesWithSubqueries(LogicalPlan plan, Class<T> kind) {
    return Stream.concat(Stream.of(plan), list(plan.subqueriesAll()).stream())
        .flatMap(tree -> nodes(tree, kind).stream())
        .toList();
  }

  /** Returns the expressions of the given class in one node of a plan, including nested ones. */
  public static <T> List<T> expressions(LogicalPlan node, Class<T> kind) {
    return list(node.expressions()).stream().flatMap(each -> nodes(each, kind).stream()).toList();
  }

  /** Replaces the columns that a node computes with the expressions that compute them. */
  public static Expression inlined(Expression value, LogicalPlan node) {
    Map<ExprId, Expression> computed = new HashMap<>();
    expressions(node, Alias.class).forEach(alias -> computed.put(alias.exprId(), alias.child()));
    return replaced(value, computed);
  }

  /** Replaces the columns that have the given ids. */
  public static Expression replaced(Expression value, Map<ExprId, Expression> columns) {
    return value.transformUp(
        everywhere(
            part ->
                part instanceof Attribute column
                    ? columns.getOrDefault(column.exprId(), part)
                    : part));
  }

  /** Returns the index of the first semantically equal expression in the list, or -1. */
  public static int indexOf(Expression wanted, List<? extends Expression> all) {
    return all.stream().map(wanted::semanticEquals).toList().indexOf(true);
  }

  /** Splits a condition into its conjuncts. */
  public static List<Expression> conjuncts(Expression condition) {
    return condition instanceof And both
        ? Stream.concat(conjuncts(both.left()).stream(), conjuncts(both.right()).stream()).toList()
        : List.of(condition);
  }

  /** Returns {@code rows} filtered by all conditions, or unchanged if the list is empty. */
  public static LogicalPlan filter(List<Expression> conditions, LogicalPlan rows) {
    return conditions.stream()
        .reduce(And::new)
        .<LogicalPlan>map(all -> new Filter(all, rows))
        .orElse(rows);
  }

  /** Creates an aggregation without a hint. */
  public static Aggregate aggregate(
      List<Expression> keys, List<NamedExpression> results, LogicalPlan rows) {
    return new Aggregate(seq(keys), seq(results), rows, Option.empty());
  }

  /** Returns the {@code UNION ALL} of plans, which has the column ids of the first. */
  public static LogicalPlan unionAll(List<LogicalPlan> branches) {
    return new Union(seq(branches), /* byName= */ false, /* allowMissingCol= */ false);
  }

  /** Creates a relation of constant rows. */
  public static LocalRelation localRelation(List<Attribute> columns, List<InternalRow> rows) {
    return new LocalRelation(seq(columns), seq(rows), /* isStreaming= */ false, Option.empty());
  }

  /** Removes conjuncts from a filter. Returns the same object if none matches. */
  public static LogicalPlan withoutConjuncts(Filter filter, Predicate<Expression> unwanted) {
    List<Expression> all = conjuncts(filter.condition());
    List<Expression> kept = all.stream().filter(unwanted.negate()).toList();
    return kept.size() == all.size() ? filter : filter(kept, filter.child());
  }

  /** Rewrites the plans of the uncorrelated scalar subqueries in one node. */
  public static LogicalPlan mapScalarSubqueries(
      LogicalPlan node, UnaryOperator<LogicalPlan> rewrite) {
    return node.transformExpressionsUp(
        everywhere(
            part ->
                part instanceof ScalarSubquery subquery && !subquery.isCorrelated()
                    ? subquery.withNewPlan(rewrite.apply(subquery.plan()))
                    : part));
  }

  /** Formats an expression for users. The result need not be valid SQL. */
  public static String sql(Expression expression) {
    return CatalystSql.of(expression);
  }

  /** Adapts a function to the partial function that {@code transform} requires. */
  public static <T> PartialFunction<T, T> everywhere(UnaryOperator<T> rewrite) {
    return PartialFunction.fromFunction(rewrite::apply);
  }

  /** Returns the value of a node's field, or empty if the node has no such field. */
  public static Optional<Object> field(Product node, String name) {
    return IntStream.range(0, node.productArity())
        .filter(i -> node.productElementName(i).equals(name))
        .mapToObj(node::productElement)
        .findFirst();
  }

  /** Copies a node and transforms the named fields. Fields that the node lacks are ignored. */
  public static <N extends TreeNode<N>> N copy(N node, Map<String, UnaryOperator<Object>> changes) {
    return node.makeCopy(
        IntStream.range(0, node.productArity())
            .mapToObj(
                i ->
                    changes
                        .getOrDefault(node.productElementName(i), UnaryOperator.identity())
                        .apply(node.productElement(i)))
            .toArray());
  }

  /** Names a value so that it can replace a column. */
  public static Alias alias(Expression value, Attribute column) {
    return new Alias(
        value,
        column.name(),
        column.exprId(),
        column.qualifier(),
        Option.apply(column.metadata()),
        seq(List.of()));
  }

  /** Creates an alias with a new expression id. */
  public static Alias alias(Expression value, String name) {
    return new Alias(
        value, name, NamedExpression.newExprId(), seq(List.of()), Option.empty(), seq(List.of()));
  }

  /** Creates an attribute with a new expression id. */
  public static AttributeReference attribute(String name, DataType type, boolean nullable) {
    return new AttributeReference(
        name, type, nullable, Metadata.empty(), NamedExpression.newExprId(), seq(List.of()));
  }

  /**
   * Creates a call of a deterministic static method that never returns null. The call is NULL if an
   * argument is.
   */
  public static Expression staticCall(
      Class<?> owner, String method, DataType resultType, List<Expression> arguments) {
    return new StaticInvoke(
        owner,
        resultType,
        method,
        seq(arguments),
        /* inputTypes= */ seq(List.of()),
        /* propagateNull= */ true,
        /* returnNullable= */ false,
        /* isDeterministic= */ true,
        /* scalarFunction= */ Option.empty());
  }
}
