package io.arrowraft.function.time;

import io.arrowraft.function.Text;

/** Writes the text of a date or time into an array whose capacity the caller has computed. */
final class DateWriter {
  private final byte[] bytes;
  private int length;

  DateWriter(int capacity) {
    bytes = new byte[capacity];
  }

  DateWriter put(int oneByte) {
    bytes[length++] = (byte) oneByte;
    return this;
  }

  DateWriter ascii(String word) {
    for (int i = 0; i < word.length(); i++) {
      put(word.charAt(i));
    }
    return this;
  }

  /** Writes a number with leading zeros up to a number of digits. */
  DateWriter number(long value, int digitsMin) {
    if (value < 0) {
      put('-');
    }
    int digits = 1;
    for (long rest = value / 10; rest != 0; rest /= 10) {
      digits++;
    }
    int start = length;
    length += Math.max(digits, digitsMin);
    long remaining = Math.abs(value);
    for (int at = length - 1; at >= start; at--) {
      bytes[at] = (byte) ('0' + remaining % 10);
      remaining /= 10;
    }
    return this;
  }

  Text toText() {
    return Text.wrap(bytes, 0, length);
  }
}
