package io.arrowraft.function.text;

import io.arrowraft.function.CallContext;
import io.arrowraft.function.Text;
import java.util.Arrays;

/** Builds the string or binary result of a call, and reserves the memory before it grows. */
public final class TextBuilder {
  /** An allocation of up to this size is too small to account for. */
  private static final int UNRESERVED_BYTES = 4096;

  private final CallContext context;
  private byte[] bytes;
  private int length;

  /** Creates a builder with an initial capacity in bytes. */
  public TextBuilder(CallContext context, long capacity) {
    this.context = context;
    reserve(context, capacity);
    bytes = new byte[Math.toIntExact(capacity)];
  }

  /** Accounts for allocating and filling an array. */
  static void reserve(CallContext context, long bytes) {
    if (bytes > UNRESERVED_BYTES) {
      context.reserve(bytes);
      context.charge(bytes);
    }
  }

  public TextBuilder append(Text text) {
    ensureCapacity(text.length());
    System.arraycopy(text.array(), text.offset(), bytes, length, text.length());
    length += text.length();
    return this;
  }

  /** Appends the low eight bits of a value. */
  public TextBuilder appendByte(int value) {
    ensureCapacity(1);
    bytes[length++] = (byte) value;
    return this;
  }

  public TextBuilder appendCodePoint(int codePoint) {
    if (codePoint < 0x80) {
      return appendByte(codePoint);
    }
    int size = codePoint < 0x800 ? 2 : codePoint < 0x10000 ? 3 : 4;
    appendByte((0xF00 >> size) | (codePoint >> (6 * (size - 1))));
    for (int shift = 6 * (size - 2); shift >= 0; shift -= 6) {
      appendByte(0x80 | ((codePoint >> shift) & 0x3F));
    }
    return this;
  }

  TextBuilder repeat(Text text, int count) {
    for (int i = 0; i < count && !text.isEmpty(); i++) {
      append(text);
    }
    return this;
  }

  private void ensureCapacity(int added) {
    if (added > bytes.length - length) {
      long capacity = Math.max((long) length + added, length + length / 2L);
      reserve(context, capacity - bytes.length);
      bytes = Arrays.copyOf(bytes, Math.toIntExact(capacity));
    }
  }

  public Text build() {
    return Text.wrap(bytes, 0, length);
  }
}
