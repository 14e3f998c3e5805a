package io.arrowraft.coprocessor.plan.function.text;

import io.arrowraft.coprocessor.plan.function.RowFunction;
import io.arrowraft.coprocessor.plan.function.Types;
import io.arrowraft.table.DataType;
import io.arrowraft.table.DataType.Kind;
import java.util.List;
import java.util.Optional;

/** TRANSLATE(text, from, to). A character that has no counterpart, or U+0000 as one, is dropped. */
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
    String from = arguments.text(1).string();
    int[] to = arguments.text(2).string().codePoints().toArray();
    StringBuilder translated = new StringBuilder();
    for (int character : arguments.text(0).string().codePoints().toArray()) {
      int found = from.indexOf(character);
      if (found < 0) {
        translated.appendCodePoint(character);
        continue;
      }
      int place = from.codePointCount(0, found);
      if (place < to.length && to[place] != 0) {
        translated.appendCodePoint(to[place]);
      }
    }
    result.set(translated.toString());
  }
}
