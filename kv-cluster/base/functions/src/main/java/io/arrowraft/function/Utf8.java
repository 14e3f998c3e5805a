package io.arrowraft.function;

/** UTF-8 decoding helpers. */
final class Utf8 {
  static final int LENGTH_BITS = 3;
  static final int LENGTH_MASK = (1 << LENGTH_BITS) - 1;

  private static final int REPLACEMENT = 0xFFFD << LENGTH_BITS;
  private static final Text ENCODED_REPLACEMENT = Text.of("\uFFFD");

  private Utf8() {}

  static boolean isValid(Text text) {
    for (int at = 0; at < text.length(); at = text.afterCodePoint(at)) {
      if (text.codePointAt(at) == REPLACEMENT >>> LENGTH_BITS
          && !text.matchesAt(at, ENCODED_REPLACEMENT)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns the length in bytes of a character with this leading byte. An invalid leading byte
   * counts as a one-byte character.
   */
  static int bytesOfCharacter(byte first) {
    int unsigned = first & 0xFF;
    if (unsigned < 0xC2 || unsigned > 0xF4) {
      return 1;
    }
    return unsigned < 0xE0 ? 2 : unsigned < 0xF0 ? 3 : 4;
  }

  /**
   * Decodes the UTF-8 sequence at a byte index. Returns the code point shifted left by {@link
   * #LENGTH_BITS}, with the sequence's length in bytes in the low bits. Malformed input is replaced
   * exactly as {@code new String(bytes, UTF_8)} does.
   */
  static int decode(Text text, int index) {
    int first = text.at(index) & 0xFF;
    int length = bytesOfCharacter((byte) first);
    if (length == 1) {
      return (first < 0x80 ? first << LENGTH_BITS : REPLACEMENT) | 1;
    }
    // The range of the second byte excludes overlong forms and values above U+10FFFF.
    int low = first == 0xE0 ? 0xA0 : first == 0xF0 ? 0x90 : 0x80;
    int high = first == 0xF4 ? 0x8F : 0xBF;
    int point = first & (0x7F >> length);
    for (int i = 1; i < length; i++) {
      int next = index + i < text.length() ? text.at(index + i) & 0xFF : 0;
      if (next < low || next > high) {
        return REPLACEMENT | i;
      }
      point = (point << 6) | (next & 0x3F);
      low = 0x80;
      high = 0xBF;
    }
    boolean surrogate = point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE;
    return (surrogate ? REPLACEMENT : point << LENGTH_BITS) | length;
  }
}
