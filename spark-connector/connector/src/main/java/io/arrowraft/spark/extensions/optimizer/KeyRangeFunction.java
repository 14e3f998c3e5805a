package io.arrowraft.spark.extensions.optimizer;

import io.arrowraft.spark.planner.scan.AlignedRanges;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.UUID;
import java.util.stream.Collectors;
import org.apache.spark.sql.connector.catalog.functions.BoundFunction;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;

/**
 * The partition transform that maps a key column to the number of its range. Spark does not
 * evaluate it, but treats two scans as co-partitioned if their canonical names are equal.
 *
 * @param ranges identifies the ranges
 * @param group identifies the scans that were aligned together. It is part of the canonical name,
 *     so that Spark does not plan a storage-partitioned join that {@link AlignedRangesRule} has
 *     rejected. It does not affect equality, so that Spark can still reuse equal parts of a plan.
 */
record KeyRangeFunction(DataType keyType, String ranges, long group) implements BoundFunction {
  /** Returns the transform of the first key column. Its name contains a digest of the ranges. */
  static KeyRangeFunction of(DataType keyType, AlignedRanges ranges, long group) {
    String cuts =
        ranges.cuts().stream()
            .map(cut -> HexFormat.of().formatHex(cut.unsafeArray()))
            .collect(Collectors.joining(",", keyType.sql(), ""));
    return new KeyRangeFunction(
        keyType, UUID.nameUUIDFromBytes(cuts.getBytes(StandardCharsets.UTF_8)).toString(), group);
  }

  /**
   * Returns the transform of a further key column, which has a single range. By default, Spark
   * avoids a shuffle only if every join key has a transform.
   */
  static KeyRangeFunction undivided(DataType keyType) {
    return new KeyRangeFunction(keyType, "all", 0);
  }

  @Override
  public String name() {
    return "key_range";
  }

  @Override
  public DataType[] inputTypes() {
    return new DataType[] {keyType};
  }

  @Override
  public DataType resultType() {
    return DataTypes.IntegerType;
  }

  @Override
  public String canonicalName() {
    return "tikv.key_range." + ranges + "." + group;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof KeyRangeFunction that
        && keyType.equals(that.keyType)
        && ranges.equals(that.ranges);
  }

  @Override
  public int hashCode() {
    return ranges.hashCode();
  }
}
