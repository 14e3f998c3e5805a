package io.arrowraft.function.time;

import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.Text;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A pattern of Spark's {@code date_format}, such as {@code yyyy-MM-dd'T'HH}. It supports the fields
 * of {@link PatternField}, whose text is the same in all versions of Spark and Java.
 */
public final class SparkDatePattern extends DatePattern {
  private static final int BYTES_MAX = 128;

  /** Optional sections, reserved characters and escaped quotes do not match. */
  private static final Pattern TOKEN =
      Pattern.compile("(?<field>([A-Za-z])\\2*+)|'[^']++'(?!')|[^A-Za-z'\\[\\]{}#]++");

  private SparkDatePattern(int stepsMax) {
    super(stepsMax);
  }

  /** Parses a pattern, and fails if it is not supported. */
  public static SparkDatePattern of(Text source) {
    return parse(source)
        .orElseThrow(
            () ->
                EvaluationError.UNSUPPORTED.exception(
                    "The date format '%s' is not supported. Use fields such as yyyy, MM, dd, HH, mm and ss.",
                    source.excerpt()));
  }

  /** Parses a pattern, or returns empty if it is not supported. */
  public static Optional<SparkDatePattern> parse(Text source) {
    if (source.isEmpty() || source.length() > BYTES_MAX || !source.isValid()) {
      return Optional.empty();
    }
    SparkDatePattern pattern = new SparkDatePattern(source.length());
    String text = source.toString();
    Matcher token = TOKEN.matcher(text);
    for (int at = 0; at < text.length(); at = token.end()) {
      if (!token.region(at, text.length()).lookingAt() || !pattern.tryAdd(token)) {
        return Optional.empty();
      }
    }
    return Optional.of(pattern);
  }

  private boolean tryAdd(Matcher token) {
    if (token.group("field") != null) {
      Optional<PatternField> field = PatternField.ofSpark(token.group());
      field.ifPresent(this::addField);
      return field.isPresent();
    }
    for (byte literal : Text.of(token.group().replace("'", "")).toBytes()) {
      addLiteral(literal);
    }
    return true;
  }
}
