package io.arrowraft.sql.binlog.json;

import com.github.shyiko.mysql.binlog.event.deserialization.ColumnType;
import com.github.shyiko.mysql.binlog.event.deserialization.json.JsonBinary;
import com.github.shyiko.mysql.binlog.event.deserialization.json.JsonFormatter;
import com.github.shyiko.mysql.binlog.event.deserialization.json.JsonStringFormatter;
import io.arrowraft.table.Variant;
import io.arrowraft.table.variant.FloatingDigits;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.Base64;
import java.util.Locale;

/**
 * Converts MySQL's binary JSON through the text that a query would return. The library formats
 * doubles, times and binary strings differently.
 */
public final class BinaryJsonDecoder extends JsonStringFormatter {
  private static final int PLAIN_DIGITS_MAX = 15;

  private BinaryJsonDecoder() {}

  /** Decodes a document, or throws {@link IOException} if the bytes are invalid. */
  public static Variant decode(byte[] bytes) throws IOException {
    if (bytes.length == 0) {
      return Variant.NULL;
    }
    BinaryJsonDecoder text = new BinaryJsonDecoder();
    new JsonBinary(bytes) {
      @Override
      protected void parseTime(JsonFormatter formatter) throws IOException {
        long signed = readInt64();
        long packed = Math.abs(signed);
        formatter.value(
            String.format(
                Locale.ROOT,
                "%s%02d:%02d:%02d.%06d",
                signed < 0 ? "-" : "",
                packed >> 36,
                packed >> 30 & 63,
                packed >> 24 & 63,
                packed & 0xFF_FFFF));
      }
    }.parse(text);
    return Variant.parseJson(text.getString());
  }

  @Override
  public void value(double value) {
    BigDecimal digits = FloatingDigits.SHORTEST.decimal(value).stripTrailingZeros();
    int integerDigits = digits.precision() - digits.scale();
    if (integerDigits > -PLAIN_DIGITS_MAX
        && (integerDigits <= PLAIN_DIGITS_MAX || digits.scale() > 0)) {
      value(digits.setScale(Math.max(1, digits.scale())));
    } else {
      appendString(digits.unscaledValue() + "e" + -digits.scale());
    }
  }

  @Override
  public void valueDatetime(
      int year, int month, int day, int hour, int minute, int second, int micros) {
    value(
        String.format(
            Locale.ROOT,
            "%04d-%02d-%02d %02d:%02d:%02d.%06d",
            year,
            month,
            day,
            hour,
            minute,
            second,
            micros));
  }

  @Override
  public void valueOpaque(ColumnType type, byte[] bytes) {
    value(
        "base64:type"
            + type.getCode()
            + ":"
            + Base64.getMimeEncoder(76, new byte[] {'\n'}).encodeToString(bytes));
  }
}
