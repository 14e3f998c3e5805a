package io.arrowraft.spark.planner.optimizer;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.function.pattern.LikePattern;
import io.arrowraft.function.text.CollationFunctions;
import io.arrowraft.spark.planner.pushdown.LibraryCalls;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import java.util.function.IntPredicate;
import org.apache.spark.sql.catalyst.expressions.BitLength;
import org.apache.spark.sql.catalyst.expressions.ConcatWs;
import org.apache.spark.sql.catalyst.expressions.ElementAt;
import org.apache.spark.sql.catalyst.expressions.Hex;
import org.apache.spark.sql.catalyst.expressions.Length;
import org.apache.spark.sql.catalyst.expressions.Like;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.OctetLength;
import org.apache.spark.sql.catalyst.expressions.RLike;
import org.apache.spark.sql.catalyst.expressions.RegExpExtract;
import org.apache.spark.sql.catalyst.expressions.RegExpReplace;
import org.apache.spark.sql.catalyst.expressions.Reverse;
import org.apache.spark.sql.catalyst.expressions.StringInstr;
import org.apache.spark.sql.catalyst.expressions.StringLocate;
import org.apache.spark.sql.catalyst.expressions.StringReplace;
import org.apache.spark.sql.catalyst.expressions.StringSplitSQL;
import org.apache.spark.sql.catalyst.expressions.SubstringIndex;
import org.apache.spark.sql.catalyst.expressions.Unhex;
import org.apache.spark.unsafe.types.UTF8String;

/** The translations of Spark's functions of strings. */
final class TextNodes {
  private TextNodes() {}

  static void addTo(NodeTranslations nodes) {
    nodes.add(ConcatWs.class, "concat_ws");
    nodes.add(Length.class, "char_length");
    nodes.add(OctetLength.class, "octet_length");
    nodes.add(BitLength.class, "bit_length");
    nodes.add(SubstringIndex.class, TextNodes::substringIndex);
    nodes.add(ElementAt.class, TextNodes::splitPart);
    nodes.add(StringReplace.class, "replace");
    nodes.add(StringInstr.class, "spark.instr");
    nodes.add(StringLocate.class, TextNodes::locate);
    nodes.add(Reverse.class, "reverse");
    nodes.add(Hex.class, "hex");
    nodes.add(Unhex.class, TextNodes::unhex);
    nodes.add(Like.class, TextNodes::like);
    nodes.add(RLike.class, "spark.rlike");
    nodes.add(RegExpExtract.class, "spark.regexp_extract");
    nodes.add(RegExpReplace.class, TextNodes::regexpReplace);
  }

  /** Spark's versions disagree on the count that cannot be negated. */
  private static Expression substringIndex(SubstringIndex node, CatalystExpressions translator) {
    NotPushableException.unless(
        isConstant(node.countExpr(), count -> count != Integer.MIN_VALUE),
        "the count of substring_index is not a constant");
    return translator.call("spark.substring_index", node);
  }

  /** Spark replaces {@code split_part} with an element of an array, which is empty by default. */
  private static Expression splitPart(ElementAt element, CatalystExpressions translator) {
    if (!(element.left() instanceof StringSplitSQL parts)
        || element.failOnError()
        || !element
            .defaultValueOutOfBound()
            .exists(absent -> UTF8String.EMPTY_UTF8.equals(absent.value()))) {
      return translator.byConnectorExpression(element);
    }
    NotPushableException.unless(
        isConstant(element.right(), part -> part != 0 && part != Integer.MIN_VALUE),
        "the part of split_part is not a valid constant");
    return LibraryCalls.of(
        "spark.split_part",
        translator.translate(parts.str()),
        translator.translate(parts.delimiter()),
        translator.translate(element.right()));
  }

  /** Spark evaluates the last argument first, and skips the others after a NULL. */
  private static Expression locate(StringLocate node, CatalystExpressions translator) {
    return translator.calls().requireInfallible(translator.call("spark.locate", node));
  }

  private static Expression unhex(Unhex node, CatalystExpressions translator) {
    NotPushableException.unless(!node.failOnError(), "stores do not support to_binary");
    return translator.call("unhex", node);
  }

  /** Spark fails for an invalid escape, so the pattern must be known to have none. */
  private static Expression like(Like like, CatalystExpressions translator) {
    Expression text = translator.translate(like.left());
    Expression pattern = translator.translate(like.right());
    if (pattern instanceof Expression.Call call && call.calls(CollationFunctions.FOLD_PATTERN)) {
      return LibraryCalls.of("like", text, pattern);
    }
    if (pattern instanceof Expression.Literal literal
        && literal.value().orElse(null) instanceof String constant
        && LikePattern.invalidSparkEscape(constant, like.escapeChar()).isEmpty()) {
      return LibraryCalls.of(
          "like",
          text,
          Expression.Literal.of(LikePattern.withBackslashes(constant, like.escapeChar())));
    }
    throw new NotPushableException("stores support LIKE only with certain constant arguments");
  }

  /** Spark's start position counts UTF-16 units. */
  private static Expression regexpReplace(RegExpReplace node, CatalystExpressions translator) {
    NotPushableException.unless(
        isConstant(node.pos(), position -> position == 1), "regexp_replace has a start position");
    return LibraryCalls.of(
        "spark.regexp_replace",
        translator.translate(node.subject()),
        translator.translate(node.regexp()),
        translator.translate(node.rep()));
  }

  private static boolean isConstant(
      org.apache.spark.sql.catalyst.expressions.Expression node, IntPredicate condition) {
    return node instanceof Literal literal
        && literal.value() instanceof Integer value
        && condition.test(value);
  }
}
