package io.arrowraft.table.collation;

import java.util.function.IntConsumer;

/**
 * Reads and writes UTF-8 without allocating. Each byte of a malformed sequence is read as U+FFFD.
 */
final class CodePoints {
  static final int REPLACEMENT = 0xFFFD;

  private CodePoints() {}

  /** Returns the number of bytes of the code point at an index. */
  static int length(byte[] text, int at, int end) {
    int length = Integer.numberOfLeadingZeros(~text[at] << 24);
    if (length < 2 || length > 4 || at + length > end) {
      return 1;
    }
    for (int i = 1; i < length; i++) {
      if ((text[at + i] & 0xC0) != 0x80) {
        return 1;
      }
    }
    return length;
  }

  static int at(byte[] text, int at, int end) {
    if (text[at] >= 0) {
      return text[at];
    }
    int length = length(text, at, end);
    int codePoint = text[at] & (0x7F >> length);
    for (int i = 1; i < length; i++) {
      codePoint = (codePoint << 6) | (text[at + i] & 0x3F);
    }
    return length > 1 && codePoint <= Character.MAX_CODE_POINT ? codePoint : REPLACEMENT;
  }

  static void encode(int codePoint, IntConsumer bytes) {
    int length = codePoint < 0x80 ? 1 : codePoint < 0x800 ? 2 : codePoint < 0x10000 ? 3 : 4;
    int shift = 6 * (length - 1);
    bytes.accept(length == 1 ? codePoint : ((0xF00 >> length) | (codePoint >> shift)) & 0xFF);
    for (shift -= 6; shift >= 0; shift -= 6) {
      bytes.accept(0x80 | ((codePoint >> shift) & 0x3F));
    }
  }
}
