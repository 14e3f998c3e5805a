package io.arrowraft.sql.parser.tree.ddl;

import io.arrowraft.sql.parser.tree.QualifiedName;
import java.util.List;
import java.util.Optional;

/**
 * A statement about the partitions of a table with {@code PARTITIONED BY}, which are identified by
 * values. For MySQL's named partitions, see {@link AlterAction.ChangePartitions}.
 */
public record PartitionCommand(Kind kind, QualifiedName table, List<Selector> partitions)
    implements DdlStatement {
  public PartitionCommand {
    partitions = List.copyOf(partitions);
  }

  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.visitPartitionCommand(this);
  }

  /** The statement. */
  public enum Kind {
    /** {@code SHOW PARTITIONS t}, with at most one selector. */
    SHOW,
    /** {@code TRUNCATE TABLE t PARTITION (day = 1)}, with exactly one selector. */
    TRUNCATE,
    /** {@code ALTER TABLE t DROP PARTITION (day = 1), PARTITION (day = 2)}. */
    DROP,
    /** {@code ALTER TABLE t DROP IF EXISTS PARTITION (day = 1)}, in Spark's dialect. */
    DROP_IF_EXISTS
  }

  /** {@code PARTITION (city = 'Oslo', day = 1)}. */
  public record Selector(List<ColumnValue> values) {
    public Selector {
      values = List.copyOf(values);
    }
  }

  /** {@code city = 'Oslo'}. The value is empty for NULL. */
  public record ColumnValue(String column, Optional<String> value) {}
}
