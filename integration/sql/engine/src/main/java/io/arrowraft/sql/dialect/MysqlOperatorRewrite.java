package io.arrowraft.sql.dialect;

import static io.arrowraft.spark.shared.catalyst.Trees.everywhere;
import static io.arrowraft.spark.shared.catalyst.Trees.list;
import static io.arrowraft.spark.shared.catalyst.Trees.seq;
import static io.arrowraft.sql.dialect.Terms.INT;
import static io.arrowraft.sql.dialect.Terms.INTERNAL_PREFIX;
import static io.arrowraft.sql.dialect.Terms.deferred;
import static io.arrowraft.sql.dialect.Terms.isBoolean;
import static io.arrowraft.sql.dialect.Terms.isInterval;
import static io.arrowraft.sql.dialect.Terms.isNumber;
import static io.arrowraft.sql.dialect.Terms.literal;
import static io.arrowraft.sql.dialect.Terms.nullOf;
import static io.arrowraft.sql.dialect.Terms.unresolved;

import io.arrowraft.sql.error.SqlError;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.spark.sql.catalyst.analysis.UnresolvedFunction;
import org.apache.spark.sql.catalyst.analysis.UnresolvedHaving;
import org.apache.spark.sql.catalyst.expressions.Add;
import org.apache.spark.sql.catalyst.expressions.And;
import org.apache.spark.sql.catalyst.expressions.BinaryArithmetic;
import org.apache.spark.sql.catalyst.expressions.BinaryComparison;
import org.apache.spark.sql.catalyst.expressions.BitShiftOperation;
import org.apache.spark.sql.catalyst.expressions.BitwiseAnd;
import org.apache.spark.sql.catalyst.expressions.BitwiseNot;
import org.apache.spark.sql.catalyst.expressions.BitwiseOr;
import org.apache.spark.sql.catalyst.expressions.BitwiseXor;
import org.apache.spark.sql.catalyst.expressions.CaseWhen;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Collate;
import org.apache.spark.sql.catalyst.expressions.Concat;
import org.apache.spark.sql.catalyst.expressions.Divide;
import org.apache.spark.sql.catalyst.expressions.EqualNullSafe;
import org.apache.spark.sql.catalyst.expressions.EqualTo;
import org.apache.spark.sql.catalyst.expressions.EvalMode;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.In;
import org.apache.spark.sql.catalyst.expressions.IntegralDivide;
import org.apache.spark.sql.catalyst.expressions.Like;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.Multiply;
import org.apache.spark.sql.catalyst.expressions.Not;
import org.apache.spark.sql.catalyst.expressions.Or;
import org.apache.spark.sql.catalyst.expressions.Predicate;
import org.apache.spark.sql.catalyst.expressions.RLike;
import org.apache.spark.sql.catalyst.expressions.Remainder;
import org.apache.spark.sql.catalyst.expressions.ShiftLeft;
import org.apache.spark.sql.catalyst.expressions.ShiftRight;
import org.apache.spark.sql.catalyst.expressions.String2TrimExpression;
import org.apache.spark.sql.catalyst.expressions.StringLocate;
import org.apache.spark.sql.catalyst.expressions.StringTrimLeft;
import org.apache.spark.sql.catalyst.expressions.StringTrimRight;
import org.apache.spark.sql.catalyst.expressions.SubqueryExpression;
import org.apache.spark.sql.catalyst.expressions.Substring;
import org.apache.spark.sql.catalyst.expressions.Subtract;
import org.apache.spark.sql.catalyst.expressions.TimestampAdd;
import org.apache.spark.sql.catalyst.expressions.TimestampDiff;
import org.apache.spark.sql.catalyst.expressions.UnaryMinus;
import org.apache.spark.sql.catalyst.expressions.UnaryPositive;
import org.apache.spark.sql.catalyst.expressions.UnresolvedCollation;
import org.apache.spark.sql.catalyst.expressions.UnresolvedWindowExpression;
import org.apache.spark.sql.catalyst.expressions.WindowExpression;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.SubqueryAlias;
import org.apache.spark.sql.catalyst.plans.logical.Union;
import org.apache.spark.sql.catalyst.plans.logical.UnresolvedWith;
import org.apache.spark.sql.catalyst.trees.CurrentOrigin;
import scala.Tuple2;
import scala.Tuple3;

/**
 * Replaces the operators of a parsed plan with calls of the functions that implement them.
 *
 * <p>Spark's parser creates the same nodes for some different syntax, such as {@code a IS TRUE} and
 * {@code a <=> TRUE}, and creates no node for parentheses. The source positions of the nodes
 * distinguish these cases: all nodes that one grammar rule creates have the same position.
 */
final class MysqlOperatorRewrite {
  private static final Map<Class<?>, String> OPERATORS =
      Map.ofEntries(
          Map.entry(Add.class, "+"),
          Map.entry(Subtract.class, "-"),
          Map.entry(Multiply.class, "*"),
          Map.entry(Divide.class, "/"),
          Map.entry(Remainder.class, "%"),
          Map.entry(IntegralDivide.class, "div"),
          Map.entry(BitwiseAnd.class, "&"),
          Map.entry(BitwiseOr.class, "|"),
          Map.entry(BitwiseXor.class, "^"),
          Map.entry(BitwiseNot.class, "~"),
          Map.entry(ShiftLeft.class, "<<"),
          Map.entry(ShiftRight.class, ">>"),
          Map.entry(Concat.class, "||"),
          Map.entry(In.class, "in"),
          Map.entry(RLike.class, "regexp"));

  private MysqlOperatorRewrite() {}

  static LogicalPlan rewrite(LogicalPlan plan) {
    LogicalPlan node = plan.mapChildren(MysqlOperatorRewrite::rewrite);
    if (node instanceof UnresolvedWith with) {
      var tables =
          list(with.cteRelations()).stream()
              .map(table -> new Tuple3<>(table._1(), commonTable(table._2(), with), table._3()))
              .toList();
      return with.copy(with.child(), seq(tables), with.allowRecursion());
    }
    return node instanceof Filter || node instanceof Join || node instanceof UnresolvedHaving
        ? node.mapExpressions(MysqlOperatorRewrite::condition)
        : node.mapExpressions(MysqlOperatorRewrite::rewrite);
  }

  /** The first part of a recursive query fixes the types, and an integer in MySQL is a BIGINT. */
  private static SubqueryAlias commonTable(SubqueryAlias table, UnresolvedWith with) {
    return (SubqueryAlias)
        rewrite(
            with.allowRecursion()
                ? table.transformUp(everywhere(MysqlOperatorRewrite::widenAnchor))
                : table);
  }

  private static LogicalPlan widenAnchor(LogicalPlan node) {
    if (!(node instanceof Union && node.children().head() instanceof Project anchor)) {
      return node;
    }
    List<LogicalPlan> parts = new ArrayList<>(list(node.children()));
    parts.set(
        0, anchor.mapExpressions(item -> item.mapChildren(MysqlOperatorRewrite::widenLiteral)));
    return node.withNewChildren(seq(parts));
  }

  private static Expression widenLiteral(Expression node) {
    return node instanceof Literal constant
            && constant.dataType().equals(INT)
            && constant.value() instanceof Integer value
        ? literal(value.longValue())
        : node;
  }

  private static Expression rewrite(Expression node) {
    return CurrentOrigin.withOrigin(node.origin(), () -> replace(node));
  }

  private static Expression replace(Expression node) {
    if (node instanceof SubqueryExpression subquery) {
      return subquery.withNewPlan(rewrite(subquery.plan()));
    } else if (node instanceof Or or) {
      return disjunction(or);
    } else if (node instanceof And || node instanceof Not) {
      return node.mapChildren(MysqlOperatorRewrite::condition);
    } else if (node instanceof BinaryComparison comparison) {
      return comparison(comparison);
    } else if (node instanceof CaseWhen choice) {
      return caseWhen(choice);
    } else if (node instanceof WindowExpression || node instanceof UnresolvedWindowExpression) {
      // The window function must remain the direct child of this node.
      Expression function = node.children().head();
      return finishAggregate(
          function,
          node.mapChildren(
              child ->
                  child.equals(function)
                      ? child.mapChildren(MysqlOperatorRewrite::rewrite)
                      : rewrite(child)));
    } else if (node instanceof BitwiseXor xor) {
      checkPrecedence(xor);
    }
    Expression rewritten = node.mapChildren(MysqlOperatorRewrite::rewrite);
    String operator = OPERATORS.get(node.getClass());
    return operator != null
        ? deferred(operator, list(rewritten.children()))
        : finishAggregate(node, specialSyntax(rewritten));
  }

  private static Expression condition(Expression node) {
    Expression rewritten = rewrite(node);
    return node instanceof Predicate ? rewritten : deferred("truth", List.of(rewritten));
  }

  private static Expression comparison(BinaryComparison node) {
    if (node.left() instanceof BinaryComparison inner && inner.right() instanceof Concat) {
      // This is the parse of "a = 'x' || b = 'y'".
      throw MysqlStringFunctions.pipesAreNotOr();
    }
    boolean isTrueOrFalse =
        node instanceof EqualNullSafe
            && node.right() instanceof Literal constant
            && isBoolean(constant)
            && samePosition(node, constant);
    Expression left = isTrueOrFalse ? condition(node.left()) : rewrite(node.left());
    return deferred(node.symbol(), List.of(left, rewrite(node.right())));
  }

  private static Expression caseWhen(CaseWhen node) {
    List<Expression> parts = new ArrayList<>();
    for (Tuple2<Expression, Expression> branch : list(node.branches())) {
      parts.add(
          branch._1() instanceof EqualTo equal && samePosition(node, equal)
              ? deferred("when", List.of(rewrite(equal.left()), rewrite(equal.right())))
              : rewrite(branch._1()));
      parts.add(rewrite(branch._2()));
    }
    parts.add(node.elseValue().isDefined() ? rewrite(node.elseValue().get()) : literal(null));
    return deferred("case", parts);
  }

  /** The token rewrite turns {@code a XOR b} into {@code a OR mysql$xor() OR b}. */
  private static Expression disjunction(Or node) {
    List<Expression> operands = new ArrayList<>();
    flatten(node, node, operands);
    List<Expression> terms = new ArrayList<>();
    for (Iterator<Expression> remaining = operands.iterator(); remaining.hasNext(); ) {
      Expression operand = remaining.next();
      if (name(operand).equals(INTERNAL_PREFIX + "xor")
          && operand.children().isEmpty()
          && !terms.isEmpty()
          && remaining.hasNext()) {
        Expression left = terms.remove(terms.size() - 1);
        terms.add(deferred("xor", List.of(left, rewrite(remaining.next()))));
      } else {
        terms.add(condition(operand));
      }
    }
    return MysqlComparisons.anyOf(terms);
  }

  private static void flatten(Or root, Expression node, List<Expression> operands) {
    if (node instanceof Or or && or.origin().stopIndex().equals(root.origin().stopIndex())) {
      flatten(root, or.left(), operands);
      flatten(root, or.right(), operands);
    } else {
      operands.add(node);
    }
  }

  /** In MySQL {@code ^} binds more tightly than all other binary operators; in Spark, less. */
  private static void checkPrecedence(BitwiseXor node) {
    if ((isOtherOperator(node.left())
            && node.left().origin().startIndex().equals(node.origin().startIndex()))
        || (isOtherOperator(node.right())
            && node.right().origin().stopIndex().equals(node.origin().stopIndex()))) {
      throw SqlError.UNSUPPORTED.exception(
          "The operator ^ needs parentheses when it is combined with other operators.");
    }
  }

  private static boolean isOtherOperator(Expression node) {
    return (node instanceof BinaryArithmetic && !(node instanceof BitwiseXor))
        || node instanceof BitShiftOperation;
  }

  private static boolean samePosition(Expression first, Expression second) {
    return first.origin().startIndex().isDefined()
        && first.origin().startIndex().equals(second.origin().startIndex())
        && first.origin().stopIndex().equals(second.origin().stopIndex());
  }

  /** Handles the functions for which the parser does not consult the registry. */
  private static Expression specialSyntax(Expression node) {
    List<Expression> operands = list(node.children());
    if (node instanceof Cast cast
        && cast.containsTag(Cast.USER_SPECIFIED_CAST())
        && !cast.evalMode().equals(EvalMode.TRY())) {
      return deferred("cast_as", List.of(cast.child(), nullOf(cast.dataType())));
    } else if (node instanceof UnaryMinus minus
        && !(minus.child() instanceof Literal bound && (isNumber(bound) || isInterval(bound)))) {
      return deferred("negate", operands);
    } else if (node instanceof Collate collate
        && collate.collation() instanceof UnresolvedCollation name) {
      return deferred("collate", List.of(collate.child(), literal(name.collationName().last())));
    } else if (node instanceof UnaryPositive plus) {
      return plus.child();
    } else if (node instanceof Like like) {
      Expression escape = literal(String.valueOf(like.escapeChar()));
      boolean binary =
          like.right().exists(part -> name(part).equals(INTERNAL_PREFIX + "binary_pattern"));
      return deferred("like", List.of(like.left(), like.right(), escape, literal(binary)));
    } else if (node instanceof Substring) {
      return unresolved("substring", operands);
    } else if (node instanceof StringLocate) {
      return unresolved("locate", operands);
    } else if (node instanceof String2TrimExpression) {
      Expression removed = operands.size() > 1 ? operands.get(1) : literal(" ");
      Expression leading = literal(!(node instanceof StringTrimRight));
      Expression trailing = literal(!(node instanceof StringTrimLeft));
      return deferred("trim", List.of(operands.get(0), removed, leading, trailing));
    } else if (node instanceof TimestampAdd add) {
      return deferred("timestampadd", List.of(literal(add.unit()), add.left(), add.right()));
    } else if (node instanceof TimestampDiff diff) {
      return deferred("timestampdiff", List.of(literal(diff.unit()), diff.left(), diff.right()));
    }
    return node;
  }

  /** Adds the step that turns the result of Spark's aggregate into the result of MySQL's. */
  private static Expression finishAggregate(Expression function, Expression result) {
    return switch (name(function)) {
      case "bit_and" -> deferred("bits", List.of(result, literal(-1L)));
      case "bit_or", "bit_xor" -> deferred("bits", List.of(result, literal(0L)));
      case "json_arrayagg", "json_objectagg" -> deferred("json_merge", List.of(result));
      default -> result;
    };
  }

  private static String name(Expression node) {
    return node instanceof UnresolvedFunction function
        ? function.nameParts().last().toLowerCase(Locale.ROOT)
        : "";
  }
}
