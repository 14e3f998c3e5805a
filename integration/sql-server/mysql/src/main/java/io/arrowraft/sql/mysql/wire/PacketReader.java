package io.arrowraft.sql.mysql.wire;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/**
 * Reads packets. Each has a three-byte length and a sequence number, and a packet of the maximum
 * length is continued by the next one.
 */
public final class PacketReader {
  /** The maximum length of one packet on the wire. */
  static final int FRAGMENT_BYTES = 0xFF_FFFF;

  private static final int SMALL_BYTES = 16 * 1_024;

  /** The amount that is read and discarded so that a client can receive the error. */
  private static final long DISCARDED_BYTES_MAX = 1L << 30;

  /** A stream of bytes, with the contract of {@link InputStream#read(byte[], int, int)}. */
  @FunctionalInterface
  public interface Source {
    int read(byte[] target, int offset, int length) throws IOException;
  }

  private final Source source;
  private final ConnectionMemory memory;
  private final byte[] small = new byte[SMALL_BYTES];
  private byte[] buffer = small;
  private final byte[] header = new byte[4];
  private int sequence;

  /** The bytes of the current fragment that have not been read. */
  private int unread;

  private boolean continued;

  public PacketReader(Source source, ConnectionMemory memory) {
    this.source = source;
    this.memory = memory;
  }

  /**
   * Reads a payload, which is valid until the next call.
   *
   * @param expectedSequence the sequence number of its first packet
   * @throws SqlException if it is out of order or too large, or if memory is exhausted
   */
  public Payload read(int expectedSequence, int bytesMax) throws IOException {
    replaceBuffer(small);
    sequence = expectedSequence;
    int size = 0;
    do {
      readHeader();
      if (unread > bytesMax - size) {
        throw SqlError.PACKET_TOO_LARGE.exception(
            "Got a packet bigger than 'max_allowed_packet' bytes (%d). Send less data at a time,"
                + " or raise the setting mysql.max-allowed-packet.",
            bytesMax);
      }
      while (unread > 0) {
        if (size == buffer.length) {
          grow((int) Math.min(2L * size, continued ? bytesMax : size + unread));
        }
        int length = Math.min(unread, buffer.length - size);
        readFully(buffer, size, length);
        size += length;
        unread -= length;
      }
    } while (continued);
    return new Payload(buffer, size);
  }

  /**
   * Discards the rest of a payload that {@link #read} rejected. Clients read a response only after
   * they have sent the whole request.
   */
  public void discardRest() throws IOException {
    replaceBuffer(small);
    for (long total = 0; total < DISCARDED_BYTES_MAX && (unread > 0 || continued); ) {
      if (unread == 0) {
        readHeader();
      }
      int length = Math.min(unread, small.length);
      readFully(small, 0, length);
      unread -= length;
      total += length;
    }
  }

  /** Returns the sequence number for the response. */
  public int nextSequence() {
    return sequence;
  }

  private void readHeader() throws IOException {
    readFully(header, 0, header.length);
    int expected = sequence & 0xFF;
    int actual = header[3] & 0xFF;
    sequence = actual + 1;
    if (actual != expected) {
      continued = false;
      throw SqlError.PACKETS_OUT_OF_ORDER.exception(
          "Got packet number %d instead of %d. Check that the client uses the MySQL protocol.",
          actual, expected);
    }
    unread = (header[0] & 0xFF) | (header[1] & 0xFF) << 8 | (header[2] & 0xFF) << 16;
    continued = unread == FRAGMENT_BYTES;
  }

  private void grow(int capacity) {
    memory.reserve(capacity);
    replaceBuffer(Arrays.copyOf(buffer, capacity));
  }

  private void replaceBuffer(byte[] replacement) {
    if (buffer.length > SMALL_BYTES) {
      memory.release(buffer.length);
    }
    buffer = replacement;
  }

  private void readFully(byte[] target, int offset, int length) throws IOException {
    for (int done = 0; done < length; ) {
      int count = source.read(target, offset + done, length - done);
      if (count < 0) {
        throw new EOFException("The client closed the connection");
      }
      done += count;
    }
  }
}
