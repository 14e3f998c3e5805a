package io.arrowraft.spark.planner.catalyst;

import io.arrowraft.table.collation.Collation;
import io.arrowraft.table.evaluation.LetterCase;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Like;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.Lower;
import org.apache.spark.sql.catalyst.expressions.PrettyAttribute;
import org.apache.spark.sql.catalyst.expressions.Upper;
import org.apache.spark.sql.catalyst.expressions.objects.StaticInvoke;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.unsafe.types.UTF8String;
import scala.Option;

/**
 * The Catalyst expressions that evaluate a {@link Collation}, which Spark does not have. Their
 * operands are binary strings, and the stores can evaluate them. Generated code calls the static
 * methods that take Spark's values.
 */
public final class CollationCalls {
  public static final String SORT_KEY = "sortKey";
  public static final String FOLD = "fold";
  public static final String SIMPLE_UPPER = "simpleUpper";
  public static final String SIMPLE_LOWER = "simpleLower";

  private static final List<Collation> COLLATIONS = List.of(Collation.values());
  private static final List<UTF8String> NAMES =
      COLLATIONS.stream().map(each -> UTF8String.fromString(each.sqlName())).toList();

  private CollationCalls() {}

  public static Expression sortKeyOf(Expression text, Collation collation) {
    return call(SORT_KEY, DataTypes.BinaryType, text, name(collation));
  }

  public static Expression folded(Expression text, Collation collation) {
    return call(FOLD, DataTypes.StringType, text, name(collation));
  }

  /** Returns {@code text LIKE pattern} under a collation. */
  public static Expression like(
      Expression text, Expression pattern, char escape, Collation collation) {
    return new Like(folded(text, collation), foldedPattern(pattern, escape, collation));
  }

  /** See {@link Collation#foldPattern}. */
  public static Expression foldedPattern(Expression pattern, char escape, Collation collation) {
    Expression escapeCode = new Literal((int) escape, DataTypes.IntegerType);
    return call("foldPattern", DataTypes.StringType, pattern, name(collation), escapeCode);
  }

  /** Returns MySQL's {@code UPPER} or {@code LOWER}, which map one character to one. */
  public static Expression inCase(Expression text, boolean upper) {
    Expression plain = isBinaryString(text.dataType()) ? text : withoutCollation(text);
    return call(upper ? SIMPLE_UPPER : SIMPLE_LOWER, DataTypes.StringType, plain);
  }

  /** Replaces a result of {@link #inCase} with the closest function of Spark. */
  private static Expression withSparkCase(Expression node) {
    return switch (methodOf(node)) {
      case SIMPLE_UPPER -> new Upper(node.children().head());
      case SIMPLE_LOWER -> new Lower(node.children().head());
      default -> node;
    };
  }

  /**
   * Returns the method that an expression calls, or an empty string if it is not one of these
   * expressions.
   */
  public static String methodOf(Expression node) {
    return node instanceof StaticInvoke call && call.staticObject() == CollationCalls.class
        ? call.functionName()
        : "";
  }

  /** Returns the collation of a sort key or of a folded string. */
  public static Collation collationOf(Expression call) {
    return named((UTF8String) call.children().apply(1).eval(null));
  }

  /** Returns the collation that keys and the SQL server apply to a type with a Spark collation. */
  public static Optional<Collation> ofSparkType(DataType type) {
    return type instanceof StringType text
        ? Collation.named(text.collationName())
        : Optional.empty();
  }

  /** Returns whether a type is a string that is compared by its bytes. */
  public static boolean isBinaryString(DataType type) {
    return type instanceof StringType text && text.collationId() == 0;
  }

  /** Returns whether a type is a string with any other collation of Spark. */
  public static boolean isCollatedString(DataType type) {
    return type instanceof StringType && !isBinaryString(type);
  }

  private static Expression withoutCollation(Expression text) {
    return new Cast(text, DataTypes.StringType, Option.empty());
  }

  /** Replaces one of these expressions with its short form for {@code EXPLAIN}. */
  static Expression readable(Expression node) {
    if (methodOf(node).isEmpty() || node.children().size() == 1) {
      return withSparkCase(node);
    }
    Expression text = node.children().head();

    if (text.references().isEmpty() && !(text instanceof PrettyAttribute)) {
      // The enclosing expressions check the types of their operands.
      return text.dataType().equals(node.dataType())
          ? text
          : new PrettyAttribute(text.sql(), node.dataType());
    }
    return new PrettyAttribute(
        text.sql() + " COLLATE " + collationOf(node).sqlName(), node.dataType());
  }

  private static Expression name(Collation collation) {
    return new Literal(NAMES.get(COLLATIONS.indexOf(collation)), DataTypes.StringType);
  }

  private static Collation named(UTF8String name) {
    return COLLATIONS.get(NAMES.indexOf(name));
  }

  private static Expression call(String method, DataType type, Expression... arguments) {
    return Trees.staticCall(CollationCalls.class, method, type, List.of(arguments));
  }

  public static byte[] sortKey(UTF8String text, UTF8String collation) {
    return named(collation).sortKey(text.getBytes());
  }

  public static UTF8String fold(UTF8String text, UTF8String collation) {
    return UTF8String.fromString(named(collation).fold(text.toString()));
  }

  public static UTF8String foldPattern(UTF8String pattern, UTF8String collation, int escape) {
    return UTF8String.fromString(named(collation).foldPattern(pattern.toString(), escape));
  }

  public static UTF8String simpleUpper(UTF8String text) {
    return text.isFullAscii()
        ? text.toUpperCaseAscii()
        : UTF8String.fromString(LetterCase.simpleUpper(text.toString()));
  }

  public static UTF8String simpleLower(UTF8String text) {
    return text.isFullAscii()
        ? text.toLowerCaseAscii()
        : UTF8String.fromString(LetterCase.simpleLower(text.toString()));
  }
}
