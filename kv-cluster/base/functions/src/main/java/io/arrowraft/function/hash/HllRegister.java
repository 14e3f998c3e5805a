package io.arrowraft.function.hash;

import io.arrowraft.function.CallSignature;
import io.arrowraft.function.RowFunction;
import io.arrowraft.function.Scalar;
import io.arrowraft.function.Text;
import io.arrowraft.table.DataType;
import io.arrowraft.table.DataType.Kind;
import java.util.List;
import java.util.Optional;

/**
 * HLL_REGISTER(value, bits): computes a value's register index and rank in a HyperLogLog sketch of
 * 2<sup>bits</sup> registers, packed into one INTEGER. Values are hashed as in Spark's {@code
 * approx_count_distinct}, so the estimate is identical to Spark's.
 */
public final class HllRegister extends RowFunction {
  /**
   * Maximum number of register index bits. It gives a relative error of 1% and uses 16 KiB per
   * group.
   */
  public static final int BITS_MAX = 14;

  public static final String NAME = "hll_register";

  private HllRegister() {}

  /**
   * Returns the register and the rank of a value in the sketch of an approximate distinct count.
   */
  @Scalar(NAME)
  public static RowFunction function() {
    return new HllRegister();
  }

  public static int indexOf(long register) {
    return (int) (register >>> Byte.SIZE) & ((1 << BITS_MAX) - 1);
  }

  public static byte rankOf(long register) {
    return (byte) register;
  }

  @Override
  public Optional<DataType> resultOf(List<DataType> arguments) {
    return arguments.size() == 2
            && arguments.get(0).isScalar()
            && arguments.get(0).kind() != Kind.JSON
            && arguments.get(1).isInteger()
        ? Optional.of(DataType.INTEGER)
        : Optional.empty();
  }

  @Override
  public Optional<RowFunction> prepare(CallSignature call) {
    return call.constantNumber(1).filter(bits -> bits >= 1 && bits <= BITS_MAX).map(bits -> this);
  }

  @Override
  public void apply(Arguments arguments, Result result) {
    int bits = (int) arguments.number(1);
    long hash = hash(arguments);
    long index = hash >>> (Long.SIZE - bits);
    int rank = Long.numberOfLeadingZeros((hash << bits) | (1L << (bits - 1))) + 1;
    result.set((index << Byte.SIZE) | rank);
  }

  /** Hashes the first argument. Adding zero normalizes -0.0 to 0.0. */
  private static long hash(Arguments arguments) {
    return switch (arguments.type(0).kind()) {
      case BOOLEAN, TINYINT, SMALLINT, INTEGER, DATE -> XxHash64.ofInt((int) arguments.number(0));
      case BIGINT, TIMESTAMP, TIMESTAMP_NTZ -> XxHash64.ofLong(arguments.number(0));
      case FLOAT -> XxHash64.ofInt(Float.floatToIntBits((float) arguments.floating(0) + 0f));
      case DOUBLE -> XxHash64.ofLong(Double.doubleToLongBits(arguments.floating(0) + 0d));
      case DECIMAL ->
          ((DataType.Decimal) arguments.type(0)).fitsLong()
              ? XxHash64.ofLong(arguments.unscaledLow(0))
              : XxHash64.of(Text.wrap(arguments.unscaled(0).toByteArray()));
      case STRING, BINARY, JSON -> XxHash64.of(arguments.text(0));
      case ARRAY, MAP, STRUCT, VARIANT ->
          throw new IllegalArgumentException("Unsupported type: " + arguments.type(0).kind());
    };
  }
}
