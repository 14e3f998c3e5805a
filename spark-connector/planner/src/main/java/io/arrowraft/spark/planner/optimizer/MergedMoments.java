package io.arrowraft.spark.planner.optimizer;

import java.nio.ByteBuffer;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.catalog.functions.AggregateFunction;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;

/**
 * Aggregate function that merges the partial moments (count, mean and sum of squared deviations)
 * from the stores, using the formula of Chan, Golub and LeVeque (1979). The result is the sum of
 * squared deviations of all values.
 */
public record MergedMoments() implements AggregateFunction<double[], Double> {
  private static final int COUNT = 0;
  private static final int MEAN = 1;
  private static final int SQUARES = 2;

  @Override
  public String name() {
    return "merged_moments";
  }

  @Override
  public DataType[] inputTypes() {
    return new DataType[] {DataTypes.BinaryType};
  }

  @Override
  public DataType resultType() {
    return DataTypes.DoubleType;
  }

  @Override
  public boolean isResultNullable() {
    return false;
  }

  @Override
  public double[] newAggregationState() {
    return new double[3];
  }

  @Override
  public double[] update(double[] moments, InternalRow part) {
    if (part.isNullAt(0)) {
      return moments;
    }
    double[] sent = newAggregationState();
    ByteBuffer.wrap(part.getBinary(0)).asDoubleBuffer().get(sent);
    return merge(moments, sent);
  }

  @Override
  public double[] merge(double[] left, double[] right) {
    if (left[COUNT] == 0 || right[COUNT] == 0) {
      return left[COUNT] == 0 ? right : left;
    }
    double count = left[COUNT] + right[COUNT];
    double distance = right[MEAN] - left[MEAN];
    double shift = distance / count * right[COUNT];
    return new double[] {
      count, left[MEAN] + shift, left[SQUARES] + right[SQUARES] + distance * shift * left[COUNT]
    };
  }

  @Override
  public Double produceResult(double[] moments) {
    return moments[SQUARES];
  }
}
