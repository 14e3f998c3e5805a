package io.arrowraft.coprocessor.engine.expression;

import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.DoubleVector;
import io.arrowraft.coprocessor.engine.vector.LiteralVectors;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.RowFunction;
import io.arrowraft.function.Text;
import io.arrowraft.function.Types;
import io.arrowraft.table.Variant;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;

/** Writes the result of a library function to the current row of a vector. */
final class VectorResult implements RowFunction.Result {
  private final Vector result;
  private final VectorArguments arguments;

  VectorResult(Vector result, VectorArguments arguments) {
    this.result = result;
    this.arguments = arguments;
  }

  @Override
  public void setNull() {
    result.markNull(arguments.row());
  }

  @Override
  public void set(long value) {
    LongVector numbers = (LongVector) result;
    if (Types.fits(value, result.type)) {
      numbers.set(arguments.row(), value);
    } else {
      overflow();
    }
  }

  @Override
  public void set(double value) {
    ((DoubleVector) result).values[arguments.row()] = value;
  }

  @Override
  public void set(BigInteger unscaled) {
    ((LongVector) result).setBig(arguments.row(), unscaled);
  }

  @Override
  public void set(String text) {
    ((BytesVector) result).set(arguments.row(), text.getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public void set(Text text) {
    ((BytesVector) result).set(arguments.row(), text.array(), text.offset(), text.length());
  }

  @Override
  public void set(Variant value) {
    ((BytesVector) result).set(arguments.row(), LiteralVectors.bytesOf(value));
  }

  @Override
  public void setUnscaled(long high, long low) {
    ((LongVector) result).set(arguments.row(), low, high);
  }

  @Override
  public void copy(int argument) {
    result.copyValue(arguments.row(), arguments.vector(argument), arguments.row());
  }

  @Override
  public void append(int argument, int from, int length) {
    BytesVector source = (BytesVector) arguments.vector(argument);
    ((BytesVector) result)
        .append(arguments.row(), source.data, source.starts[arguments.row()] + from, length);
  }

  @Override
  public void overflow() {
    result.markError(arguments.row(), EvaluationError.ARITHMETIC_OVERFLOW);
  }
}
