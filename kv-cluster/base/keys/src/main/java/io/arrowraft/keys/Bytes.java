package io.arrowraft.keys;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/** An immutable byte string, compared as unsigned bytes. Represents keys at API boundaries. */
public final class Bytes implements Comparable<Bytes> {
  public static final Bytes EMPTY = new Bytes(new byte[0]);

  private final byte[] value;

  private Bytes(byte[] value) {
    this.value = value;
  }

  /** Returns a byte string that holds a copy of {@code value}. */
  public static Bytes copyOf(byte[] value) {
    return value.length == 0 ? EMPTY : new Bytes(value.clone());
  }

  /** Wraps {@code value} without copying it. The caller must not modify the array afterwards. */
  public static Bytes wrap(byte[] value) {
    return value.length == 0 ? EMPTY : new Bytes(value);
  }

  /** Returns the UTF-8 encoding of a string. */
  public static Bytes ofUtf8(String text) {
    return wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  public static Bytes ofHex(String hex) {
    return wrap(HexFormat.of().parseHex(hex));
  }

  public int length() {
    return value.length;
  }

  public boolean isEmpty() {
    return value.length == 0;
  }

  public byte at(int index) {
    return value[index];
  }

  /** Decodes the bytes as UTF-8. Malformed input becomes the replacement character U+FFFD. */
  public String toUtf8() {
    return new String(value, StandardCharsets.UTF_8);
  }

  /** Returns a copy of the bytes. */
  public byte[] toByteArray() {
    return value.clone();
  }

  /** Returns the backing array, for read-only use on hot paths. The caller must not modify it. */
  public byte[] unsafeArray() {
    return value;
  }

  /**
   * Returns the smallest byte string greater than this byte string: the same bytes followed by a
   * zero byte.
   */
  public Bytes next() {
    return new Bytes(Arrays.copyOf(value, value.length + 1));
  }

  public boolean startsWith(Bytes prefix) {
    return value.length >= prefix.value.length
        && Arrays.equals(value, 0, prefix.value.length, prefix.value, 0, prefix.value.length);
  }

  @Override
  public int compareTo(Bytes other) {
    return Arrays.compareUnsigned(value, other.value);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Bytes bytes && Arrays.equals(value, bytes.value);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(value);
  }

  /** Returns the bytes in upper-case hexadecimal, the format in which TiKV's tools print keys. */
  @Override
  public String toString() {
    return HexFormat.of().withUpperCase().formatHex(value);
  }
}
