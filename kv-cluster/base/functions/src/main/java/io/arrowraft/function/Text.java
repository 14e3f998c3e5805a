package io.arrowraft.function;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A read-only slice of a byte array that holds a UTF-8 string. Indexes and lengths count bytes
 * unless a method says otherwise. The bytes may be malformed, as those of Spark's strings may be.
 *
 * <p>The caller of a function may reuse the array of an argument for the next row. A function may
 * return a slice of an argument, but must {@link #copy} a value that it keeps.
 */
public final class Text implements Comparable<Text> {
  /** The string without characters. */
  public static final Text EMPTY = of("");

  private static final VarHandle WORDS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long HIGH_BITS = 0x8080808080808080L;
  private static final int EXCERPT_CHARACTERS = 60;

  private final byte[] array;
  private final int offset;
  private final int length;

  private Text(byte[] array, int offset, int length) {
    this.array = array;
    this.offset = offset;
    this.length = length;
  }

  /** Encodes a string. */
  public static Text of(String text) {
    return wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Wraps an array without copying it. */
  public static Text wrap(byte[] array) {
    return new Text(array, 0, array.length);
  }

  /** Wraps a range of an array without copying it. */
  public static Text wrap(byte[] array, int offset, int length) {
    Objects.checkFromIndexSize(offset, length, array.length);
    return new Text(array, offset, length);
  }

  /** Returns the underlying array, in which the string starts at {@link #offset}. */
  public byte[] array() {
    return array;
  }

  /** Returns the index of the first byte in {@link #array}. */
  public int offset() {
    return offset;
  }

  /** Returns the number of bytes. */
  public int length() {
    return length;
  }

  /** Returns whether the string has no bytes. */
  public boolean isEmpty() {
    return length == 0;
  }

  /** Returns the byte at an index, which must be less than {@link #length}. */
  public byte at(int index) {
    return array[offset + index];
  }

  /** Returns the bytes from {@code from} to {@code to}, exclusive, without copying them. */
  public Text slice(int from, int to) {
    Objects.checkFromToIndex(from, to, length);
    return new Text(array, offset + from, to - from);
  }

  /** Returns the bytes in a new array. */
  public byte[] toBytes() {
    return Arrays.copyOfRange(array, offset, offset + length);
  }

  /** Returns an equal string that has its own array. */
  public Text copy() {
    return wrap(toBytes());
  }

  /** Returns whether all bytes are ASCII, so that each is a character. */
  public boolean isAscii() {
    int at = 0;
    while (hasAsciiWordAt(at)) {
      at += Long.BYTES;
    }
    while (at < length && at(at) >= 0) {
      at++;
    }
    return at == length;
  }

  private boolean hasAsciiWordAt(int index) {
    return length - index >= Long.BYTES
        && ((long) WORDS.get(array, offset + index) & HIGH_BITS) == 0;
  }

  /** Returns whether the bytes are well-formed UTF-8. */
  public boolean isValid() {
    return isAscii() || Utf8.isValid(this);
  }

  /** Returns the number of characters, as {@link #afterCharacter} delimits them. */
  public int characters() {
    int characters = 0;
    for (int at = 0; at < length; ) {
      boolean ascii = hasAsciiWordAt(at);
      characters += ascii ? Long.BYTES : 1;
      at = ascii ? at + Long.BYTES : afterCharacter(at);
    }
    return characters;
  }

  /**
   * Returns the index after the character that starts at an index. As in Spark, the first byte
   * alone determines the length, even if the sequence is malformed.
   */
  public int afterCharacter(int index) {
    return Math.min(length, index + Utf8.bytesOfCharacter(at(index)));
  }

  /** Returns the index that is a number of characters after another, at most {@link #length}. */
  public int skip(int from, long characters) {
    int at = from;
    for (long left = characters; left > 0 && at < length; ) {
      boolean ascii = left >= Long.BYTES && hasAsciiWordAt(at);
      left -= ascii ? Long.BYTES : 1;
      at = ascii ? at + Long.BYTES : afterCharacter(at);
    }
    return Math.min(at, length);
  }

  /** Returns the code point that starts at an index, or U+FFFD for a malformed sequence. */
  public int codePointAt(int index) {
    return Utf8.decode(this, index) >>> Utf8.LENGTH_BITS;
  }

  /** Returns the index after the code point, or the malformed sequence, that starts at an index. */
  public int afterCodePoint(int index) {
    return index + (Utf8.decode(this, index) & Utf8.LENGTH_MASK);
  }

  /**
   * Returns the start of the code point that ends at an index. A stray continuation byte counts as
   * a code point.
   */
  public int beforeCodePoint(int index) {
    int start = index - 1;
    while (start > Math.max(0, index - 4) && (at(start) & 0xC0) == 0x80) {
      start--;
    }
    return afterCodePoint(start) == index ? start : index - 1;
  }

  /** Returns whether another string occurs at an index, which may be out of range. */
  public boolean matchesAt(int index, Text other) {
    return index >= 0
        && index <= length - other.length
        && Arrays.equals(
            array,
            offset + index,
            offset + index + other.length,
            other.array,
            other.offset,
            other.offset + other.length);
  }

  /** Returns the start of the string, for an error message. */
  public String excerpt() {
    int end = skip(0, EXCERPT_CHARACTERS);
    return slice(0, end) + (end < length ? "..." : "");
  }

  /** Compares the unsigned bytes, which orders valid strings by code point. */
  @Override
  public int compareTo(Text other) {
    return Arrays.compareUnsigned(
        array, offset, offset + length, other.array, other.offset, other.offset + other.length);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Text text && length == text.length && matchesAt(0, text);
  }

  @Override
  public int hashCode() {
    int hash = 1;
    for (int i = 0; i < length; i++) {
      hash = 31 * hash + at(i);
    }
    return hash;
  }

  /** Decodes the string, and replaces malformed sequences with U+FFFD. */
  @Override
  public String toString() {
    return new String(array, offset, length, StandardCharsets.UTF_8);
  }
}
