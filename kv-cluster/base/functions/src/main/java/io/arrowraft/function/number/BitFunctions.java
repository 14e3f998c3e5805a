package io.arrowraft.function.number;

import io.arrowraft.function.RowFunction;
import io.arrowraft.function.Scalar;
import io.arrowraft.function.Types;
import io.arrowraft.table.DataType;
import java.util.List;
import java.util.Optional;
import java.util.function.LongBinaryOperator;

/** Operators on the bits of integers. */
public final class BitFunctions {
  private BitFunctions() {}

  /** Returns the bits that are set in both integers. */
  @Scalar(value = "bitwise_and", sql = "($0 & $1)")
  public static RowFunction and() {
    return new Bitwise(2, (left, right) -> left & right);
  }

  /** Returns the bits that are set in either integer. */
  @Scalar(value = "bitwise_or", sql = "($0 | $1)")
  public static RowFunction or() {
    return new Bitwise(2, (left, right) -> left | right);
  }

  /** Returns the bits that are set in exactly one of two integers. */
  @Scalar(value = "bitwise_xor", sql = "($0 ^ $1)")
  public static RowFunction xor() {
    return new Bitwise(2, (left, right) -> left ^ right);
  }

  /** Inverts all bits of an integer. */
  @Scalar(value = "bitwise_not", sql = "~$0")
  public static RowFunction not() {
    return new Bitwise(1, (bits, same) -> ~bits);
  }

  /** Returns the number of bits that are set in a BIGINT. */
  @Scalar("bit_count")
  public static int bitCount(long bits) {
    return Long.bitCount(bits);
  }

  /** Shifts 64 bits to the left, and returns 0 for a distance of 64 or more. */
  @Scalar(value = "mysql.shift_left", sql = "($0 << $1)")
  public static long shiftLeft(long bits, long distance) {
    return distance < 0 || distance >= Long.SIZE ? 0 : bits << distance;
  }

  /** Shifts 64 unsigned bits to the right, and returns 0 for a distance of 64 or more. */
  @Scalar(value = "mysql.shift_right", sql = "($0 >> $1)")
  public static long shiftRight(long bits, long distance) {
    return distance < 0 || distance >= Long.SIZE ? 0 : bits >>> distance;
  }

  /** An operator whose operands and result have the same integer type. */
  private static final class Bitwise extends RowFunction {
    private final int operands;
    private final LongBinaryOperator operator;

    Bitwise(int operands, LongBinaryOperator operator) {
      this.operands = operands;
      this.operator = operator;
    }

    @Override
    public Optional<DataType> resultOf(List<DataType> arguments) {
      return Types.common(arguments)
          .filter(type -> type.isInteger() && arguments.size() == operands);
    }

    @Override
    public void apply(Arguments arguments, Result result) {
      result.set(operator.applyAsLong(arguments.number(0), arguments.number(operands - 1)));
    }
  }
}
