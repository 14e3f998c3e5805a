package io.arrowraft.function.text;

import io.arrowraft.function.CallContext;
import io.arrowraft.function.Scalar;
import io.arrowraft.function.Text;

/** Removes spaces or other characters from the ends of strings. */
public final class Trims {
  private static final Text SPACE = Text.of(" ");

  /** The ends from which characters are removed. */
  public enum Side {
    LEADING,
    TRAILING,
    BOTH
  }

  private Trims() {}

  /** Removes leading and trailing spaces. */
  @Scalar("trim")
  public static Text trim(Text text) {
    return trimRepeated(text, SPACE, Side.BOTH);
  }

  /** Removes the leading and trailing characters that occur in another string. */
  @Scalar("trim")
  public static Text trim(CallContext context, Text text, Text characters) {
    return rtrim(context, ltrim(context, text, characters), characters);
  }

  /** Removes leading spaces. */
  @Scalar("ltrim")
  public static Text ltrim(Text text) {
    return trimRepeated(text, SPACE, Side.LEADING);
  }

  /** Removes the leading characters that occur in another string. */
  @Scalar("ltrim")
  public static Text ltrim(CallContext context, Text text, Text characters) {
    int from = 0;
    while (from < text.length() && occurs(context, text.codePointAt(from), characters)) {
      from = text.afterCodePoint(from);
    }
    return text.slice(from, text.length());
  }

  /** Removes trailing spaces. */
  @Scalar("rtrim")
  public static Text rtrim(Text text) {
    return trimRepeated(text, SPACE, Side.TRAILING);
  }

  /** Removes the trailing characters that occur in another string. */
  @Scalar("rtrim")
  public static Text rtrim(CallContext context, Text text, Text characters) {
    int to = text.length();
    while (to > 0 && occurs(context, text.codePointAt(text.beforeCodePoint(to)), characters)) {
      to = text.beforeCodePoint(to);
    }
    return text.slice(0, to);
  }

  private static boolean occurs(CallContext context, int codePoint, Text characters) {
    return Translate.positionOf(context, codePoint, characters) >= 0;
  }

  /** Removes repetitions of a whole string. {@code TRIM('ab' FROM 'abba')} is {@code 'ba'}. */
  @Scalar("mysql.trim")
  public static Text trimRepeated(Text text, Text removed, Side side) {
    int step = removed.length();
    int from = 0;
    int to = text.length();
    while (side != Side.TRAILING && step > 0 && text.matchesAt(from, removed)) {
      from += step;
    }
    while (side != Side.LEADING
        && step > 0
        && to - step >= from
        && text.matchesAt(to - step, removed)) {
      to -= step;
    }
    return text.slice(from, to);
  }
}
