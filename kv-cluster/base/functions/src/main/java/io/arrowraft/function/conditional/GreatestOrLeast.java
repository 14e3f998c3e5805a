package io.arrowraft.function.conditional;

import io.arrowraft.function.RowFunction;
import io.arrowraft.function.Scalar;
import io.arrowraft.function.Types;
import io.arrowraft.table.DataType;
import java.util.List;
import java.util.Optional;

/**
 * The GREATEST and LEAST functions. They skip NULL arguments and return NULL if all arguments are
 * NULL.
 */
public final class GreatestOrLeast extends RowFunction {
  private final int sign;

  /** Creates GREATEST if {@code sign} is 1, and LEAST if it is -1. */
  private GreatestOrLeast(int sign) {
    this.sign = sign;
  }

  /** Returns the largest argument that is not NULL. */
  @Scalar("spark.greatest")
  public static RowFunction greatest() {
    return new GreatestOrLeast(1);
  }

  /** Returns the smallest argument that is not NULL. */
  @Scalar("spark.least")
  public static RowFunction least() {
    return new GreatestOrLeast(-1);
  }

  @Override
  public Optional<DataType> resultOf(List<DataType> arguments) {
    return arguments.size() < 2
        ? Optional.empty()
        : Types.common(arguments).filter(DataType::isScalar);
  }

  @Override
  public boolean acceptsNull() {
    return true;
  }

  @Override
  public void apply(Arguments arguments, Result result) {
    int best = -1;
    for (int i = 0; i < arguments.count(); i++) {
      if (!arguments.isNull(i)
          && (best < 0 || Integer.signum(arguments.compare(i, best)) == sign)) {
        best = i;
      }
    }
    if (best < 0) {
      result.setNull();
    } else {
      result.copy(best);
    }
  }
}
