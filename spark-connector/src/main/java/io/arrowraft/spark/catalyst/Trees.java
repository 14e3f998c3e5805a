package io.arrowraft.spark.catalyst;

import io.arrowraft.spark.scan.TikvScan;
import java.lang.reflect.Constructor;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.And;
import org.apache.spark.sql.catalyst.expressions.AttributeReference;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.trees.TreeNode;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2ScanRelation;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.Metadata;
import scala.Option;
import scala.PartialFunction;
import scala.Product;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/** Catalyst's trees for Java. */
public final class Trees {
  private Trees() {}

  public static <T> List<T> list(Seq<T> elements) {
    return CollectionConverters.asJava(elements);
  }

  public static <T> Seq<T> seq(List<T> elements) {
    return CollectionConverters.asScala(elements).toList();
  }

  /** A tree's nodes of one class, without those of its subqueries. */
  public static <N extends TreeNode<N>, T> List<T> nodes(N tree, Class<T> kind) {
    return list(tree.<N>map(node -> node)).stream()
        .filter(kind::isInstance)
        .map(kind::cast)
        .toList();
  }

  /** Where a list has an expression of the same meaning; -1 if nowhere. */
  public static int indexOf(Expression wanted, List<? extends Expression> all) {
    return all.stream().map(wanted::semanticEquals).toList().indexOf(true);
  }

  /** The conditions that all must hold. */
  public static List<Expression> conjuncts(Expression condition) {
    return condition instanceof And both
        ? Stream.concat(conjuncts(both.left()).stream(), conjuncts(both.right()).stream()).toList()
        : List.of(condition);
  }

  /** The rows that meet all conditions, of which there may be none. */
  public static LogicalPlan filter(List<Expression> conditions, LogicalPlan rows) {
    return conditions.stream()
        .reduce(And::new)
        .<LogicalPlan>map(all -> new Filter(all, rows))
        .orElse(rows);
  }

  /** An expression for people: its columns without catalog and table. */
  public static String sql(Expression expression) {
    UnaryOperator<Expression> bare =
        part ->
            part instanceof AttributeReference column ? column.withQualifier(seq(List.of())) : part;
    return expression.transformUp(everywhere(bare)).sql();
  }

  /** A function as {@code transform} wants it. */
  public static <T> PartialFunction<T, T> everywhere(UnaryOperator<T> rewrite) {
    return PartialFunction.fromFunction(rewrite::apply);
  }

  public static Optional<TikvScan> scanOf(LogicalPlan plan) {
    return plan instanceof DataSourceV2ScanRelation relation
            && relation.scan() instanceof TikvScan scan
        ? Optional.of(scan)
        : Optional.empty();
  }

  /**
   * A node from its first fields. The others are empty options, of which later Sparks have more.
   */
  public static <T> T make(Class<T> kind, Object... first) {
    Constructor<?> constructor = kind.getConstructors()[0];
    Object[] fields = new Object[constructor.getParameterCount()];
    Arrays.setAll(fields, i -> i < first.length ? first[i] : Option.empty());
    try {
      return kind.cast(constructor.newInstance(fields));
    } catch (ReflectiveOperationException | IllegalArgumentException unknown) {
      throw new LinkageError("unexpected fields: " + constructor, unknown);
    }
  }

  /** A relation with another scan. */
  public static LogicalPlan withScan(LogicalPlan relation, TikvScan scan) {
    return copy(relation, Map.of("scan", old -> scan));
  }

  /** The value of a node's field; empty if the node has no such field in this version of Spark. */
  public static Optional<Object> field(Product node, String name) {
    return IntStream.range(0, node.productArity())
        .filter(i -> node.productElementName(i).equals(name))
        .mapToObj(node::productElement)
        .findFirst();
  }

  /** A node with changes to those of the named fields that this Spark gives it. */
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

  /** A column that no plan has yet. */
  public static AttributeReference attribute(String name, DataType type, boolean nullable) {
    return new AttributeReference(
        name, type, nullable, Metadata.empty(), NamedExpression.newExprId(), seq(List.of()));
  }
}
