package io.arrowraft.sql.parser.tree.ddl;

import java.util.List;
import java.util.Optional;

/**
 * {@code PARTITION BY RANGE (id) (PARTITION p0 VALUES LESS THAN (10))}. The partitioning
 * expression, the bounds and the subpartitions are skipped.
 *
 * @param partitions empty if they are not listed, as in {@code PARTITIONS 4}
 */
public record PartitionScheme(Method method, List<Partition> partitions) implements SchemaOption {
  public PartitionScheme {
    partitions = List.copyOf(partitions);
  }

  /** The method that assigns a row to a partition. */
  public enum Method {
    HASH,
    KEY,
    RANGE,
    LIST
  }

  /** {@code PARTITION p0 VALUES IN (1, 2)}. Partitions by hash or key have no bound. */
  public record Partition(String name, Optional<Bound> bound) {}

  /** The clause that defines the rows of a partition. */
  public enum Bound {
    VALUES_LESS_THAN,
    VALUES_IN
  }
}
