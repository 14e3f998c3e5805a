package io.arrowraft.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.Reader;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.file.Path;

/** A UTF-8 file that is being read. */
final class TextFile implements Closeable {
  private static final int BYTE_ORDER_MARK = 0xFEFF;

  /**
   * Replaces invalid bytes. The decoder reads ahead, so its own exception would have no line
   * number. Valid input never decodes to an unpaired surrogate.
   */
  private static final char INVALID = 0xDC00;

  private final FileChannel channel;
  private final BufferedReader reader;

  TextFile(Path file) throws IOException {
    channel = FileChannel.open(file);
    CharsetDecoder decoder =
        UTF_8.newDecoder().onMalformedInput(CodingErrorAction.REPLACE).replaceWith("" + INVALID);
    reader = new BufferedReader(Channels.newReader(channel, decoder, -1));
    reader.mark(1);
    if (reader.read() != BYTE_ORDER_MARK) {
      reader.reset();
    }
  }

  BufferedReader reader() {
    return reader;
  }

  /** Returns a reader of the text that is followed by one more line. */
  Reader followedBy(char lastLine) {
    return new Reader() {
      private char previous = '\n';
      private boolean ended;

      @Override
      public int read(char[] buffer, int offset, int length) throws IOException {
        int count = ended ? -1 : reader.read(buffer, offset, length);
        if (count < 0 && !ended) {
          ended = previous == '\n' || previous == '\r';
          buffer[offset] = ended ? lastLine : '\n';
          count = 1;
        }
        previous = count > 0 ? buffer[offset + count - 1] : previous;
        return count;
      }

      @Override
      public void close() throws IOException {
        reader.close();
      }
    };
  }

  /** Fails if text from this file was not valid UTF-8. */
  static String requireValid(String text) {
    if (text != null && text.indexOf(INVALID) >= 0 && !UTF_8.newEncoder().canEncode(text)) {
      throw new IllegalArgumentException("The text is not UTF-8. Convert the file with iconv.");
    }
    return text;
  }

  double progress() throws IOException {
    return channel.isOpen() ? (double) channel.position() / Math.max(1, channel.size()) : 1;
  }

  @Override
  public void close() throws IOException {
    reader.close();
  }
}
