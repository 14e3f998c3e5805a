package io.arrowraft.function.text;

import io.arrowraft.function.RowFunction;
import io.arrowraft.function.Scalar;
import io.arrowraft.function.Types;
import io.arrowraft.table.DataType;
import java.util.List;
import java.util.Optional;

/**
 * {@code concat} and {@code concat_ws}, which copy their arguments directly into the result. Spark
 * evaluates all arguments first, so an error in an argument that follows a NULL is still raised.
 */
public abstract class Concat extends RowFunction {
  private Concat() {}

  /** Concatenates strings or binary strings, and returns NULL if any is NULL. */
  @Scalar("concat")
  public static RowFunction concat() {
    return new Plain();
  }

  /** Concatenates the strings that are not NULL, with the first argument between them. */
  @Scalar("concat_ws")
  public static RowFunction concatWithSeparator() {
    return new WithSeparator();
  }

  @Override
  public Optional<DataType> resultOf(List<DataType> arguments) {
    return Types.common(arguments)
        .filter(type -> type.equals(DataType.STRING) || type.equals(DataType.BINARY));
  }

  @Override
  public boolean acceptsNull() {
    return true;
  }

  private static boolean anyNull(Arguments arguments) {
    boolean anyNull = false;
    for (int i = 0; i < arguments.count(); i++) {
      anyNull |= arguments.isNull(i);
    }
    return anyNull;
  }

  private static final class Plain extends Concat {
    @Override
    public void apply(Arguments arguments, Result result) {
      if (anyNull(arguments)) {
        result.setNull();
        return;
      }
      for (int i = 0; i < arguments.count(); i++) {
        result.append(i, 0, arguments.text(i).length());
      }
    }
  }

  private static final class WithSeparator extends Concat {
    @Override
    public void apply(Arguments arguments, Result result) {
      if (anyNull(arguments) && arguments.isNull(0)) {
        result.setNull();
        return;
      }
      int separatorBytes = arguments.text(0).length();
      TextBuilder.reserve(arguments, (long) separatorBytes * (arguments.count() - 2));
      boolean first = true;
      for (int i = 1; i < arguments.count(); i++) {
        if (!arguments.isNull(i)) {
          result.append(0, 0, first ? 0 : separatorBytes);
          result.append(i, 0, arguments.text(i).length());
          first = false;
        }
      }
    }
  }
}
