package io.arrowraft.sql.expression.runtime;

import io.arrowraft.sql.catalog.type.NumberDisplay;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.unsafe.types.UTF8String;

/** Reads the stored values whose meaning depends on the declared type of their column. */
public final class DeclaredValues {
  private static final UTF8String COMMA = UTF8String.fromString(",");

  private DeclaredValues() {}

  /** Returns the number of a SET. Commas separate the names in both arguments. */
  public static long setBits(UTF8String value, UTF8String members) {
    long bits = 0;
    for (UTF8String name : value.splitSQL(COMMA, -1)) {
      int position = members.findInSet(name);
      bits |= position == 0 ? 0 : 1L << (position - 1);
    }
    return bits;
  }

  /** Formats a number of Catalyst. */
  public static String text(Object number, NumberDisplay display) {
    if (number instanceof Decimal decimal) {
      return display.format(decimal.toPlainString());
    } else if (number instanceof Float single && display.scale() < 0) {
      return display.format(MySqlNumbers.floatText(single).toString());
    }
    boolean floating = number instanceof Float || number instanceof Double;
    return display.format(
        (floating ? MySqlNumbers.doubleText(((Number) number).doubleValue()) : number).toString());
  }

  /** Implements {@link NumberDisplay}. */
  public static UTF8String display(UTF8String number, int scale, int width) {
    return UTF8String.fromString(new NumberDisplay(scale, width).format(number.toString()));
  }
}
