package io.arrowraft.sql.catalog.type;

import java.math.BigDecimal;
import java.math.RoundingMode;

/**
 * The form in which a column prints its numbers: 1.5 is {@code 0001.50} in a {@code FLOAT(7,2)
 * ZEROFILL}.
 *
 * @param scale the number of fractional digits, or -1 to keep the number's own scale
 * @param width the length up to which zeros are prepended
 */
public record NumberDisplay(int scale, int width) {
  /** Formats a number that is given in its usual form. */
  public String format(String number) {
    // Other writers can store NaN and Infinity.
    boolean finite = Character.isDigit(number.charAt(number.length() - 1));
    String text =
        scale < 0 || !finite
            ? number
            : new BigDecimal(number).setScale(scale, RoundingMode.HALF_EVEN).toPlainString();
    return "0".repeat(Math.max(0, width - text.length())) + text;
  }
}
