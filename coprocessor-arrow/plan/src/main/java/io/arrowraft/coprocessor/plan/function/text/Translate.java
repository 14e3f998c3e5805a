package io.arrowraft.coprocessor.plan.function.text;

import io.arrowraft.coprocessor.plan.function.RowFunction;
import io.arrowraft.coprocessor.plan.function.Types;
import io.arrowraft.table.DataType;
import io.arrowraft.table.DataType.Kind;
import java.util.List;
import java.util.Optional;

/**
 * TRANSLATE(string, from, to). A character of {@code from} is removed if it has no counterpart in
 * {@code to} or if its counterpart is U+0000.
 */
public final class Translate extends RowFunction {
  public Translate() {
    super("TRANSLATE");
  }

  @Override
  public Optional<DataType> resultOf(List<DataType> arguments) {
    return Types.exactly(arguments, DataType.STRING, Kind.STRING, Kind.STRING, Kind.STRING);
  }

  @Override
  public void apply(Arguments arguments, Result result) {
    Text text = arguments.text(0);
    Text from = arguments.text(1);
    Text to = arguments.text(2);
    for (int at = 0; at < text.length(); at = text.afterCodePoint(at)) {
      arguments.charge(from.length());
      int point = text.codePointAt(at);
      int place = placeOf(point, from);
      int replacement = place < 0 ? point : codePointNumber(place, to);
      if (place < 0 || replacement != 0) {
        result.appendCodePoint(replacement);
      }
    }
  }

  /**
   * Returns the position, in code points, of the first occurrence of {@code point}, or -1 if it
   * does not occur.
   */
  private static int placeOf(int point, Text text) {
    for (int at = 0, place = 0; at < text.length(); at = text.afterCodePoint(at), place++) {
      if (text.codePointAt(at) == point) {
        return place;
      }
    }
    return -1;
  }

  /** Returns the code point at a zero-based position, or U+0000 if the string is too short. */
  private static int codePointNumber(int place, Text text) {
    int at = 0;
    for (int i = 0; i < place && at < text.length(); i++) {
      at = text.afterCodePoint(at);
    }
    return at < text.length() ? text.codePointAt(at) : 0;
  }
}
