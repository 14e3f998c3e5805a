package io.arrowraft.function.time;

import io.arrowraft.function.CallContext;
import io.arrowraft.function.Text;

/** A pattern of MySQL's {@code DATE_FORMAT}, such as {@code %Y-%m-%d}. Every string is valid. */
public final class MySqlDatePattern extends DatePattern {
  private MySqlDatePattern(int stepsMax) {
    super(stepsMax);
  }

  public static MySqlDatePattern of(CallContext context, Text source) {
    context.reserve(STEP_BYTES * source.length());
    return parse(source);
  }

  /** Parses a pattern. An unknown specifier stands for itself, so {@code %%} is a percent sign. */
  public static MySqlDatePattern parse(Text source) {
    MySqlDatePattern pattern = new MySqlDatePattern(source.length());
    for (int at = 0; at < source.length(); at++) {
      boolean startsSpecifier = source.at(at) == '%' && at + 1 < source.length();
      PatternField field = startsSpecifier ? PatternField.ofMySql(source.at(++at)) : null;
      if (field == null) {
        pattern.addLiteral(source.at(at));
      } else {
        pattern.addField(field);
      }
    }
    return pattern;
  }
}
