package io.arrowraft.keys;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * TiKV's order-preserving encoding of byte strings. A string is cut into groups of eight bytes, the
 * last one padded with zeros; each group is followed by a marker, 0xFF minus the number of padding
 * bytes. The last group is always padded, if need be one of nothing else, so that no encoding is a
 * prefix of another and a version can follow a key without mixing with those of other keys:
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
   * Writes the encoding of a part of {@code plain} into {@code target}, which has {@link
   * #encodedLength} bytes of room from {@code at} on.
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

  /** Encodes a bound of a range, in which an empty key means "none" and stays empty. */
  public static byte[] encodeBound(Bytes key) {
    return key.isEmpty() ? key.toByteArray() : encode(key);
  }

  /** The encodings of the keys in a range. */
  public static KeyRange encode(KeyRange range) {
    return KeyRange.of(encodeBound(range.start()), encodeBound(range.end()));
  }

  /** How long the encoding of a string of {@code length} bytes is. */
  public static int encodedLength(int length) {
    return (length / GROUP + 1) * MARKED;
  }

  /**
   * Decodes what fills the first {@code length} bytes of {@code encoded}.
   *
   * @throws IllegalArgumentException if that is no encoding
   */
  public static Bytes decode(byte[] encoded, int length) {
    byte[] plain = new byte[decodedLength(encoded, length)];
    for (int at = 0, group = 0; at < plain.length; at += GROUP, group += MARKED) {
      System.arraycopy(encoded, group, plain, at, Math.min(GROUP, plain.length - at));
    }
    return Bytes.wrap(plain);
  }

  /**
   * The length of the string whose encoding fills the first {@code length} bytes.
   *
   * @throws IllegalArgumentException if they are no encoding
   */
  public static int decodedLength(byte[] encoded, int length) {
    if (length == 0 || endOf(encoded, length) != length) {
      throw new IllegalArgumentException(
          "not an encoded key: " + Bytes.copyOf(Arrays.copyOf(encoded, length)));
    }
    return claimedLength(encoded, length);
  }

  /** As {@link #decodedLength}, by the last marker alone and unchecked. */
  public static int claimedLength(byte[] encoded, int length) {
    return length / MARKED * GROUP - (FULL - (encoded[length - 1] & 0xFF));
  }

  /**
   * Where the encoding ends that {@code key} begins with, or -1 if it begins with none.
   *
   * @param length how many bytes of {@code key} count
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
   * The key that a stored key belongs to: cut where its encoding ends, so that whatever follows (a
   * version's timestamp) can never be divided from it. What begins with no encoding stays as it is.
   */
  public static byte[] withoutSuffix(byte[] key) {
    int end = endOf(key, key.length);
    return end < 0 || end == key.length ? key : Arrays.copyOf(key, end);
  }

  /**
   * The smallest key whose encoding is not below {@code bound}: the key itself for a whole
   * encoding; but a bound may be any bytes, as a split of raw data makes it.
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
      // Zeros at the end are padding as far as anybody can tell, and a padded key is the smaller.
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

  /** Whether {@code key} is the whole encoding of some string. */
  public static boolean isEncoded(byte[] key) {
    return key.length > 0 && endOf(key, key.length) == key.length;
  }

  /**
   * The bound that divides encoded keys as {@code bound} does, and is an encoding itself: the first
   * one from there on. Empty stays empty.
   */
  public static Bytes encodedBound(Bytes bound) {
    return bound.isEmpty() || isEncoded(bound.unsafeArray())
        ? bound
        : Bytes.wrap(encode(lowerBound(bound)));
  }

  /**
   * A bound that divides the neighbours {@code before} and {@code key}: an encoding where one lies
   * between them, else {@code key}. Texts that are alike in their first eight bytes have none.
   */
  public static byte[] boundBetween(byte[] before, byte[] key) {
    if (isEncoded(key)) {
      return key;
    }
    byte[] encoded = encodedBound(Bytes.wrap(before).next()).unsafeArray();
    return Arrays.compareUnsigned(encoded, key) <= 0 ? encoded : key;
  }

  /**
   * The offset behind the encoding that begins at {@code at}, whose padding is not looked at.
   *
   * @throws IllegalArgumentException if it does not end before {@code end}
   */
  public static int skip(ByteBuffer buffer, int at, int end) {
    for (int next = at + MARKED; next <= end; next += MARKED) {
      if ((buffer.get(next - 1) & 0xFF) != FULL) {
        return next;
      }
    }
    throw new IllegalArgumentException(
        "the byte string at byte " + at + " runs past the end, " + end);
  }

  /**
   * Decodes the encoding that begins at {@code at}.
   *
   * @throws IllegalArgumentException if there is none before {@code end}
   */
  public static byte[] decode(ByteBuffer buffer, int at, int end) {
    byte[] encoded = new byte[skip(buffer, at, end) - at];
    buffer.get(at, encoded);
    return decode(encoded, encoded.length).unsafeArray();
  }
}
