package io.arrowraft.sql.catalog.type;

import io.arrowraft.function.Text;
import io.arrowraft.function.number.NumberText;
import org.apache.spark.sql.types.Decimal;

/**
 * The form in which a column prints its numbers: 1.5 is {@code 0001.50} in a {@code FLOAT(7,2)
 * ZEROFILL}.
 *
 * @param scale the number of fractional digits, or -1 to keep the number's own scale
 * @param width the length up to which zeros are prepended
 */
public record NumberDisplay(int scale, int width) {
  /** Formats a number of Catalyst. */
  public String format(Object number) {
    return NumberText.display(Text.of(usualText(number)), scale, width);
  }

  private String usualText(Object number) {
    if (number instanceof Float single) {
      return scale < 0 ? NumberText.ofFloat(single) : NumberText.ofDouble(single);
    } else if (number instanceof Double real) {
      return NumberText.ofDouble(real);
    }
    return number instanceof Decimal decimal ? decimal.toPlainString() : number.toString();
  }
}
