package io.arrowraft.function.text;

import static io.arrowraft.table.DataType.Kind.BINARY;
import static io.arrowraft.table.DataType.Kind.STRING;

import io.arrowraft.function.CallContext;
import io.arrowraft.function.Scalar;
import io.arrowraft.function.SqlType;
import io.arrowraft.function.Text;
import java.util.Arrays;
import java.util.List;

/** Measures strings, and selects or replaces their parts by position or by delimiter. */
public final class Substrings {
  private Substrings() {}

  /** Returns the number of characters. */
  @Scalar("char_length")
  public static int charLength(Text text) {
    return text.characters();
  }

  /** Returns the number of bytes of a binary string. */
  @Scalar("char_length")
  public static int binaryLength(@SqlType(BINARY) Text bytes) {
    return bytes.length();
  }

  /** Returns the number of bytes. */
  @Scalar("octet_length")
  public static int octetLength(@SqlType({STRING, BINARY}) Text value) {
    return value.length();
  }

  /** Returns the number of bits. */
  @Scalar("bit_length")
  public static int bitLength(@SqlType({STRING, BINARY}) Text value) {
    return Byte.SIZE * value.length();
  }

  /** Returns the characters from a position on. */
  @Scalar("spark.substring")
  public static Text substring(Text text, int position) {
    return substring(text, position, Integer.MAX_VALUE);
  }

  /**
   * Returns a number of characters from a position, which counts from the end if it is negative.
   * Positions 1 and 0 both denote the first character. {@code SUBSTRING('abc', -5, 4)} starts two
   * positions before the string and returns {@code 'ab'}.
   */
  @Scalar("spark.substring")
  public static Text substring(Text text, int position, int length) {
    long first = position < 0 ? (long) text.characters() + position : Math.max(0, position - 1);
    int from = text.skip(0, first);
    return text.slice(from, text.skip(from, length + Math.min(0, first)));
  }

  /** Returns the bytes from a position on. */
  @Scalar("spark.substring")
  public static byte[] substring(byte[] bytes, int position) {
    return substring(bytes, position, Integer.MAX_VALUE);
  }

  /** Returns a number of bytes from a position, which counts from the end if it is negative. */
  @Scalar("spark.substring")
  public static byte[] substring(byte[] bytes, int position, int length) {
    int first = position < 0 ? bytes.length + position : Math.max(0, position - 1);
    int from = Math.max(0, first);
    long to = Math.min(bytes.length, (long) first + length);
    return from < to ? Arrays.copyOfRange(bytes, from, (int) to) : new byte[0];
  }

  /** Returns a number of characters from a position, or none if that is 0 or before the start. */
  @Scalar("mysql.substring")
  public static Text mysqlSubstring(Text text, int position, int length) {
    return position > 0 || (position < 0 && position >= -text.characters())
        ? substring(text, position, length)
        : Text.EMPTY;
  }

  /** Returns a number of bytes from a position, or none if that is 0 or before the start. */
  @Scalar("mysql.substring")
  public static byte[] mysqlSubstring(byte[] bytes, int position, int length) {
    return position == 0 || position < -bytes.length
        ? new byte[0]
        : substring(bytes, position, length);
  }

  /** Returns the last characters of a string. */
  @Scalar("mysql.right")
  public static Text right(Text text, int length) {
    return length <= 0 ? Text.EMPTY : substring(text, -length, length);
  }

  /** Returns the part before the n-th delimiter, or after the n-th last one if n is negative. */
  @Scalar("mysql.substring_index")
  public static Text mysqlSubstringIndex(
      CallContext context, Text text, Text delimiter, long count) {
    return substringIndex(context, text, delimiter, count, delimiter.length());
  }

  /** Like MySQL's function, but also counts delimiters that overlap. */
  @Scalar("spark.substring_index")
  public static Text sparkSubstringIndex(
      CallContext context, Text text, Text delimiter, int count) {
    return substringIndex(context, text, delimiter, count, 1);
  }

  /** Counts the delimiters that start at least {@code distance} bytes apart. */
  private static Text substringIndex(
      CallContext context, Text text, Text delimiter, long count, int distance) {
    if (count == 0 || delimiter.isEmpty()) {
      return Text.EMPTY;
    }
    int at = count > 0 ? -distance : text.length();
    for (long left = count; left != 0; left -= Long.signum(count)) {
      context.charge(delimiter.length());
      at =
          count > 0
              ? TextSearch.indexOf(context, text, delimiter, at + distance)
              : TextSearch.lastIndexOf(context, text, delimiter, at - distance);
      if (at < 0) {
        return text;
      }
    }
    return count > 0 ? text.slice(0, at) : text.slice(at + delimiter.length(), text.length());
  }

  /**
   * Returns the n-th part between delimiters, or the n-th last one if n is negative. Spark rejects
   * part 0, so the planner does not pass it.
   */
  @Scalar("spark.split_part")
  public static Text splitPart(CallContext context, Text text, Text delimiter, int part) {
    int wanted = part < 0 ? countParts(context, text, delimiter) + part + 1 : part;
    for (int number = 1, from = 0; number <= wanted; number++) {
      int end = endOfPart(context, text, delimiter, from);
      if (number == wanted) {
        return text.slice(from, end);
      } else if (end == text.length()) {
        break;
      }
      from = end + delimiter.length();
    }
    return Text.EMPTY;
  }

  private static int countParts(CallContext context, Text text, Text delimiter) {
    int parts = 1;
    for (int end = endOfPart(context, text, delimiter, 0); end < text.length(); parts++) {
      end = endOfPart(context, text, delimiter, end + delimiter.length());
    }
    return parts;
  }

  private static int endOfPart(CallContext context, Text text, Text delimiter, int from) {
    int found = delimiter.isEmpty() ? -1 : TextSearch.indexOf(context, text, delimiter, from);
    return found < 0 ? text.length() : found;
  }

  /** Overwrites the characters from a position on with a string. */
  @Scalar("spark.overlay")
  public static Text overlay(CallContext context, Text text, Text inserted, int position) {
    return overlay(context, text, inserted, position, -1);
  }

  /**
   * Replaces a number of characters with a string. The end position wraps around at 32 bits, as in
   * Spark.
   */
  @Scalar("spark.overlay")
  public static Text overlay(
      CallContext context, Text text, Text inserted, int position, int length) {
    int end = position + (length >= 0 ? length : inserted.characters());
    return Concatenations.join(
        context,
        Text.EMPTY,
        List.of(substring(text, 1, position - 1), inserted, substring(text, end)));
  }

  /** Replaces a number of characters with a string, if the position is within the string. */
  @Scalar("mysql.insert")
  public static Text insert(
      CallContext context, Text text, long position, long length, Text inserted) {
    return position < 1 || position > text.characters()
        ? text
        : overlay(
            context,
            text,
            inserted,
            (int) position,
            length < 0 || length > text.length() ? text.length() : (int) length);
  }

  /** Reverses the order of the characters. */
  @Scalar("reverse")
  public static Text reverse(Text text) {
    byte[] reversed = new byte[text.length()];
    for (int at = 0; at < text.length(); ) {
      int end = text.afterCharacter(at);
      for (int to = reversed.length - end; at < end; at++, to++) {
        reversed[to] = text.at(at);
      }
    }
    return Text.wrap(reversed);
  }
}
