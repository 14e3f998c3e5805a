package io.arrowraft.sql.command.load;

import io.arrowraft.sql.error.SqlError;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/** Splits a file into records and fields by the rules of {@code LOAD DATA}. */
final class RecordReader {
  private static final int END = -1;
  private static final byte[] NULL_WORD = {'N', 'U', 'L', 'L'};

  private final RecordFormat format;
  private final Supplier<byte[]> chunks;
  private final long recordBytesMax;
  private final ByteArrayOutputStream field = new ByteArrayOutputStream();
  private byte[] buffer = {};
  private int position;
  private long recordBytes;
  private boolean lineEnded;

  /**
   * @param chunks returns an empty array at the end of the file
   */
  RecordReader(RecordFormat format, Supplier<byte[]> chunks, long recordBytesMax) {
    this.format = format;
    this.chunks = chunks;
    this.recordBytesMax = recordBytesMax;
  }

  /** Skips a line, without regard to quotes. Returns false at the end of the file. */
  boolean skipLine() {
    while (!accept(format.lineEnd)) {
      int next = take();
      if (next == END) {
        return false;
      } else if (next == format.escape) {
        take();
      }
    }
    return true;
  }

  /** Returns up to {@code fieldsMax} fields, with null for NULL, or null after the last record. */
  List<byte[]> next(int fieldsMax) {
    while (!accept(format.lineStart)) {
      if (take() == END) {
        return null;
      }
    }
    if (peek(0) == END) {
      return null;
    }
    List<byte[]> fields = new ArrayList<>();
    recordBytes = 0;
    lineEnded = false;
    while (!lineEnded) {
      byte[] value = field();
      if (fields.size() < fieldsMax) {
        fields.add(value);
      }
    }
    return fields;
  }

  private byte[] field() {
    field.reset();
    boolean quoted = peek(0) == format.quote;
    position += quoted ? 1 : 0;
    boolean escapedNull = false;
    while (quoted || !acceptTerminator()) {
      int next = take();
      if (next == END) {
        // The quote was never closed, so it is part of the value.
        lineEnded = true;
        byte[] rest = field.toByteArray();
        field.reset();
        field.write(format.quote);
        field.writeBytes(rest);
        break;
      } else if (next == format.quote && peek(0) == next && (quoted || next == format.escape)) {
        position++;
      } else if (next == format.quote && quoted && acceptTerminator()) {
        break;
      } else if (next == format.escape && next != format.quote && peek(0) != END) {
        escapedNull |= peek(0) == 'N';
        next = unescape(take());
      }
      if (++recordBytes > recordBytesMax) {
        throw SqlError.PACKET_TOO_LARGE.exception(
            "A record of the file has more than %d bytes. Check the FIELDS and LINES clauses.",
            recordBytesMax);
      }
      field.write(next);
    }
    byte[] value = field.toByteArray();
    boolean isWord =
        !quoted && format.quote != RecordFormat.NONE && Arrays.equals(value, NULL_WORD);
    return isWord || (escapedNull && value.length == 1) ? null : value;
  }

  private static int unescape(int escaped) {
    return switch (escaped) {
      case '0' -> 0;
      case 'b' -> '\b';
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      case 'Z' -> '\032';
      default -> escaped;
    };
  }

  private boolean acceptTerminator() {
    lineEnded = peek(0) == END || accept(format.lineEnd);
    return lineEnded || accept(format.fieldEnd);
  }

  private boolean accept(byte[] expected) {
    for (int i = 0; i < expected.length; i++) {
      if (peek(i) != Byte.toUnsignedInt(expected[i])) {
        return false;
      }
    }
    position += expected.length;
    return true;
  }

  private int take() {
    int next = peek(0);
    position += next == END ? 0 : 1;
    return next;
  }

  private int peek(int ahead) {
    while (position + ahead >= buffer.length) {
      byte[] more = chunks.get();
      if (more.length == 0) {
        return END;
      }
      int kept = buffer.length - position;
      buffer = Arrays.copyOfRange(buffer, position, buffer.length + more.length);
      System.arraycopy(more, 0, buffer, kept, more.length);
      position = 0;
    }
    return Byte.toUnsignedInt(buffer[position + ahead]);
  }
}
