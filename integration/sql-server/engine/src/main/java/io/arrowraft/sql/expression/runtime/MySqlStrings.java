package io.arrowraft.sql.expression.runtime;

import io.arrowraft.spark.planner.catalyst.CollationCalls;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.Warnings;
import io.arrowraft.sql.expression.collation.name.MySqlCollations;
import io.arrowraft.table.collation.Collation;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.unsafe.types.ByteArray;
import org.apache.spark.unsafe.types.UTF8String;

/** MySQL's string functions. Positions start at 1, and count characters. */
public final class MySqlStrings {
  private static final int EXCERPT_LENGTH = 60;
  private static final int BASE64_LINE_LENGTH = 76;
  private static final String SOUNDEX_DIGITS = "01230120022455012623010202";
  private static final List<String> POSIX_CLASSES =
      List.of(
          "Alnum", "Alpha", "Blank", "Cntrl", "Digit", "Graph", "Lower", "Print", "Punct", "Space",
          "Upper", "XDigit");

  private static final Pattern NAMED_CLASS = Pattern.compile("\\[:[\\w<>= -]++:]");
  private static final Pattern NEGATED_CLASS = Pattern.compile("\\[:\\^[\\w= -]++:]");

  private static final UTF8String LATIN1 =
      UTF8String.fromString(Collation.LATIN1_SWEDISH_CI.sqlName());

  private MySqlStrings() {}

  /** Returns the start of a value, for an error message. */
  static String excerpt(UTF8String value) {
    return value.substring(0, EXCERPT_LENGTH) + (value.numChars() > EXCERPT_LENGTH ? "..." : "");
  }

  /** Clamps a position or length to a range in which negation and decrement do not overflow. */
  public static int toInt(long value) {
    return (int) Math.max(-Integer.MAX_VALUE, Math.min(Integer.MAX_VALUE, value));
  }

  public static UTF8String decode(byte[] bytes) {
    UTF8String text = UTF8String.fromBytes(bytes);
    if (!text.isValid()) {
      throw SqlError.INVALID_VALUE.exception(
          "The binary string 0x%s is not valid UTF-8. Use HEX to display it.",
          HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, EXCERPT_LENGTH / 2)));
    }
    return text;
  }

  public static byte[] resize(byte[] bytes, long length) {
    return Arrays.copyOf(bytes, toInt(length));
  }

  public static int compare(byte[] left, byte[] right) {
    return Integer.signum(Arrays.compareUnsigned(left, right));
  }

  public static int compareText(UTF8String left, UTF8String right) {
    return compare(left.getBytes(), right.getBytes());
  }

  public static UTF8String repeat(UTF8String text, long count) {
    return count <= 0 || text.numBytes() == 0 ? UTF8String.EMPTY_UTF8 : text.repeat(toInt(count));
  }

  public static UTF8String pad(UTF8String text, long length, UTF8String filler, boolean left) {
    if (length < 0) {
      return null;
    } else if (length > text.numChars() && filler.numBytes() == 0) {
      return UTF8String.EMPTY_UTF8;
    }
    return left ? text.lpad(toInt(length), filler) : text.rpad(toInt(length), filler);
  }

  public static UTF8String trim(
      UTF8String text, UTF8String removed, boolean leading, boolean trailing) {
    int step = removed.numBytes();
    int start = 0;
    int end = text.numBytes();
    while (leading && step > 0 && text.matchAt(removed, start)) {
      start += step;
    }
    while (trailing && step > 0 && end - step >= start && text.matchAt(removed, end - step)) {
      end -= step;
    }
    return UTF8String.fromBytes(text.getBytes(), start, end - start).clone();
  }

  public static UTF8String substring(UTF8String text, int start, int length) {
    return start == 0 || start < -text.numChars()
        ? UTF8String.EMPTY_UTF8
        : text.substringSQL(start, length);
  }

  public static byte[] substring(byte[] bytes, int start, int length) {
    return start == 0 || start < -bytes.length
        ? ByteArray.EMPTY_BYTE
        : ByteArray.subStringSQL(bytes, start, length);
  }

  /** Unlike Spark's function, this does not count overlapping delimiters. */
  public static UTF8String substringIndex(UTF8String value, UTF8String delimiter, long count) {
    String text = value.toString();
    String sought = delimiter.toString();
    if (count == 0 || sought.isEmpty()) {
      return UTF8String.EMPTY_UTF8;
    }
    int at = count > 0 ? -sought.length() : text.length();
    for (long left = count; left != 0; left -= Long.signum(count)) {
      at =
          count > 0
              ? text.indexOf(sought, at + sought.length())
              : text.lastIndexOf(sought, at - sought.length());
      if (at < 0) {
        return value;
      }
    }
    return UTF8String.fromString(
        count > 0 ? text.substring(0, at) : text.substring(at + sought.length()));
  }

  public static int locate(UTF8String sought, UTF8String text, long start) {
    if (start < 1 || start > text.numChars() + 1L) {
      return 0;
    }
    return sought.numBytes() == 0 ? (int) start : text.indexOf(sought, (int) start - 1) + 1;
  }

  /**
   * Searches under a collation. As in MySQL, a match must have as many bytes as the sought text.
   */
  public static int locate(UTF8String sought, UTF8String text, long start, UTF8String collation) {
    if (start < 1 || start > text.numChars() || sought.numBytes() == 0) {
      return locate(sought, text, start);
    }
    UTF8String folded = CollationCalls.fold(sought, collation);
    // Each character of latin1 has one byte in MySQL.
    if ((sought.isFullAscii() && text.isFullAscii()) || collation.equals(LATIN1)) {
      return locate(folded, CollationCalls.fold(text, collation), start);
    }
    byte[] wanted = unpaddedKey(sought, collation);
    byte[] bytes = text.getBytes();
    int position = 1;
    for (int at = 0; at + sought.numBytes() <= bytes.length; position++) {
      // Different ASCII letters never start equal strings.
      boolean differs =
          Character.isLetter(bytes[at])
              && Character.isLetter(folded.getByte(0))
              && (bytes[at] | 0x20) != (folded.getByte(0) | 0x20);
      if (position >= start
          && !differs
          && Arrays.equals(
              wanted, unpaddedKey(UTF8String.fromBytes(bytes, at, sought.numBytes()), collation))) {
        return position;
      }
      at += UTF8String.numBytesForFirstByte(bytes[at]);
    }
    return 0;
  }

  private static byte[] unpaddedKey(UTF8String text, UTF8String collation) {
    return CollationCalls.sortKey(UTF8String.concat(text, UTF8String.fromString("|")), collation);
  }

  public static int findInSet(UTF8String sought, UTF8String set) {
    return set.numBytes() == 0 ? 0 : set.findInSet(sought);
  }

  public static UTF8String insert(UTF8String text, long start, long length, UTF8String inserted) {
    int size = text.numChars();
    if (start < 1 || start > size) {
      return text;
    }
    int end = length < 0 || length > size ? size : (int) (start - 1 + length);
    return UTF8String.concat(
        text.substring(0, (int) start - 1), inserted, text.substring(end, size));
  }

  /** Shortens the result of {@code GROUP_CONCAT}, without splitting a character. */
  public static UTF8String cut(UTF8String text, long bytesMax, int severity) {
    if (text.numBytes() <= bytesMax) {
      return text;
    }
    int end = (int) bytesMax;
    while (end > 0 && (text.getByte(end) & 0xC0) == 0x80) {
      end--;
    }
    return UTF8String.fromBytes(cut(text.getBytes(), end, severity));
  }

  public static byte[] cut(byte[] bytes, long bytesMax, int severity) {
    if (bytes.length <= bytesMax) {
      return bytes;
    }
    Warnings.report(
        severity,
        SqlError.GROUP_CONCAT_CUT,
        "A result was cut by GROUP_CONCAT(). Increase group_concat_max_len.");
    return resize(bytes, bytesMax);
  }

  public static UTF8String exportSet(
      long bits, UTF8String on, UTF8String off, UTF8String separator, long count) {
    UTF8String[] parts = new UTF8String[count < 0 || count > Long.SIZE ? Long.SIZE : (int) count];
    Arrays.setAll(parts, i -> ((bits >> i) & 1) == 0 ? off : on);
    return UTF8String.concatWs(separator, parts);
  }

  public static UTF8String makeSet(long bits, ArrayData members) {
    UTF8String[] parts = new UTF8String[Math.min(members.numElements(), Long.SIZE)];
    Arrays.setAll(
        parts,
        i -> ((bits >> i) & 1) == 0 || members.isNullAt(i) ? null : members.getUTF8String(i));
    return UTF8String.concatWs(UTF8String.fromString(","), parts);
  }

  /**
   * Unlike the standard code, MySQL's has any length, and skips vowels before it skips duplicates.
   */
  public static UTF8String soundex(UTF8String text) {
    StringBuilder code = new StringBuilder();
    char last = '0';
    for (int letter : text.toString().codePoints().filter(Character::isLetter).toArray()) {
      int upper = letter >= 'a' && letter <= 'z' ? Character.toUpperCase(letter) : letter;
      char digit = upper <= 'Z' ? SOUNDEX_DIGITS.charAt(upper - 'A') : '0';
      if (code.isEmpty() || (digit != '0' && digit != last)) {
        code.appendCodePoint(code.isEmpty() ? upper : digit);
        last = digit;
      }
    }
    return UTF8String.fromString(
        code.isEmpty() ? "" : code + "0".repeat(Math.max(0, 4 - code.length())));
  }

  /** Decodes big-endian UTF-16, to which a leading zero is added if the length is odd. */
  public static UTF8String fromUtf16(byte[] bytes) {
    byte[] units =
        ByteBuffer.allocate(bytes.length + bytes.length % 2).put(bytes.length % 2, bytes).array();
    return UTF8String.fromString(new String(units, StandardCharsets.UTF_16BE));
  }

  /**
   * Returns the collation of a string in a plan without collations. {@code CollationRule} replaces
   * the call.
   */
  public static UTF8String collationOf(UTF8String text) {
    return UTF8String.fromString(MySqlCollations.BINARY);
  }

  public static int firstByte(byte[] bytes) {
    return bytes.length == 0 ? 0 : Byte.toUnsignedInt(bytes[0]);
  }

  public static long firstCharacter(UTF8String text) {
    return new BigInteger(1, text.substring(0, 1).getBytes()).longValue();
  }

  /** Implements {@code CHAR}: each code contributes its low 32 bits, without leading zeros. */
  public static byte[] fromCodes(ArrayData codes) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (int i = 0; i < codes.numElements(); i++) {
      for (int shift = 24; shift >= 0 && !codes.isNullAt(i); shift -= 8) {
        int rest = (int) codes.getLong(i) >>> shift;
        if (rest != 0 || shift == 0) {
          out.write(rest);
        }
      }
    }
    return out.toByteArray();
  }

  public static UTF8String toBase64(byte[] bytes) {
    return UTF8String.fromBytes(
        Base64.getMimeEncoder(BASE64_LINE_LENGTH, new byte[] {'\n'}).encode(bytes));
  }

  public static byte[] fromBase64(UTF8String text) {
    StringBuilder digits = new StringBuilder();
    text.toString()
        .chars()
        .filter(c -> !Character.isWhitespace(c))
        .forEach(digits::appendCodePoint);
    try {
      return digits.length() % 4 == 0 ? Base64.getDecoder().decode(digits.toString()) : null;
    } catch (IllegalArgumentException invalid) {
      return null;
    }
  }

  public static UTF8String quote(UTF8String text) {
    String escaped =
        text.toString()
            .replace("\\", "\\\\")
            .replace("'", "\\'")
            .replace("\0", "\\0")
            .replace("\032", "\\Z");
    return UTF8String.fromString("'" + escaped + "'");
  }

  /** Translates a regular expression, and the flags of {@code REGEXP_LIKE}, to Java's syntax. */
  public static UTF8String javaRegex(UTF8String pattern, UTF8String flags) {
    String regex = pattern.toString();
    for (String name : POSIX_CLASSES) {
      regex = regex.replace("[:" + name.toLowerCase(Locale.ROOT) + ":]", "\\p{" + name + "}");
    }
    if (NEGATED_CLASS.matcher(regex).find() || (regex.contains("--[") && regex.contains("]]"))) {
      throw SqlError.INVALID_ARGUMENT.exception(
          "The regular expression '%s' negates or subtracts a class in ICU's syntax. Write [^[:alpha:]] or [a-z&&[^x]].",
          excerpt(pattern));
    }
    if (NAMED_CLASS.matcher(regex).find()) {
      throw SqlError.INVALID_ARGUMENT.exception(
          "The regular expression '%s' has an unknown character class. For a word boundary, use"
              + " \\\\b.",
          excerpt(pattern));
    }
    StringBuilder prefix = new StringBuilder("(?U)");
    for (char flag : flags.toString().toCharArray()) {
      prefix.append(
          switch (flag) {
            case 'c' -> "(?-i)";
            case 'i' -> "(?iu)";
            case 'm' -> "(?m)";
            case 'n' -> "(?s)";
            case 'u' -> "(?d)";
            default ->
                throw SqlError.INVALID_ARGUMENT.exception(
                    "'%s' is not a flag of a regular expression. Use c, i, m, n or u.", flag);
          });
    }
    return UTF8String.fromString(prefix + regex);
  }
}
