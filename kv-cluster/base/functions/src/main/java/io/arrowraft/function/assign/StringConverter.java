package io.arrowraft.function.assign;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.arrowraft.function.EvaluationError;
import io.arrowraft.table.DataType;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.Arrays;

/** Converts strings and binary strings to the character and binary types. */
final class StringConverter implements ValueConverter {
  /** The most bytes that UTF-8 needs for one {@code char}. */
  private static final long CHAR_BYTES_MAX = 3;

  private final Target target;
  private final long lengthMax;
  private final boolean countsCharacters;
  private final boolean fixed;

  StringConverter(Target target) {
    this.target = target;
    this.lengthMax = target.declared().length();
    this.countsCharacters = target.declared().name().endsWith("char");
    this.fixed = target.is("char") || target.is("binary");
  }

  @Override
  public Object implicitDefault() {
    return convert("", Adjustments.REJECT);
  }

  @Override
  public Object convert(Object value, Adjustments adjustments) {
    if (target.type().equals(DataType.BINARY)) {
      byte[] bytes = value instanceof String text ? text.getBytes(UTF_8) : (byte[]) value;
      if (bytes.length > lengthMax) {
        reportTooLong(adjustments);
      }
      return fixed || bytes.length > lengthMax ? Arrays.copyOf(bytes, (int) lengthMax) : bytes;
    }
    String text = decode(value, target, adjustments);
    int end = end(text);
    if (end < text.length() && withoutTrailingSpaces(text).length() > end) {
      reportTooLong(adjustments);
    } else if (end < text.length() && !fixed) {
      adjustments.shortened(target.truncated());
    }
    String kept = text.substring(0, end);
    return fixed ? withoutTrailingSpaces(kept) : kept;
  }

  private void reportTooLong(Adjustments adjustments) {
    adjustments.invalid(
        EvaluationError.VALUE_TOO_LONG, EvaluationError.DATA_TRUNCATED, target.tooLong());
  }

  /** Returns the end of the longest prefix that fits. */
  private int end(String text) {
    if (text.length() * (countsCharacters ? 1 : CHAR_BYTES_MAX) <= lengthMax) {
      return text.length();
    } else if (countsCharacters) {
      return text.offsetByCodePoints(
          0, (int) Math.min(lengthMax, text.codePointCount(0, text.length())));
    }
    CharBuffer characters = CharBuffer.wrap(text);
    UTF_8.newEncoder().encode(characters, ByteBuffer.allocate((int) lengthMax), true);
    return characters.position();
  }

  /** Returns a string, or the valid prefix of a binary string. */
  static String decode(Object value, Target target, Adjustments adjustments) {
    if (!(value instanceof byte[] bytes)) {
      return (String) value;
    }
    CharBuffer text = CharBuffer.allocate(bytes.length);
    if (UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes), text, true).isError()) {
      adjustments.invalid(
          EvaluationError.INVALID_VALUE,
          EvaluationError.INVALID_VALUE,
          target.incorrect("string", bytes) + ", which are not UTF-8");
    }
    return text.flip().toString();
  }

  static String withoutTrailingSpaces(String text) {
    int end = text.length();
    while (end > 0 && text.charAt(end - 1) == ' ') {
      end--;
    }
    return text.substring(0, end);
  }
}
