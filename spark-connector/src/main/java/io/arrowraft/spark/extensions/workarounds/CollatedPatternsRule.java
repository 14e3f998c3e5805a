package io.arrowraft.spark.extensions.workarounds;

import io.arrowraft.spark.shared.catalyst.CollationCalls;
import io.arrowraft.spark.shared.catalyst.Trees;
import io.arrowraft.table.collation.Collation;
import java.util.function.BinaryOperator;
import org.apache.spark.sql.catalyst.expressions.And;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.ExpectsInputTypes;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.ILike;
import org.apache.spark.sql.catalyst.expressions.Like;
import org.apache.spark.sql.catalyst.expressions.LikeAllBase;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.MultiLikeBase;
import org.apache.spark.sql.catalyst.expressions.Not;
import org.apache.spark.sql.catalyst.expressions.Or;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StringType;
import scala.Option;

/**
 * Resolves the pattern functions that Spark rejects for the Unicode and RTRIM collations, which
 * most tables that were created through the MySQL protocol have. {@code LIKE} gets MySQL's meaning.
 * The other functions, such as {@code RLIKE} and {@code split}, get the collation {@code
 * UTF8_LCASE} or {@code UTF8_BINARY}.
 */
public final class CollatedPatternsRule extends Rule<LogicalPlan> {
  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    return plan.resolved()
        ? plan
        : plan.resolveExpressionsUp(Trees.everywhere(CollatedPatternsRule::resolve));
  }

  private static Expression resolve(Expression node) {
    if (!(node instanceof ExpectsInputTypes) || node.resolved() || !node.childrenResolved()) {
      return node;
    }
    Collation collation =
        Trees.list(node.children()).stream()
            .filter(CollatedPatternsRule::isString)
            .flatMap(child -> CollationCalls.closestTo(child.dataType()).stream())
            .findFirst()
            .orElse(Collation.UTF8_LCASE);
    if (collation == Collation.UTF8_LCASE) {
      return node;
    }
    if (node instanceof Like like) {
      return like(like.left(), like.right(), like.escapeChar(), collation);
    } else if (node instanceof ILike like && collation.ignoresCase()) {
      return like(like.left(), like.right(), like.escapeChar(), collation);
    } else if (node instanceof MultiLikeBase several) {
      BinaryOperator<Expression> join = several instanceof LikeAllBase ? And::new : Or::new;
      return Trees.list(several.patterns()).stream()
          .map(
              pattern ->
                  like(
                      node.children().head(),
                      new Literal(pattern, DataTypes.StringType),
                      '\\',
                      collation))
          .map(match -> several.isNotSpecified() ? new Not(match) : match)
          .reduce(join)
          .orElseThrow();
    }
    DataType supported =
        collation.ignoresCase()
            ? StringType.apply(Collation.UTF8_LCASE.sparkName())
            : DataTypes.StringType;
    Expression converted =
        node.mapChildren(
            child -> isString(child) ? new Cast(child, supported, Option.empty()) : child);
    if (converted.checkInputDataTypes().isFailure()) {
      return node;
    }
    // Resulting strings get the original collation back.
    DataType original = StringType.apply(collation.sparkName());
    DataType result =
        converted.dataType() instanceof ArrayType array && array.elementType().equals(supported)
            ? DataTypes.createArrayType(original, array.containsNull())
            : converted.dataType().equals(supported) ? original : null;
    return result == null ? converted : new Cast(converted, result, Option.empty());
  }

  private static Expression like(
      Expression text, Expression pattern, char escape, Collation collation) {
    return CollationCalls.like(
        CollationCalls.withoutCollation(text),
        CollationCalls.withoutCollation(pattern),
        escape,
        collation);
  }

  private static boolean isString(Expression value) {
    return value.dataType() instanceof StringType;
  }
}
