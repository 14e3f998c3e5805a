package io.arrowraft.spark.planner.optimizer;

import java.util.Arrays;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.util.HyperLogLogPlusPlusHelper;
import org.apache.spark.sql.connector.catalog.functions.AggregateFunction;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;

/**
 * Aggregate function that merges the HyperLogLog sketches from the stores (one byte per register)
 * and applies Spark's estimator. The merged sketch equals the one that Spark would have built from
 * the rows.
 *
 * @param relativeSD the argument of {@code approx_count_distinct}
 */
record MergedSketches(double relativeSD) implements AggregateFunction<byte[], Long> {
  /** Spark's layout: ten registers of six bits in a long. */
  private static final int REGISTER_BITS = 6;

  private static final int REGISTERS_PER_WORD = 10;

  /** Returns the precision: Spark uses 2<sup>bits</sup> registers for this relative error. */
  int bits() {
    return (int) Math.ceil(2.0 * Math.log(1.106 / relativeSD) / Math.log(2.0));
  }

  @Override
  public String name() {
    return "merged_sketches";
  }

  @Override
  public DataType[] inputTypes() {
    return new DataType[] {DataTypes.BinaryType};
  }

  @Override
  public DataType resultType() {
    return DataTypes.LongType;
  }

  @Override
  public boolean isResultNullable() {
    return false;
  }

  @Override
  public byte[] newAggregationState() {
    return new byte[1 << bits()];
  }

  @Override
  public byte[] update(byte[] ranks, InternalRow part) {
    return part.isNullAt(0) ? ranks : merge(ranks, part.getBinary(0));
  }

  /** Merges two sketches. The second may omit trailing zeros. */
  @Override
  public byte[] merge(byte[] ranks, byte[] others) {
    for (int i = 0; i < others.length; i++) {
      ranks[i] = (byte) Math.max(ranks[i], others[i]);
    }
    return ranks;
  }

  @Override
  public Long produceResult(byte[] ranks) {
    HyperLogLogPlusPlusHelper estimator = new HyperLogLogPlusPlusHelper(relativeSD);
    long[] words = new long[estimator.numWords()];
    for (int i = 0; i < ranks.length; i++) {
      words[i / REGISTERS_PER_WORD] |=
          (long) ranks[i] << (REGISTER_BITS * (i % REGISTERS_PER_WORD));
    }
    return estimator.query(new GenericInternalRow(Arrays.stream(words).boxed().toArray()), 0);
  }
}
