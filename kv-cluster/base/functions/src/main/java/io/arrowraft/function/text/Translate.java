package io.arrowraft.function.text;

import io.arrowraft.function.CallContext;
import io.arrowraft.function.Scalar;
import io.arrowraft.function.Text;

/** Spark's {@code translate}. */
public final class Translate {
  private Translate() {}

  /**
   * Replaces each character of one list with its counterpart in another. A character is removed if
   * it has no counterpart, or if that is U+0000.
   */
  @Scalar("spark.translate")
  public static Text translate(CallContext context, Text text, Text from, Text to) {
    TextBuilder result = new TextBuilder(context, text.length());
    for (int at = 0; at < text.length(); at = text.afterCodePoint(at)) {
      int point = text.codePointAt(at);
      int position = positionOf(context, point, from);
      int replacement = position < 0 ? point : codePointAtPosition(position, to);
      if (position < 0 || replacement != 0) {
        result.appendCodePoint(replacement);
      }
    }
    return result.build();
  }

  /**
   * Returns the position, in code points, of the first occurrence of {@code point}, or -1 if it
   * does not occur.
   */
  static int positionOf(CallContext context, int point, Text text) {
    context.charge(text.length());
    for (int at = 0, position = 0; at < text.length(); at = text.afterCodePoint(at), position++) {
      if (text.codePointAt(at) == point) {
        return position;
      }
    }
    return -1;
  }

  /** Returns the code point at a zero-based position, or U+0000 if the string is too short. */
  private static int codePointAtPosition(int position, Text text) {
    int at = 0;
    for (int i = 0; i < position && at < text.length(); i++) {
      at = text.afterCodePoint(at);
    }
    return at < text.length() ? text.codePointAt(at) : 0;
  }
}
