package io.arrowraft.keys;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * TiKV's order-preserving encoding of byte strings. A string is split into groups of eight bytes,
 * and the last group is padded with zeros. Each group is followed by a marker byte: 0xFF minus the
 * number of padding bytes.
 *
 * <p>The last group always contains padding, even if that requires an extra group. As a result no
 * encoding is a prefix of another, and the versions appended to one key never interleave with the
 * versions of another key.
 *
 * <pre>
 * ""         00 00 00 00 00 00 00 00 F7
 * "abc"      61 62 63 00 00 00 00 00 FA
 * "abcdefgh" 61 62 63 64 65 66 67 68 FF 00 00 00 00 00 00 00 00 F7
 * </pre>
 */
public final class Memcomparable {
  private static final int GROUP = 8;
  private static final int MARKED = GROUP + 1;
  private static final int FULL = 0xFF;

  private Memcomparable() {}

  public static byte[] encode(Bytes key) {
    byte[] plain = key.unsafeArray();
    byte[] encoded = new byte[encodedLength(plain.length)];
    encode(plain, 0, plain.length, encoded, 0);
    return encoded;
  }

  /**
   * Encodes a slice of {@code plain} into {@code target}, which must have {@link #encodedLength}
   * bytes available at offset {@code at}.
   */
  public static void encode(byte[] plain, int from, int count, byte[] target, int at) {
    int to = at;
    for (int done = 0; done <= count; done += GROUP) {
      int present = Math.min(GROUP, count - done);
      System.arraycopy(plain, from + done, target, to, present);
      Arrays.fill(target, to + present, to + GROUP, (byte) 0);
      target[to + GROUP] = (byte) (FULL - (GROUP - present));
      to += MARKED;
    }
  }

  /** Encodes a range boundary. An empty key means "unbounded" and stays empty. */
  public static byte[] encodeBound(Bytes key) {
    return key.isEmpty() ? key.toByteArray() : encode(key);
  }

  /** Encodes both boundaries of a range. */
  public static KeyRange encode(KeyRange range) {
    return KeyRange.of(encodeBound(range.start()), encodeBound(range.end()));
  }

  /** Returns the encoded length of a string of {@code length} bytes. */
  public static int encodedLength(int length) {
    return (length / GROUP + 1) * MARKED;
  }

  /**
   * Decodes the first {@code length} bytes of {@code encoded}.
   *
   * @throws IllegalArgumentException if these bytes are not exactly one valid encoding
   */
  public static Bytes decode(byte[] encoded, int length) {
    byte[] plain = new byte[decodedLength(encoded, length)];
    for (int at = 0, group = 0; at < plain.length; at += GROUP, group += MARKED) {
      System.arraycopy(encoded, group, plain, at, Math.min(GROUP, plain.length - at));
    }
    return Bytes.wrap(plain);
  }

  /**
   * Returns the decoded length of the first {@code length} bytes of {@code encoded}.
   *
   * @throws IllegalArgumentException if these bytes are not exactly one valid encoding
   */
  public static int decodedLength(byte[] encoded, int length) {
    if (length == 0 || endOf(encoded, length) != length) {
      throw new IllegalArgumentException(
          "Not a memcomparable key: " + Bytes.copyOf(Arrays.copyOf(encoded, length)));
    }
    return uncheckedDecodedLength(encoded, length);
  }

  /**
   * Like {@link #decodedLength}, but reads only the last marker and does not validate the encoding.
   */
  public static int uncheckedDecodedLength(byte[] encoded, int length) {
    return length / MARKED * GROUP - (FULL - (encoded[length - 1] & 0xFF));
  }

  /**
   * Returns the end offset of the encoding at the start of {@code key}, or -1 if {@code key} does
   * not start with a valid encoding.
   *
   * @param length number of bytes of {@code key} to examine
   */
  private static int endOf(byte[] key, int length) {
    for (int group = 0; group + MARKED <= length; group += MARKED) {
      int padding = FULL - (key[group + GROUP] & 0xFF);
      if (padding > 0) {
        return padding <= GROUP && isZero(key, group + GROUP - padding, group + GROUP)
            ? group + MARKED
            : -1;
      }
    }
    return -1;
  }

  private static boolean isZero(byte[] bytes, int from, int to) {
    for (int at = from; at < to; at++) {
      if (bytes[at] != 0) {
        return false;
      }
    }
    return true;
  }

  /**
   * Strips the suffix (a version's timestamp) that follows the encoded part of a stored key. Used
   * as a boundary, the result never separates a key from its versions. A key that does not start
   * with a valid encoding is returned unchanged.
   */
  public static byte[] withoutSuffix(byte[] key) {
    int end = endOf(key, key.length);
    return end < 0 || end == key.length ? key : Arrays.copyOf(key, end);
  }

  /**
   * Returns the smallest key whose encoding is greater than or equal to {@code bound}. If {@code
   * bound} is a complete encoding, this is the decoded key. The bound may also be arbitrary bytes,
   * such as a split key of raw data.
   */
  public static Bytes lowerBound(Bytes bound) {
    byte[] source = bound.unsafeArray();
    byte[] plain = new byte[source.length];
    int length = 0;
    for (int at = 0; at < source.length; at += MARKED) {
      int available = Math.min(GROUP, source.length - at);
      System.arraycopy(source, at, plain, length, available);
      boolean hasMarker = at + GROUP < source.length;
      int marker = hasMarker ? source[at + GROUP] & 0xFF : 0;
      if (marker == FULL) {
        length += GROUP;
        continue;
      }
      // Trailing zero bytes of the bound look the same as padding. The shorter key, in which they
      // are padding, sorts first, so drop them.
      int needed = available;
      while (needed > 0 && source[at + needed - 1] == 0) {
        needed--;
      }
      int marked = marker - (FULL - GROUP);
      boolean endsBelow = marked >= needed && at + MARKED < source.length;
      length += Math.max(needed, endsBelow ? marked + 1 : marked);
      break;
    }
    return Bytes.wrap(Arrays.copyOf(plain, length));
  }

  /** Returns whether {@code key} is exactly one valid encoding. */
  public static boolean isEncoded(byte[] key) {
    return key.length > 0 && endOf(key, key.length) == key.length;
  }

  /**
   * Returns the smallest valid encoding greater than or equal to {@code bound}. It partitions
   * encoded keys in the same way as {@code bound}. An empty bound stays empty.
   */
  public static Bytes encodedBound(Bytes bound) {
    return bound.isEmpty() || isEncoded(bound.unsafeArray())
        ? bound
        : Bytes.wrap(encode(lowerBound(bound)));
  }

  /**
   * Returns a boundary that separates the adjacent keys {@code before} and {@code key}. If a valid
   * encoding lies between them, it is returned; otherwise {@code key} is returned. No valid
   * encoding lies between two unencoded keys that share their first eight bytes.
   */
  public static byte[] boundBetween(byte[] before, byte[] key) {
    if (isEncoded(key)) {
      return key;
    }
    byte[] encoded = encodedBound(Bytes.wrap(before).next()).unsafeArray();
    return Arrays.compareUnsigned(encoded, key) <= 0 ? encoded : key;
  }

  /**
   * Returns the offset just past the encoding that starts at {@code at}. Does not validate the
   * padding.
   *
   * @throws IllegalArgumentException if the encoding extends past {@code end}
   */
  public static int skip(ByteBuffer buffer, int at, int end) {
    for (int next = at + MARKED; next <= end; next += MARKED) {
      if ((buffer.get(next - 1) & 0xFF) != FULL) {
        return next;
      }
    }
    throw new IllegalArgumentException(
        "The encoded byte string at offset " + at + " extends past the end at offset " + end);
  }

  /**
   * Decodes the encoding that starts at {@code at}.
   *
   * @throws IllegalArgumentException if the encoding is invalid or extends past {@code end}
   */
  public static byte[] decode(ByteBuffer buffer, int at, int end) {
    byte[] encoded = new byte[skip(buffer, at, end) - at];
    buffer.get(at, encoded);
    return decode(encoded, encoded.length).unsafeArray();
  }
}
