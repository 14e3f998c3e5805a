package io.arrowraft.function.text;

import io.arrowraft.function.CallContext;
import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.Scalar;
import io.arrowraft.function.Severity;
import io.arrowraft.function.Text;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds strings by repeating, padding and choosing other strings. */
public final class Concatenations {
  private static final Text COMMA = Text.of(",");

  private Concatenations() {}

  static Text join(CallContext context, Text separator, List<Text> parts) {
    long length = 0;
    for (Text part : parts) {
      length += (long) separator.length() + part.length();
    }
    TextBuilder result = new TextBuilder(context, length);
    for (int i = 0; i < parts.size(); i++) {
      result.append(i == 0 ? Text.EMPTY : separator).append(parts.get(i));
    }
    return result.build();
  }

  /** Repeats a string. */
  @Scalar("repeat")
  public static Text repeat(CallContext context, Text text, long count) {
    int copies = Math.max(0, Positions.toInt(count));
    return new TextBuilder(context, (long) text.length() * copies).repeat(text, copies).build();
  }

  /** Pads a string on the left to a length, or truncates it. */
  @Scalar("spark.lpad")
  public static Text padLeft(CallContext context, Text text, int length, Text filler) {
    return pad(context, text, length, filler, /* index= */ 0);
  }

  /** Pads a string on the right to a length, or truncates it. */
  @Scalar("spark.rpad")
  public static Text padRight(CallContext context, Text text, int length, Text filler) {
    return pad(context, text, length, filler, text.length());
  }

  /** Pads a string on the left to a length, and returns NULL if that is negative. */
  @Scalar("mysql.lpad")
  public static @Nullable Text mysqlPadLeft(
      CallContext context, Text text, long length, Text filler) {
    return length < 0 ? null : padLeft(context, text, mysqlLength(text, length, filler), filler);
  }

  /** Pads a string on the right to a length, and returns NULL if that is negative. */
  @Scalar("mysql.rpad")
  public static @Nullable Text mysqlPadRight(
      CallContext context, Text text, long length, Text filler) {
    return length < 0 ? null : padRight(context, text, mysqlLength(text, length, filler), filler);
  }

  /** {@code LPAD('a', 2, '')} is empty in MySQL, and {@code 'a'} in Spark. */
  private static int mysqlLength(Text text, long length, Text filler) {
    return filler.isEmpty() && length > text.characters() ? 0 : Positions.toInt(length);
  }

  /** Inserts the missing characters at an index. */
  private static Text pad(CallContext context, Text text, int length, Text filler, int index) {
    int missing = Math.max(0, length) - text.characters();
    if (missing <= 0 || filler.isEmpty()) {
      return Substrings.substring(text, 1, length);
    }
    int copies = missing / filler.characters();
    return new TextBuilder(context, text.length() + (copies + 1L) * filler.length())
        .append(text.slice(0, index))
        .repeat(filler, copies)
        .append(Substrings.substring(filler, 1, missing % filler.characters()))
        .append(text.slice(index, text.length()))
        .build();
  }

  /** Pads a binary string with zeros to a length, or truncates it. */
  @Scalar("mysql.resize")
  public static byte[] resize(CallContext context, byte[] bytes, long length) {
    int size = Math.max(0, Positions.toInt(length));
    TextBuilder.reserve(context, size);
    return Arrays.copyOf(bytes, size);
  }

  /** Returns the n-th of the following strings, or NULL if there is none. */
  @Scalar("mysql.elt")
  public static @Nullable Text element(long position, List<@Nullable Text> choices) {
    return position < 1 || position > choices.size() ? null : choices.get((int) position - 1);
  }

  /** Lists one of two strings for each bit of a number, starting with the lowest. */
  @Scalar("mysql.export_set")
  public static Text exportSet(
      CallContext context, long bits, Text on, Text off, Text separator, long count) {
    Text[] parts = new Text[count < 0 || count > Long.SIZE ? Long.SIZE : (int) count];
    Arrays.setAll(parts, i -> ((bits >> i) & 1) == 0 ? off : on);
    return join(context, separator, Arrays.asList(parts));
  }

  /** Lists the strings whose bits are set in a number, separated by commas. */
  @Scalar("mysql.make_set")
  public static Text makeSet(CallContext context, long bits, List<@Nullable Text> members) {
    List<Text> parts = new ArrayList<>();
    for (int i = 0; i < Math.min(members.size(), Long.SIZE); i++) {
      Text member = members.get(i);
      if (member != null && ((bits >> i) & 1) != 0) {
        parts.add(member);
      }
    }
    return join(context, COMMA, parts);
  }

  /** Limits the bytes of a result of GROUP_CONCAT, without splitting a character. */
  @Scalar(value = "mysql.group_concat_limit", sql = Scalar.IMPLICIT, canWarn = true)
  public static Text limit(CallContext context, Text text, long bytesMax, Severity severity) {
    int end = keptBytes(context, text.length(), bytesMax, severity);
    while (end > 0 && end < text.length() && (text.at(end) & 0xC0) == 0x80) {
      end--;
    }
    return text.slice(0, end);
  }

  /** Limits the bytes of a binary result of GROUP_CONCAT. */
  @Scalar(value = "mysql.group_concat_limit", sql = Scalar.IMPLICIT, canWarn = true)
  public static byte[] limit(CallContext context, byte[] bytes, long bytesMax, Severity severity) {
    int end = keptBytes(context, bytes.length, bytesMax, severity);
    return end == bytes.length ? bytes : Arrays.copyOf(bytes, end);
  }

  private static int keptBytes(CallContext context, int length, long bytesMax, Severity severity) {
    if (length <= bytesMax) {
      return length;
    }
    context.report(
        severity,
        EvaluationError.GROUP_CONCAT_CUT,
        "A result was cut by GROUP_CONCAT(). Increase group_concat_max_len.");
    return (int) Math.max(0, bytesMax);
  }
}
