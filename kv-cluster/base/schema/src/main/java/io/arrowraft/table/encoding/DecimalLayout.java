package io.arrowraft.table.encoding;

import io.arrowraft.table.error.CorruptRowException;
import io.arrowraft.table.error.ValueException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Encodes and decodes MySQL's binary decimal format for one precision and scale. Each group of nine
 * digits takes four bytes, and a shorter group takes as few bytes as possible. Groups are
 * big-endian, with the integer digits first. All bits of a negative number are inverted, and the
 * top bit is flipped so that byte order matches numeric order.
 *
 * <p>In keys and values, the digits are preceded by two bytes that hold the precision and the
 * scale.
 */
public final class DecimalLayout {
  /** The most digits that a column can have; the layout itself allows more. */
  public static final int COLUMN_PRECISION_MAX = 38;

  private static final int DIGITS_PER_WORD = 9;
  private static final int LONG_DIGITS_MAX = 18;
  private static final int WORD_BASE = 1_000_000_000;
  private static final int[] BYTES_OF_DIGITS = {0, 1, 1, 2, 2, 3, 3, 4, 4, 4};
  private static final int[] POWERS = {
    1, 10, 100, 1000, 10_000, 100_000, 1_000_000, 10_000_000, 100_000_000, WORD_BASE
  };
  private static final BigInteger BIG_BASE = BigInteger.valueOf(WORD_BASE);

  /** The maximum precision that MySQL's format supports. */
  static final int PRECISION_MAX = 65;

  /** All layouts, by precision and scale. One is needed for every value that is written. */
  private static final DecimalLayout[][] LAYOUTS = new DecimalLayout[PRECISION_MAX + 1][];

  static {
    for (int precision = 1; precision <= PRECISION_MAX; precision++) {
      LAYOUTS[precision] = new DecimalLayout[precision + 1];
      for (int scale = 0; scale <= precision; scale++) {
        LAYOUTS[precision][scale] = new DecimalLayout(precision, scale);
      }
    }
  }

  private final int precision;
  private final int scale;
  private final int leadingDigits;
  private final int integerWords;
  private final int fractionWords;
  private final int trailingDigits;
  private final int size;

  private DecimalLayout(int precision, int scale) {
    this.precision = precision;
    this.scale = scale;
    int integerDigits = precision - scale;
    leadingDigits = integerDigits % DIGITS_PER_WORD;
    integerWords = integerDigits / DIGITS_PER_WORD;
    fractionWords = scale / DIGITS_PER_WORD;
    trailingDigits = scale % DIGITS_PER_WORD;
    size =
        BYTES_OF_DIGITS[leadingDigits]
            + 4 * (integerWords + fractionWords)
            + BYTES_OF_DIGITS[trailingDigits];
  }

  /**
   * Returns the layout for a precision and scale. Throws {@link CorruptRowException} if the format
   * does not support them.
   */
  public static DecimalLayout of(int precision, int scale) {
    if (precision < 1 || precision > PRECISION_MAX || scale < 0 || scale > precision) {
      throw new CorruptRowException(
          "Invalid decimal precision " + precision + " and scale " + scale);
    }
    return LAYOUTS[precision][scale];
  }

  public int precision() {
    return precision;
  }

  public int scale() {
    return scale;
  }

  /** Returns the size of the digits in bytes, excluding the precision and scale bytes. */
  public int size() {
    return size;
  }

  /**
   * Returns whether the precision is at most 18 digits, so that every unscaled value fits in a
   * long.
   */
  public boolean fitsLong() {
    return precision <= LONG_DIGITS_MAX;
  }

  /**
   * Reads the unscaled value at {@code at}, which points just past the precision and scale.
   * Requires {@link #fitsLong()}. The caller must have checked that {@link #size()} bytes are
   * available.
   */
  public long readUnscaled(ByteBuffer buffer, int at) {
    if (size <= Long.BYTES && at + Long.BYTES <= buffer.limit()) {
      return readWithinOneWord(buffer, at);
    }
    long mask = buffer.get(at) < 0 ? 0 : -1L;
    int position = at;
    long value = 0;
    int width = BYTES_OF_DIGITS[leadingDigits];
    if (width > 0) {
      value = word(buffer, position, width, mask, position == at);
      position += width;
    }
    for (int i = integerWords + fractionWords; i > 0; i--) {
      value = value * WORD_BASE + word(buffer, position, 4, mask, position == at);
      position += 4;
    }
    width = BYTES_OF_DIGITS[trailingDigits];
    if (width > 0) {
      value = value * POWERS[trailingDigits] + word(buffer, position, width, mask, position == at);
    }
    return (value ^ mask) - mask;
  }

  /** Reads all digits with a single 64-bit load, shifting out the bytes that follow the number. */
  private long readWithinOneWord(ByteBuffer buffer, int at) {
    long raw = buffer.getLong(at);
    if (buffer.order() == ByteOrder.LITTLE_ENDIAN) {
      raw = Long.reverseBytes(raw);
    }
    // With the top bit flipped back, an arithmetic shift leaves the sign in all upper bits.
    raw = (raw ^ Long.MIN_VALUE) >> (Long.SIZE - 8 * size);
    long mask = raw >> (Long.SIZE - 1);
    raw ^= mask;
    int shift = 8 * (size - BYTES_OF_DIGITS[leadingDigits]);
    long value = shift == Long.SIZE ? 0 : raw >>> shift;
    for (int i = integerWords + fractionWords; i > 0; i--) {
      shift -= 32;
      value = value * WORD_BASE + (raw >>> shift & 0xFFFFFFFFL);
    }
    if (trailingDigits > 0) {
      value = value * POWERS[trailingDigits] + (raw & (1L << shift) - 1);
    }
    return (value ^ mask) - mask;
  }

  /**
   * Reads an unscaled value of up to 38 digits into {@code target}: the low 64 bits at {@code
   * slot}, and the high 64 bits at {@code slot + 1}.
   */
  public void readUnscaled128(ByteBuffer buffer, int at, long[] target, int slot) {
    if (precision > COLUMN_PRECISION_MAX) {
      throw new CorruptRowException(
          "A decimal with " + precision + " digits does not fit in 128 bits");
    }
    long mask = buffer.get(at) < 0 ? 0 : -1L;
    int position = at;
    long low = 0;
    long high = 0;
    int steps = integerWords + fractionWords + 2;
    for (int step = 0; step < steps; step++) {
      int digits = step == 0 ? leadingDigits : step == steps - 1 ? trailingDigits : DIGITS_PER_WORD;
      int width = BYTES_OF_DIGITS[digits];
      if (width == 0) {
        continue;
      }
      int word = word(buffer, position, width, mask, position == at);
      position += width;
      // 128-bit value * power + word, with a power below 2^30.
      long power = POWERS[digits];
      long lowPart = (low & 0xFFFFFFFFL) * power + word;
      long midPart = (low >>> 32) * power + (lowPart >>> 32);
      low = midPart << 32 | (lowPart & 0xFFFFFFFFL);
      high = high * power + (midPart >>> 32);
    }
    if (mask != 0) {
      low = -low;
      high = ~high + (low == 0 ? 1 : 0);
    }
    target[slot] = low;
    target[slot + 1] = high;
  }

  /** Reads the value at {@code at}, which points just past the precision and scale. */
  public BigDecimal read(ByteBuffer buffer, int at) {
    if (fitsLong()) {
      return BigDecimal.valueOf(readUnscaled(buffer, at), scale);
    }
    long mask = buffer.get(at) < 0 ? 0 : -1L;
    int position = at;
    BigInteger value = BigInteger.ZERO;
    int steps = integerWords + fractionWords + 2;
    for (int step = 0; step < steps; step++) {
      int digits = step == 0 ? leadingDigits : step == steps - 1 ? trailingDigits : DIGITS_PER_WORD;
      int width = BYTES_OF_DIGITS[digits];
      if (width > 0) {
        int word = word(buffer, position, width, mask, position == at);
        value = value.multiply(BigInteger.valueOf(POWERS[digits])).add(BigInteger.valueOf(word));
        position += width;
      }
    }
    return new BigDecimal(mask == 0 ? value : value.negate(), scale);
  }

  private static int word(ByteBuffer buffer, int at, int width, long mask, boolean first) {
    int raw = 0;
    for (int i = 0; i < width; i++) {
      raw = raw << 8 | (buffer.get(at + i) & 0xFF);
    }
    if (first) {
      raw ^= 0x80 << (8 * (width - 1));
    }
    int bits = width == 4 ? -1 : (1 << (8 * width)) - 1;
    return (raw ^ (int) mask) & bits;
  }

  /** Like {@link #write(BigInteger, byte[], int)}, but avoids a BigInteger for up to 18 digits. */
  public int write(BigDecimal value, byte[] target, int at) {
    BigDecimal scaled = value.setScale(scale);
    return scaled.precision() <= LONG_DIGITS_MAX
        ? write(scaled.scaleByPowerOfTen(scale).longValue(), target, at)
        : write(scaled.unscaledValue(), target, at);
  }

  /**
   * Writes the precision, the scale and the digits, and returns the end offset.
   *
   * @param unscaled the unscaled value; more than {@link #precision()} digits cause a {@link
   *     ValueException}
   */
  int write(BigInteger unscaled, byte[] target, int at) {
    if (fitsLong() && unscaled.bitLength() < Long.SIZE - 1) {
      return write(unscaled.longValue(), target, at);
    }
    BigInteger rest = unscaled.abs();
    int end = begin(target, at);
    int position = end;
    int steps = integerWords + fractionWords + 2;
    for (int step = steps - 1; step >= 0; step--) {
      int digits = step == 0 ? leadingDigits : step == steps - 1 ? trailingDigits : DIGITS_PER_WORD;
      BigInteger[] parts =
          rest.divideAndRemainder(
              digits == DIGITS_PER_WORD ? BIG_BASE : BigInteger.valueOf(POWERS[digits]));
      position = putWord(target, position, BYTES_OF_DIGITS[digits], parts[1].intValue());
      rest = parts[0];
    }
    if (rest.signum() != 0) {
      throw tooManyDigits(unscaled);
    }
    finish(target, at, end, unscaled.signum() < 0);
    return end;
  }

  /** Like {@link #write(BigInteger, byte[], int)}, for an unscaled value that fits in a long. */
  public int write(long unscaled, byte[] target, int at) {
    if (unscaled == Long.MIN_VALUE) {
      return write(BigInteger.valueOf(unscaled), target, at);
    }
    long rest = Math.abs(unscaled);
    int end = begin(target, at);
    int position = end;
    int steps = integerWords + fractionWords + 2;
    for (int step = steps - 1; step >= 0; step--) {
      int digits = step == 0 ? leadingDigits : step == steps - 1 ? trailingDigits : DIGITS_PER_WORD;
      int power = POWERS[digits];
      position = putWord(target, position, BYTES_OF_DIGITS[digits], (int) (rest % power));
      rest /= power;
    }
    if (rest != 0) {
      throw tooManyDigits(unscaled);
    }
    finish(target, at, end, unscaled < 0);
    return end;
  }

  private int begin(byte[] target, int at) {
    target[at] = (byte) precision;
    target[at + 1] = (byte) scale;
    return at + 2 + size;
  }

  /** Writes a digit group that ends at {@code end}, and returns its start offset. */
  private static int putWord(byte[] target, int end, int width, int word) {
    for (int i = 1; i <= width; i++) {
      target[end - i] = (byte) word;
      word >>>= 8;
    }
    return end - width;
  }

  private ValueException tooManyDigits(Number unscaled) {
    return new ValueException(
        "The unscaled value %s has more than the %s digits of DECIMAL(%s,%s)."
            .formatted(unscaled, precision, precision, scale));
  }

  private static void finish(byte[] target, int at, int end, boolean negative) {
    if (negative) {
      for (int i = at + 2; i < end; i++) {
        target[i] = (byte) ~target[i];
      }
    }
    target[at + 2] ^= (byte) 0x80;
  }
}
