package io.arrowraft.table;

import io.arrowraft.table.error.SchemaException;
import io.arrowraft.table.error.ValueException;
import io.arrowraft.table.regex.RegexSyntax;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * Parses the arguments that must be constants: patterns, formats, units and scales. Each method
 * throws {@link SchemaException} for an argument that is not a valid constant.
 */
public final class ExpressionConstants {
  private static final int SCALE_MAX = 400;

  /** The date formats whose output is the same in every locale and Java version. */
  private static final Pattern NUMERIC_FORMAT =
      Pattern.compile(
          "(?:(?:yyyy(?!y)|yy(?!y)|MM?(?!M)|dd?(?!d)|HH?(?!H)|mm?(?!m)|ss?(?!s))|[-/:._ ]|'T'(?!')){1,32}");

  /** An escape sequence. It has a group if it uses Unicode data, which POSIX classes do not. */
  private static final Pattern ESCAPE =
      Pattern.compile(
          "(?s)\\\\(?:c.|[pP]\\{(?:Lower|Upper|ASCII|Alpha|Digit|Alnum|Punct|Graph|Print|Blank|Cntrl|XDigit|Space)}|([pPNbB])|.)");

  private ExpressionConstants() {}

  /** Validates the constant arguments of any call. */
  static void check(RowExpression.Call call) {
    switch (call.operator()) {
      case LIKE, RLIKE -> pattern(call);
      case DATE_FORMAT -> format(call);
      case DATE_TRUNC -> unit(call);
      case ROUND -> scale(call);
      case SHA2 -> algorithm(call);
      case VARIANT_GET, JSON_EXTRACT -> path(call);
      case ADD_MONTHS, ADD_MICROSECONDS -> constant(call, 1, Number.class);
      default -> {}
    }
  }

  /** Returns the regular expression that finds a match if a LIKE or RLIKE call is true. */
  public static Pattern pattern(RowExpression.Call call) {
    String text = constant(call, 1, String.class);
    try {
      return Pattern.compile(
          call.operator() == RowOperator.LIKE ? likeAsRegex(text) : withSteps(text));
    } catch (PatternSyntaxException invalid) {
      throw new SchemaException(
          "Invalid regular expression '%s': %s.".formatted(text, invalid.getDescription()),
          invalid);
    }
  }

  /**
   * Adds an empty look-ahead to each branch and loop, so that a matcher can count the steps that
   * read no character.
   */
  private static String withSteps(String pattern) {
    StringBuilder regex = new StringBuilder();
    for (RegexSyntax.Part part : RegexSyntax.parse(pattern).parts()) {
      if (usesUnicodeData(part)) {
        throw new SchemaException(
            "The regular expression '%s' cannot be stored, because its result depends on the Java version. Replace Unicode classes, \\N, \\b, \\B, (?U) and (?iu) with explicit ranges such as [a-z], or use lower()."
                .formatted(pattern));
      }
      regex.append(
          switch (part.kind()) {
            case CHARACTER, OPEN -> part.java();
            case CLOSE -> "(?=)" + part.java();
            case ANCHOR, OR, QUANTIFIER -> part.java() + "(?=)";
          });
    }
    return regex.toString();
  }

  private static boolean usesUnicodeData(RegexSyntax.Part part) {
    return part.has('U')
        || (part.has('i') && part.has('u'))
        || ESCAPE.matcher(part.text()).results().anyMatch(escape -> escape.group(1) != null);
  }

  /** Matches the text between wildcards at its first occurrence, so that nothing is retried. */
  private static String likeAsRegex(String like) {
    StringBuilder regex = new StringBuilder("(?s)\\A(?>");
    int[] points = like.codePoints().toArray();
    int at = 0;
    while (at < points.length) {
      int point = points[at++];
      if (point == '%') {
        regex.append(")(?>.*?");
      } else if (point == '_') {
        regex.append('.');
      } else if (point != '\\' || (at < points.length && "%_\\".indexOf(points[at]) >= 0)) {
        regex
            .append("\\x{")
            .append(Integer.toHexString(point == '\\' ? points[at++] : point))
            .append('}');
      } else {
        throw new SchemaException(
            "Invalid LIKE pattern '"
                + like
                + "': a backslash must be followed by %, _ or another backslash.");
      }
    }
    return regex.append("\\z)").toString();
  }

  /** Returns the format of a DATE_FORMAT call. */
  public static DateTimeFormatter format(RowExpression.Call call) {
    String text = constant(call, 1, String.class);
    if (!NUMERIC_FORMAT.matcher(text).matches()) {
      throw new SchemaException(
          "The date format '"
              + text
              + "' cannot be stored. Use only yyyy, MM, dd, HH, mm, ss and punctuation.");
    }
    return DateTimeFormatter.ofPattern(text.replace('y', 'u'), Locale.ROOT);
  }

  /** Returns the unit of a DATE_TRUNC call. */
  public static ChronoUnit unit(RowExpression.Call call) {
    String text = constant(call, 0, String.class);
    return switch (text.toUpperCase(Locale.ROOT)) {
      case "YEAR", "YYYY", "YY" -> ChronoUnit.YEARS;
      case "MONTH", "MON", "MM" -> ChronoUnit.MONTHS;
      case "WEEK" -> ChronoUnit.WEEKS;
      case "DAY", "DD" -> ChronoUnit.DAYS;
      case "HOUR" -> ChronoUnit.HOURS;
      case "MINUTE" -> ChronoUnit.MINUTES;
      case "SECOND" -> ChronoUnit.SECONDS;
      default ->
          throw new SchemaException(
              "The unit '"
                  + text
                  + "' of date_trunc cannot be stored. Use YEAR, MONTH, WEEK, DAY, HOUR, MINUTE or SECOND.");
    };
  }

  /** Returns the name of the digest algorithm of an MD5 or SHA2 call. */
  public static String algorithm(RowExpression.Call call) {
    if (call.operator() == RowOperator.MD5) {
      return "MD5";
    }
    int bits = constant(call, 1, Integer.class);
    if (!List.of(224, 256, 384, 512).contains(bits)) {
      throw new SchemaException(
          "The length of sha2 must be 224, 256, 384 or 512, but is " + bits + ".");
    }
    return "SHA-" + bits;
  }

  /** Returns the path of a VARIANT_GET or JSON_EXTRACT call. */
  public static String path(RowExpression.Call call) {
    String path = constant(call, 1, String.class);
    try {
      Variant.NULL.get(path);
    } catch (ValueException invalid) {
      throw new SchemaException(invalid.getMessage(), invalid);
    }
    return path;
  }

  /** Returns the result type of a VARIANT_GET call. */
  static DataType targetType(RowExpression.Call call) {
    DataType type = DataType.parse(constant(call, 2, String.class));
    if (!ExpressionTypes.canCast(DataType.STRING, type)) {
      throw new SchemaException(
          "A stored expression cannot extract a value of type "
              + type
              + " from a variant. Extract a string, boolean, number or date.");
    }
    return type;
  }

  /** Returns the scale of a ROUND call. */
  public static int scale(RowExpression.Call call) {
    int scale = constant(call, 1, Integer.class);
    if (scale < -SCALE_MAX || scale > SCALE_MAX) {
      throw new SchemaException(
          "The scale of round must be between -%d and %d, but is %d."
              .formatted(SCALE_MAX, SCALE_MAX, scale));
    }
    return scale;
  }

  static <T> T constant(RowExpression.Call call, int position, Class<T> type) {
    if (call.arguments().get(position) instanceof RowExpression.Constant constant
        && constant.value().filter(type::isInstance).isPresent()) {
      return type.cast(constant.value().orElseThrow());
    }
    throw new SchemaException(
        "Argument %d of %s must be a constant %s in a stored expression."
            .formatted(
                position + 1, call.operator(), type.getSimpleName().toLowerCase(Locale.ROOT)));
  }
}
