package io.arrowraft.sql.parser.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;

/**
 * Decodes a statement without losing the raw bytes that MySQL drivers put into binary strings. A
 * byte that is not valid UTF-8 becomes an unpaired surrogate from U+DC80 to U+DCFF, as in Python's
 * {@code surrogateescape}. The lexer restores it.
 */
public final class SqlBytes {
  private static final int RAW = 0xDC00;

  private SqlBytes() {}

  /** Decodes the text of a statement. */
  public static String decode(byte[] bytes) {
    String text = new String(bytes, UTF_8);
    if (text.indexOf(0xFFFD) < 0) {
      return text;
    }
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharBuffer out = CharBuffer.allocate(bytes.length);
    CharsetDecoder decoder = UTF_8.newDecoder();
    while (decoder.decode(in, out, true).isError()) {
      out.put((char) (RAW | (in.get() & 0xFF)));
    }
    return out.flip().toString();
  }

  static boolean hasRawBytes(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (isRaw(text, i)) {
        return true;
      }
    }
    return false;
  }

  private static boolean isRaw(String text, int i) {
    return (text.charAt(i) & 0xFF80) == (RAW | 0x80)
        && (i == 0 || !Character.isHighSurrogate(text.charAt(i - 1)));
  }

  static byte[] encode(String text) {
    ByteArrayOutputStream out = new ByteArrayOutputStream(text.length());
    int run = 0;
    for (int i = 0; i < text.length(); i++) {
      if (isRaw(text, i)) {
        out.writeBytes(text.substring(run, i).getBytes(UTF_8));
        out.write(text.charAt(i));
        run = i + 1;
      }
    }
    out.writeBytes(text.substring(run).getBytes(UTF_8));
    return out.toByteArray();
  }
}
