package io.arrowraft.sql.expression.limit;

import static io.arrowraft.spark.planner.catalyst.Trees.list;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import java.util.ArrayList;
import java.util.List;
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
 * Evaluates one call of a function with a pattern, in place of Spark's implementation, which
 * backtracks and cannot be interrupted. It remembers its last patterns and is not thread-safe.
 */
final class PatternFunctions {
  /** A string in an array, apart from its characters. */
  private static final int ELEMENT_BYTES = 64;

  /** A compiled pattern, for each character of its text. */
  private static final int PATTERN_BYTES = 8;

  private final Expression call;
  private final ValueBudget.Share share;
  private final Runnable checkCancelled;
  private final StringType type;
  private final boolean ignoreCase;

  /** The last pattern in each argument. */
  private final UTF8String[] sources = new UTF8String[3];

  private final LinearPattern[] compiled = new LinearPattern[3];
  private final List<LikePattern> likes = new ArrayList<>();

  PatternFunctions(Expression call, ValueBudget.Share share) {
    this.call = call;
    this.share = share;
    this.checkCancelled = share.budget()::checkCancelled;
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
    String text = arguments[0].toString();
    if (call instanceof Like like) {
      if (isNew(arguments, 1)) {
        likes.clear();
        likes.add(new LikePattern(arguments[1].toString(), like.escapeChar(), ignoreCase));
        remember(arguments, 1);
      }
      return likes.get(0).matches(text, checkCancelled);
    } else if (call instanceof MultiLikeBase several) {
      return likeAnyOrAll(several, text);
    } else if (call instanceof StringToMap) {
      return map(text, arguments);
    }
    LinearPattern pattern = pattern(arguments, 1);
    if (call instanceof RLike) {
      return pattern.search(text).find();
    } else if (call instanceof RegExpReplace) {
      return replace(pattern, text, arguments[2].toString(), (Integer) arguments[3] - 1);
    } else if (call instanceof StringSplit) {
      return new GenericArrayData(split(pattern, text, (Integer) arguments[2]).toArray());
    }
    LinearPattern.Search search = pattern.search(text);
    if (call instanceof RegExpInStr) {
      return search.find() ? search.start() + 1 : 0;
    }
    int group = (Integer) arguments[2];
    boolean all = call instanceof RegExpExtractAll;
    List<UTF8String> found = new ArrayList<>();
    while ((all || found.isEmpty()) && search.find()) {
      RegExpExtractBase$.MODULE$.checkGroupIndex(
          call.prettyName(), pattern.syntax().groups(), group);
      found.add(element(search.group(group)));
    }
    if (all) {
      return new GenericArrayData(found.toArray());
    }
    return found.isEmpty() ? UTF8String.EMPTY_UTF8 : found.get(0);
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

  private LinearPattern pattern(Object[] arguments, int position) {
    if (isNew(arguments, position)) {
      String regex = arguments[position].toString();
      compiled[position] =
          new LinearPattern(
              (ignoreCase ? "(?iu)" : "") + regex, !(call instanceof RLike), checkCancelled);
      remember(arguments, position);
    }
    return compiled[position];
  }

  private Boolean likeAnyOrAll(MultiLikeBase several, String text) {
    if (likes.isEmpty()) {
      likes.addAll(
          list(several.patterns()).stream()
              .filter(pattern -> pattern != null)
              .map(pattern -> new LikePattern(pattern.toString(), '\\', ignoreCase))
              .toList());
    }
    boolean decisive = several instanceof LikeAnyBase;
    for (LikePattern pattern : likes) {
      checkCancelled.run();
      if ((pattern.matches(text, checkCancelled) != several.isNotSpecified()) == decisive) {
        return decisive;
      }
    }
    return several.hasNull() ? null : Boolean.valueOf(!decisive);
  }

  private UTF8String element(String text) {
    share.add(ELEMENT_BYTES + text.length());
    return UTF8String.fromString(text);
  }

  /** Splits as {@link String#split} does, except that an empty pattern adds no empty last part. */
  private List<UTF8String> split(LinearPattern pattern, String text, int limit) {
    List<UTF8String> parts = new ArrayList<>();
    boolean everywhere = sources[pattern == compiled[1] ? 1 : 2].numBytes() == 0;
    LinearPattern.Search search = pattern.search(text);
    int from = 0;
    while ((limit <= 0 || parts.size() < limit - 1) && search.find()) {
      if (search.end() > 0 && !(everywhere && search.start() == text.length())) {
        parts.add(element(text.substring(from, search.start())));
        from = search.end();
      }
    }
    parts.add(element(text.substring(from)));
    return parts;
  }

  private Object map(String text, Object[] arguments) {
    ArrayBasedMapBuilder map = new ArrayBasedMapBuilder(type, type);
    for (UTF8String pair : split(pattern(arguments, 1), text, -1)) {
      List<UTF8String> entry = split(pattern(arguments, 2), pair.toString(), 2);
      map.put(entry.get(0), entry.size() < 2 ? null : entry.get(1));
    }
    return map.build();
  }

  private UTF8String replace(LinearPattern pattern, String text, String replacement, int start) {
    if (start > 0 && start >= text.length()) {
      return UTF8String.fromString(text);
    }
    String rest = text.substring(start);
    StringBuilder result = new StringBuilder().append(text, 0, start);
    LinearPattern.Search search = pattern.search(rest);
    int from = 0;
    while (search.find()) {
      result.append(rest, from, search.start());
      from = search.end();
      share.add(replacement.length());
      int at = 0;
      while (at < replacement.length()) {
        char next = replacement.charAt(at++);
        if (next != '\\' && next != '$') {
          result.append(next);
        } else if (at == replacement.length()) {
          throw invalidReplacement(at);
        } else if (next == '\\') {
          result.append(replacement.charAt(at++));
        } else {
          at = appendGroup(pattern, search, replacement, at, result);
        }
      }
    }
    return UTF8String.fromString(result.append(rest, from, rest.length()).toString());
  }

  /** Appends the group whose number or name starts at a position, and returns the next position. */
  private int appendGroup(
      LinearPattern pattern,
      LinearPattern.Search search,
      String replacement,
      int start,
      StringBuilder result) {
    int end = start + 1;
    int group = digit(replacement, start);
    if (replacement.charAt(start) == '{') {
      end = replacement.indexOf('}', start) + 1;
      group = end == 0 ? -1 : pattern.syntax().group(replacement.substring(start + 1, end - 1));
    } else {
      // As in Java, further digits belong to the number as long as such a group exists.
      while (group >= 0
          && digit(replacement, end) >= 0
          && 10 * group + digit(replacement, end) <= pattern.syntax().groups()) {
        group = 10 * group + digit(replacement, end++);
      }
    }
    if (group < 0 || group > pattern.syntax().groups()) {
      throw invalidReplacement(start);
    }
    String value = search.group(group);
    share.add(value.length());
    result.append(value);
    return end;
  }

  private static int digit(String text, int at) {
    return at < text.length() ? "0123456789".indexOf(text.charAt(at)) : -1;
  }

  private static SqlException invalidReplacement(int position) {
    return SqlError.INVALID_ARGUMENT.exception(
        "The replacement is invalid at position %d. Write $1 or ${name} for a group of the pattern, and \\$ or \\\\ for these characters.",
        position);
  }
}
