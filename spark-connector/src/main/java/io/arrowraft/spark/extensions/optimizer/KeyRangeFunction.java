package io.arrowraft.spark.extensions.optimizer;

import io.arrowraft.spark.read.AlignedRanges;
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
 */
record KeyRangeFunction(DataType keyType, String canonicalName) implements BoundFunction {
  /** Returns the transform of the first key column. Its name contains a digest of the ranges. */
  static KeyRangeFunction of(DataType keyType, AlignedRanges ranges) {
    String cuts =
        ranges.cuts().stream()
            .map(cut -> HexFormat.of().formatHex(cut.unsafeArray()))
            .collect(Collectors.joining(",", keyType.sql(), ""));
    return new KeyRangeFunction(
        keyType, "tikv.key_range." + UUID.nameUUIDFromBytes(cuts.getBytes(StandardCharsets.UTF_8)));
  }

  /**
   * Returns the transform of a further key column, which has a single range. By default, Spark
   * avoids a shuffle only if every join key has a transform.
   */
  static KeyRangeFunction undivided(DataType keyType) {
    return new KeyRangeFunction(keyType, "tikv.key_range.all");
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
}
