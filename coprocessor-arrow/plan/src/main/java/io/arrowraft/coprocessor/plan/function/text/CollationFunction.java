package io.arrowraft.coprocessor.plan.function.text;

import io.arrowraft.coprocessor.plan.function.RowFunction;
import io.arrowraft.coprocessor.plan.function.Types;
import io.arrowraft.table.DataType;
import io.arrowraft.table.DataType.Kind;
import io.arrowraft.table.collation.Collation;
import java.util.List;
import java.util.Optional;

/**
 * SORT_KEY(string, collation) and FOLD(string, collation), where the collation is the constant name
 * of a {@link Collation}.
 */
public final class CollationFunction extends RowFunction {
  private static final int ASCII_END = 0x80;

  private final boolean folds;
  private final Collation collation;
  private final byte[] foldedAscii = new byte[ASCII_END];

  private CollationFunction(boolean folds, Collation collation) {
    super(folds ? "FOLD" : "SORT_KEY");
    this.folds = folds;
    this.collation = collation;
    for (int i = 0; folds && i < ASCII_END; i++) {
      foldedAscii[i] = (byte) collation.fold(i);
    }
  }

  /** See {@link Collation#sortKey(byte[])}. */
  public static RowFunction sortKey() {
    return new CollationFunction(false, Collation.UTF8MB4_BIN);
  }

  /** See {@link Collation#fold(String)}. */
  public static RowFunction fold() {
    return new CollationFunction(true, Collation.UTF8MB4_BIN);
  }

  @Override
  public Optional<DataType> resultOf(List<DataType> arguments) {
    return Types.exactly(
        arguments, folds ? DataType.STRING : DataType.BINARY, Kind.STRING, Kind.STRING);
  }

  @Override
  public Optional<RowFunction> prepare(List<Optional<Object>> constants) {
    return constants
        .get(1)
        .flatMap(name -> Collation.named((String) name))
        .map(named -> new CollationFunction(folds, named));
  }

  @Override
  public void apply(RowFunction.Arguments arguments, Result result) {
    Utf8Value text = arguments.text(0);
    byte[] bytes = text.array();
    int length = text.length();
    if (!folds) {
      collation.sortKey(bytes, length, result::appendByte);
      return;
    }
    int at = 0;
    for (; at < length && bytes[at] >= 0; at++) {
      bytes[at] = foldedAscii[bytes[at]];
    }
    result.set(bytes, at);
    for (; at < length; at = text.afterCodePoint(at)) {
      result.appendCodePoint(collation.fold(text.codePointAt(at)));
    }
  }
}
