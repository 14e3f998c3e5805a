package io.arrowraft.sql.expression.limit;

import static io.arrowraft.spark.planner.catalyst.Trees.list;

import io.arrowraft.function.CallContext;
import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.function.Text;
import io.arrowraft.function.pattern.LikePattern;
import io.arrowraft.function.pattern.Regex;
import io.arrowraft.function.pattern.RegexMatches;
import io.arrowraft.function.text.TextBuilder;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.session.SqlErrors;
import io.arrowraft.table.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Like;
import org.apache.spark.sql.catalyst.expressions.LikeAnyBase;
import org.apache.spark.sql.catalyst.expressions.MultiLikeBase;
import org.apache.spark.sql.catalyst.expressions.RLike;
import org.apache.spark.sql.catalyst.expressions.RegExpExtractAll;
import org.apache.spark.sql.catalyst.expressions.RegExpExtractBase;
import org.apache.spark.sql.catalyst.expressions.RegExpExtractBase$;
import org.apache.spark.sql.catalyst.expressions.RegExpInStr;
import org.apache.spark.sql.catalyst.expressions.RegExpReplace;
import org.apache.spark.sql.catalyst.expressions.StringSplit;
import org.apache.spark.sql.catalyst.expressions.StringToMap;
import org.apache.spark.sql.catalyst.util.ArrayBasedMapBuilder;
import org.apache.spark.sql.catalyst.util.CollationFactory;
import org.apache.spark.sql.catalyst.util.CollationSupport;
import org.apache.spark.sql.catalyst.util.GenericArrayData;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * Evaluates one call of one of Spark's functions with the library's patterns, in place of Spark's
 * implementation, which backtracks and cannot be interrupted. It remembers its last patterns and is
 * not thread-safe.
 */
final class PatternFunctions implements CallContext {
  /** A string in an array, apart from its characters. */
  private static final int ELEMENT_BYTES = 64;

  /** A compiled pattern, for each character of its text. */
  private static final int PATTERN_BYTES = 8;

  private final Expression call;
  private final ValueBudget.Share share;

  private final StringType type;
  private final boolean ignoreCase;

  /** The last pattern in each argument. */
  private final UTF8String[] sources = new UTF8String[3];

  private final Regex[] compiled = new Regex[3];
  private List<LikePattern> likes = List.of();

  PatternFunctions(Expression call, ValueBudget.Share share) {
    this.call = call;
    this.share = share;

    this.type = (StringType) call.children().head().dataType();
    this.ignoreCase = CollationSupport.collationAwareRegexFlags(type.collationId()) != 0;
  }

  /**
   * Returns whether Spark would evaluate a resolved expression with a user's regular expression.
   */
  static boolean implement(Expression node) {
    return node instanceof Like
        || node instanceof MultiLikeBase
        || node instanceof RLike
        || node instanceof RegExpReplace
        || node instanceof RegExpExtractBase
        || node instanceof StringSplit
        // With other collations, its delimiters are plain strings.
        || (node instanceof StringToMap map
            && map.text().dataType() instanceof StringType text
            && CollationFactory.fetchCollation(text.collationId()).isUtf8BinaryType);
  }

  /** Evaluates the call. No argument is null. */
  Object evaluate(Object[] arguments) {
    try {
      return evaluate(textOf(arguments[0]), arguments);
    } catch (EvaluationException failure) {
      throw SqlErrors.translate(failure);
    }
  }

  private Object evaluate(Text text, Object[] arguments) {
    if (call instanceof Like like) {
      if (isNew(arguments, 1)) {
        likes = List.of(likePattern(arguments[1].toString(), like.escapeChar()));
        remember(arguments, 1);
      }
      return likes.get(0).matches(this, folded(text));
    } else if (call instanceof MultiLikeBase several) {
      return likeAnyOrAll(several, folded(text));
    } else if (call instanceof StringToMap) {
      return map(text, arguments);
    } else if (call instanceof StringSplit) {
      return new GenericArrayData(split(text, arguments, 1, (Integer) arguments[2]).toArray());
    }
    Regex regex = regex(arguments, 1);
    if (call instanceof RLike) {
      return regex.isFoundIn(this, text);
    } else if (call instanceof RegExpReplace) {
      return replace(regex, text.toString(), textOf(arguments[2]), (Integer) arguments[3] - 1);
    } else if (call instanceof RegExpInStr) {
      RegexMatches matches = regex.matches(this, text, 0);
      // Spark counts UTF-16 units.
      return matches.next() ? text.slice(0, matches.start()).toString().length() + 1 : 0;
    }
    return extract(regex, text, (Integer) arguments[2]);
  }

  /** Spark matches the decoded string, in which malformed bytes are replaced. */
  private static Text textOf(Object value) {
    Text text = Text.wrap(((UTF8String) value).getBytes());
    return text.isValid() ? text : Text.of(text.toString());
  }

  private boolean isNew(Object[] arguments, int position) {
    boolean isNew = !arguments[position].equals(sources[position]);
    if (isNew) {
      sources[position] = null;
      share.add((double) PATTERN_BYTES * ((UTF8String) arguments[position]).numBytes());
    }
    return isNew;
  }

  private void remember(Object[] arguments, int position) {
    sources[position] = ((UTF8String) arguments[position]).clone();
  }

  private Regex regex(Object[] arguments, int position) {
    if (isNew(arguments, position)) {
      compiled[position] = Regex.compile((ignoreCase ? "(?iu)" : "") + arguments[position]);
      remember(arguments, position);
    }
    return compiled[position];
  }

  private LikePattern likePattern(String pattern, char escape) {
    OptionalInt invalid = LikePattern.invalidSparkEscape(pattern, escape);
    if (invalid.isPresent()) {
      throw SqlError.INVALID_ARGUMENT.exception(
          "The LIKE pattern is invalid at position %d: the escape character %s must be followed by %%, _ or itself.",
          invalid.getAsInt(), escape);
    }
    return LikePattern.of(folded(Text.of(LikePattern.withBackslashes(pattern, escape))));
  }

  /** Ignores case as Java's flags i and u do. */
  private Text folded(Text text) {
    if (!ignoreCase) {
      return text;
    }
    TextBuilder folded = new TextBuilder(this, text.length());
    for (int at = 0; at < text.length(); at = text.afterCodePoint(at)) {
      folded.appendCodePoint(Character.toLowerCase(Character.toUpperCase(text.codePointAt(at))));
    }
    return folded.build();
  }

  private Boolean likeAnyOrAll(MultiLikeBase several, Text text) {
    if (likes.isEmpty()) {
      likes =
          list(several.patterns()).stream()
              .filter(pattern -> pattern != null)
              .map(pattern -> likePattern(pattern.toString(), '\\'))
              .toList();
    }
    boolean decisive = several instanceof LikeAnyBase;
    for (LikePattern pattern : likes) {
      charge(text.length());
      if ((pattern.matches(this, text) != several.isNotSpecified()) == decisive) {
        return decisive;
      }
    }
    return several.hasNull() ? null : Boolean.valueOf(!decisive);
  }

  private Object extract(Regex regex, Text text, int group) {
    boolean all = call instanceof RegExpExtractAll;
    List<UTF8String> found = new ArrayList<>();
    RegexMatches matches = regex.matches(this, text, 0);
    while ((all || found.isEmpty()) && matches.next()) {
      RegExpExtractBase$.MODULE$.checkGroupIndex(call.prettyName(), regex.groups(), group);
      found.add(element(matches.group(group)));
    }
    if (all) {
      return new GenericArrayData(found.toArray());
    }
    return found.isEmpty() ? UTF8String.EMPTY_UTF8 : found.get(0);
  }

  private UTF8String element(Text text) {
    share.add(ELEMENT_BYTES + text.length());
    return UTF8String.fromBytes(text.toBytes());
  }

  /**
   * Splits at the pattern in an argument as {@link String#split} does, except that an empty pattern
   * adds no empty last part.
   */
  private List<UTF8String> split(Text text, Object[] arguments, int position, int limit) {
    List<UTF8String> parts = new ArrayList<>();
    boolean everywhere = arguments[position].equals(UTF8String.EMPTY_UTF8);
    RegexMatches matches = regex(arguments, position).matches(this, text, 0);
    int from = 0;
    while ((limit <= 0 || parts.size() < limit - 1) && matches.next()) {
      if (matches.end() > 0 && !(everywhere && matches.start() == text.length())) {
        parts.add(element(text.slice(from, matches.start())));
        from = matches.end();
      }
    }
    parts.add(element(text.slice(from, text.length())));
    return parts;
  }

  private Object map(Text text, Object[] arguments) {
    ArrayBasedMapBuilder map = new ArrayBasedMapBuilder(type, type);
    for (UTF8String pair : split(text, arguments, /* position= */ 1, /* limit= */ -1)) {
      List<UTF8String> entry = split(textOf(pair), arguments, /* position= */ 2, /* limit= */ 2);
      map.put(entry.get(0), entry.size() < 2 ? null : entry.get(1));
    }
    return map.build();
  }

  /** The start counts UTF-16 units, and anchors do not see the text before it. */
  private UTF8String replace(Regex regex, String text, Text replacement, int start) {
    if (start > 0 && start >= text.length()) {
      return UTF8String.fromString(text);
    }
    boolean splitsPair = start > 0 && Character.isLowSurrogate(text.charAt(start));
    int from = splitsPair ? start + 1 : start;
    Text rest = regex.matches(this, Text.of(text.substring(from)), 0).replaceAll(replacement);
    return UTF8String.fromString(text.substring(0, from) + rest);
  }

  @Override
  public DataType resultType() {
    return DataType.STRING;
  }

  @Override
  public void warn(EvaluationError condition, String message) {
    throw new IllegalStateException("A pattern raised a warning: " + message);
  }

  @Override
  public void charge(long steps) {
    share.budget().checkCancelled();
  }

  @Override
  public void reserve(long bytes) {
    share.add((double) bytes);
  }
}
