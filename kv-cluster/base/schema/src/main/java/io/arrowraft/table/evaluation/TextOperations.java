package io.arrowraft.table.evaluation;

import io.arrowraft.table.ExpressionConstants;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.error.ValueException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Functions on strings. Positions and lengths count code points. */
final class TextOperations {
  /** Maximum length of a string that a function builds, in UTF-16 units. No row is that large. */
  private static final int LENGTH_MAX = 1 << 24;

  /** Maximum number of characters and branches that one pattern match may examine. */
  private static final int MATCH_STEPS_MAX = 50_000_000;

  private TextOperations() {}

  static Function<Object[], Object> of(RowExpression.Call call) {
    return switch (call.operator()) {
      case LIKE, RLIKE -> {
        Pattern pattern = ExpressionConstants.pattern(call);
        yield values -> find(pattern, text(values[0]));
      }
      case LENGTH ->
          values -> values[0] instanceof byte[] bytes ? bytes.length : length(text(values[0]));
      case OCTET_LENGTH ->
          values ->
              values[0] instanceof byte[] bytes
                  ? bytes.length
                  : text(values[0]).getBytes(StandardCharsets.UTF_8).length;
      case LOWER -> values -> LetterCase.lower(text(values[0]));
      case UPPER -> values -> LetterCase.upper(text(values[0]));
      case TRIM -> values -> trim(text(values[0]), true, true);
      case LTRIM -> values -> trim(text(values[0]), true, false);
      case RTRIM -> values -> trim(text(values[0]), false, true);
      case SUBSTRING ->
          values ->
              substring(
                  text(values[0]),
                  (Integer) values[1],
                  values.length > 2 ? (Integer) values[2] : Integer.MAX_VALUE);
      case SUBSTRING_INDEX ->
          values -> substringIndex(text(values[0]), text(values[1]), (Integer) values[2]);
      case MD5, SHA2 -> {
        String algorithm = ExpressionConstants.algorithm(call);
        yield values -> digest(algorithm, values[0]);
      }
      case REPLACE -> values -> replace(text(values[0]), text(values[1]), text(values[2]));
      case LPAD -> values -> pad(text(values[0]), (Integer) values[1], text(values[2]), true);
      case RPAD -> values -> pad(text(values[0]), (Integer) values[1], text(values[2]), false);
      case INSTR ->
          values -> {
            int at = text(values[0]).indexOf(text(values[1]));
            return at < 0 ? 0 : text(values[0]).codePointCount(0, at) + 1;
          };
      case STARTS_WITH -> values -> text(values[0]).startsWith(text(values[1]));
      case ENDS_WITH -> values -> text(values[0]).endsWith(text(values[1]));
      case CONTAINS -> values -> text(values[0]).contains(text(values[1]));
      default -> throw new IllegalArgumentException("Not a string function: " + call.operator());
    };
  }

  private static String text(Object value) {
    return (String) value;
  }

  private static int length(String text) {
    return text.codePointCount(0, text.length());
  }

  /** Compares by code point, which is the order of the UTF-8 bytes. */
  static int compare(String left, String right) {
    int common = Math.min(left.length(), right.length());
    for (int i = 0; i < common; i++) {
      if (left.charAt(i) != right.charAt(i)) {
        return Integer.compare(left.codePointAt(i), right.codePointAt(i));
      }
    }
    return Integer.compare(left.length(), right.length());
  }

  static String join(String separator, List<String> parts) {
    long length = (long) separator.length() * parts.size();
    for (String part : parts) {
      length += part.length();
    }
    requireLength(length);
    return String.join(separator, parts);
  }

  private static String trim(String text, boolean leading, boolean trailing) {
    int from = 0;
    int to = text.length();
    while (leading && from < to && text.charAt(from) == ' ') {
      from++;
    }
    while (trailing && from < to && text.charAt(to - 1) == ' ') {
      to--;
    }
    return text.substring(from, to);
  }

  private static String substring(String text, int position, int count) {
    int length = length(text);
    long first = position > 0 ? position - 1L : position < 0 ? (long) length + position : 0;
    int from = (int) Math.max(0, first);
    long to = Math.min(length, first + count);
    return from >= to
        ? ""
        : text.substring(text.offsetByCodePoints(0, from), text.offsetByCodePoints(0, (int) to));
  }

  /** Returns the text before the n-th delimiter, or after the n-th last one if n is negative. */
  private static String substringIndex(String text, String delimiter, int n) {
    if (delimiter.isEmpty() || n == 0) {
      return "";
    }
    int at = n > 0 ? -1 : text.length();
    for (long left = Math.abs((long) n); left > 0; left--) {
      at = n > 0 ? text.indexOf(delimiter, at + 1) : text.lastIndexOf(delimiter, at - 1);
      if (at < 0) {
        return text;
      }
    }
    return n > 0 ? text.substring(0, at) : text.substring(at + delimiter.length());
  }

  private static String digest(String algorithm, Object value) {
    byte[] input =
        value instanceof byte[] bytes ? bytes : text(value).getBytes(StandardCharsets.UTF_8);
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance(algorithm).digest(input));
    } catch (NoSuchAlgorithmException missing) {
      throw new ValueException("this Java runtime does not provide " + algorithm, missing);
    }
  }

  private static String replace(String text, String search, String replacement) {
    return search.isEmpty()
        ? text
        : join(replacement, List.of(text.split(Pattern.quote(search), -1)));
  }

  private static String pad(String text, int length, String padding, boolean left) {
    long missing = (long) length - length(text);
    if (missing <= 0 || padding.isEmpty()) {
      return substring(text, 1, length);
    }
    requireLength(length);
    String fill = substring(padding.repeat((int) missing / length(padding) + 1), 1, (int) missing);
    return left ? fill + text : text + fill;
  }

  private static void requireLength(long length) {
    if (length > LENGTH_MAX) {
      throw new ValueException(
          "a string of " + length + " characters exceeds the limit of " + LENGTH_MAX);
    }
  }

  private static boolean find(Pattern pattern, String text) {
    try {
      // With transparent bounds, each look-ahead requests the length of the text.
      return pattern.matcher(new StepLimitedText(text)).useTransparentBounds(true).find();
    } catch (StackOverflowError tooDeep) {
      // java.util.regex recurses once for each repetition of a group.
      throw new ValueException("the value is too long for the pattern " + pattern, tooDeep);
    }
  }

  /** A string that fails a match with catastrophic backtracking. */
  private static final class StepLimitedText implements CharSequence {
    private final String text;
    private int steps;

    StepLimitedText(String text) {
      this.text = text;
    }

    private void step() {
      if (++steps > MATCH_STEPS_MAX) {
        throw new ValueException(
            "matching the pattern takes more than " + MATCH_STEPS_MAX + " steps");
      }
    }

    @Override
    public char charAt(int index) {
      step();
      return text.charAt(index);
    }

    @Override
    public int length() {
      step();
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
