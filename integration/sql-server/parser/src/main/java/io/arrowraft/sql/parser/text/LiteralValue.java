package io.arrowraft.sql.parser.text;

import io.arrowraft.sql.error.SqlError;
import java.math.BigDecimal;
import java.util.HexFormat;
import java.util.Optional;

/** The decoded value of a literal. */
public sealed interface LiteralValue extends ValueSource {
  LiteralValue NULL = new Null();

  /** {@code NULL}. */
  record Null() implements LiteralValue {}

  /** {@code TRUE} or {@code FALSE}. */
  record Bool(boolean value) implements LiteralValue {}

  /** A character string, without its quotes and escapes. */
  record Text(String value) implements LiteralValue {}

  /**
   * A binary string.
   *
   * @param hex two hexadecimal digits for each byte
   * @param numeric whether it is written as {@code 0x31} or {@code b'1'}, which are also numbers,
   *     and not as {@code _binary '1'}
   */
  record Binary(String hex, boolean numeric) implements LiteralValue {
    public byte[] bytes() {
      return HexFormat.of().parseHex(hex);
    }
  }

  /** An integer that fits a signed {@code BIGINT}. */
  record Int(long value) implements LiteralValue {}

  /** Another exact number of at most {@link #DIGITS_MAX} digits, such as {@code 1.50}. */
  record Decimal(BigDecimal value) implements LiteralValue {
    public static final int DIGITS_MAX = 38;

    /** Returns the precision of the smallest type for the value: 3 for {@code 0.001}. */
    public int precision() {
      return Math.max(value.precision(), value.scale());
    }
  }

  /** A longer exact number. It is not decoded, because that takes quadratic time. */
  record WideDecimal(String digits) implements LiteralValue {}

  /** A number with an exponent, such as {@code 1e3}, which is a {@code DOUBLE}. */
  record Real(double value) implements LiteralValue {}

  /**
   * Decodes a number with an optional minus sign.
   *
   * @return empty for a number with one of Spark's suffixes, such as {@code 1L}
   */
  static Optional<LiteralValue> ofNumber(String text) {
    boolean hasExponent = false;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if ((c == 'e' || c == 'E') && !hasExponent && i + 1 < text.length()) {
        hasExponent = true;
      } else if (c > '9' || c == '$') {
        return Optional.empty();
      }
    }
    return Optional.of(hasExponent ? approximateNumber(text) : exactNumber(text));
  }

  private static LiteralValue approximateNumber(String text) {
    double value = Double.parseDouble(text);
    if (Double.isInfinite(value)) {
      throw SqlError.OUT_OF_RANGE.exception("The number %s is too large for a DOUBLE.", text);
    }
    return new Real(value);
  }

  private static LiteralValue exactNumber(String text) {
    boolean isInteger = text.indexOf('.') < 0;
    if (isInteger && text.length() < "9223372036854775807".length()) {
      return new Int(Long.parseLong(text));
    }
    if (text.length() > 2 * Decimal.DIGITS_MAX) {
      return new WideDecimal(text);
    }
    BigDecimal value = new BigDecimal(text);
    if (isInteger && value.unscaledValue().bitLength() < Long.SIZE) {
      return new Int(value.longValue());
    }
    Decimal decimal = new Decimal(value);
    return decimal.precision() > Decimal.DIGITS_MAX ? new WideDecimal(text) : decimal;
  }
}
