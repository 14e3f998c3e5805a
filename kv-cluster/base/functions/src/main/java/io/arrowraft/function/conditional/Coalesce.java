package io.arrowraft.function.conditional;

import io.arrowraft.function.RowFunction;
import io.arrowraft.function.Scalar;
import io.arrowraft.function.Types;
import io.arrowraft.table.DataType;
import java.util.List;
import java.util.Optional;

/**
 * COALESCE: returns the first non-NULL argument. Later arguments are ignored, including any errors
 * that they raise.
 */
public final class Coalesce extends RowFunction {
  private Coalesce() {}

  /** Returns the first argument that is not NULL. */
  @Scalar("coalesce")
  public static RowFunction coalesce() {
    return new Coalesce();
  }

  @Override
  public Optional<DataType> resultOf(List<DataType> arguments) {
    return Types.common(arguments);
  }

  @Override
  public boolean acceptsNull() {
    return true;
  }

  @Override
  public void apply(Arguments arguments, Result result) {
    for (int i = 0; i < arguments.count(); i++) {
      if (!arguments.isNull(i)) {
        result.copy(i);
        return;
      }
    }
    result.setNull();
  }
}
