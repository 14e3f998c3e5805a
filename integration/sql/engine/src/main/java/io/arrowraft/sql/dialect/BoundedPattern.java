package io.arrowraft.sql.dialect;

import io.arrowraft.sql.error.SqlError;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Like;
import org.apache.spark.sql.catalyst.expressions.RLike;
import org.apache.spark.sql.catalyst.expressions.RegExpExtractBase;
import org.apache.spark.sql.catalyst.expressions.RegExpReplace;
import org.apache.spark.sql.catalyst.expressions.StringSplit;
import org.apache.spark.sql.catalyst.util.CollationSupport;
import org.apache.spark.sql.catalyst.util.StringUtils;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * Matches the pattern of one call in a limited number of steps, as MySQL's {@code
 * regexp_time_limit} does. The call's first argument is the text, and its second is the pattern.
 */
public final class BoundedPattern {
  /** The characters that a match may read: about a second's worth, and more for a long text. */
  private static final long STEPS_MAX = 100_000_000;

  private static final long STEPS_PER_CHARACTER = 16;

  /** Stands for {@code %} in Spark's translation, which quotes each literal character by itself. */
  private static final Pattern WILDCARD = Pattern.compile(".*", Pattern.LITERAL);

  private final Expression call;
  private UTF8String source;
  private Pattern compiled;

  /** Creates a matcher, which remembers its last pattern and is not thread-safe. */
  public BoundedPattern(Expression call) {
    this.call = call;
  }

  static boolean isUsedBy(Expression node) {
    return node instanceof Like
        || node instanceof RLike
        || node instanceof RegExpReplace
        || node instanceof RegExpExtractBase
        || node instanceof StringSplit;
  }

  /** Most {@code LIKE} conditions stay as they are, so that they can use indexes. */
  static boolean isNeededBy(Expression node) {
    if (node instanceof Like like && like.right().foldable()) {
      String text = String.valueOf(like.right().eval(null));
      return text.chars().filter(c -> c == '%').count() > (text.endsWith("%") ? 2 : 1);
    }
    return node instanceof Like like ? like.right().references().nonEmpty() : isUsedBy(node);
  }

  /** Evaluates a {@code LIKE} or {@code RLIKE} whose arguments are not null. */
  public boolean matches(Object... arguments) {
    Matcher matcher = matcher(arguments);
    return call instanceof Like ? matcher.matches() : matcher.find();
  }

  /** Fails if finding all matches takes too long, or if replacing them gives too long a string. */
  void check(Object[] arguments) {
    Matcher matcher = matcher(arguments);
    String replacement = call instanceof RegExpReplace ? arguments[2].toString() : "";
    long groups = replacement.chars().filter(c -> c == '$').count();
    double added = 0;
    while (matcher.find()) {
      added += replacement.length() + groups * (matcher.end() - matcher.start());
    }
    ResultSizes.requireBytes(call, added);
  }

  private Matcher matcher(Object[] arguments) {
    if (!arguments[1].equals(source)) {
      UTF8String text = ((UTF8String) arguments[1]).clone();
      compiled = compile(text.toString());
      source = text;
    }
    return compiled.matcher(new CountingText(arguments[0].toString()));
  }

  private Pattern compile(String text) {
    int collation = ((StringType) call.children().head().dataType()).collationId();
    try {
      return Pattern.compile(
          call instanceof Like like ? withoutBacktracking(text, like.escapeChar()) : text,
          CollationSupport.collationAwareRegexFlags(collation));
    } catch (PatternSyntaxException invalid) {
      throw SqlError.INVALID_ARGUMENT.exception(
          "The regular expression is invalid at position %d: %s.",
          invalid.getIndex() + 1, invalid.getDescription());
    }
  }

  /** Between two wildcards, the first occurrence of a part is always as good as a later one. */
  private static String withoutBacktracking(String like, char escape) {
    String[] parts = WILDCARD.split(StringUtils.escapeLikeRegex(like, escape), -1);
    StringBuilder regex = new StringBuilder(parts[0]);
    for (int i = 1; i < parts.length; i++) {
      regex.append(i < parts.length - 1 ? "(?>.*?" + parts[i] + ")" : ".*" + parts[i]);
    }
    return regex.toString();
  }

  private static final class CountingText implements CharSequence {
    private final String text;
    private long stepsLeft;

    CountingText(String text) {
      this.text = text;
      this.stepsLeft = STEPS_MAX + STEPS_PER_CHARACTER * text.length();
    }

    @Override
    public char charAt(int index) {
      if (--stepsLeft < 0) {
        throw SqlError.INVALID_ARGUMENT.exception(
            "Matching a pattern took more than %d steps. Simplify the pattern.", STEPS_MAX);
      }
      return text.charAt(index);
    }

    @Override
    public int length() {
      return text.length();
    }

    @Override
    public CharSequence subSequence(int start, int end) {
      return text.subSequence(start, end);
    }

    @Override
    public String toString() {
      return text;
    }
  }
}
