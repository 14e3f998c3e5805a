package io.arrowraft.function.text;

import io.arrowraft.function.CallContext;
import io.arrowraft.function.Scalar;
import io.arrowraft.function.Text;

/**
 * MySQL's {@code SOUNDEX}. Unlike the standard code, it has any length, and skips vowels before it
 * skips duplicates.
 */
public final class Soundex {
  private static final String DIGITS = "01230120022455012623010202";
  private static final int LENGTH_MIN = 4;

  /** MySQL treats all characters from this one on as letters. */
  private static final int FIRST_OTHER_LETTER = 0xC0;

  private Soundex() {}

  /** Returns a code that is equal for English words that sound alike. */
  @Scalar("mysql.soundex")
  public static Text soundex(CallContext context, Text text) {
    TextBuilder code = new TextBuilder(context, LENGTH_MIN);
    int length = 0;
    char last = '0';
    for (int at = 0; at < text.length(); at = text.afterCodePoint(at)) {
      int point = text.codePointAt(at);
      boolean isAscii = LetterCase.isAsciiLetter(point);
      int upper = isAscii ? point & ~0x20 : point;
      char digit = isAscii ? DIGITS.charAt(upper - 'A') : '0';
      if (length == 0 ? isAscii || point >= FIRST_OTHER_LETTER : digit != '0' && digit != last) {
        code.appendCodePoint(length++ == 0 ? upper : digit);
        last = digit;
      }
    }
    return length == 0 ? Text.EMPTY : code.repeat(Text.of("0"), LENGTH_MIN - length).build();
  }
}
