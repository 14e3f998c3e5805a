package io.arrowraft.sql.parser.tree.ddl;

import java.math.BigInteger;
import java.util.List;

/** An option of a database, a table or a view. */
public sealed interface SchemaOption extends DdlClause
    permits SchemaOption.Engine,
        SchemaOption.AutoIncrement,
        SchemaOption.Encryption,
        SchemaOption.Feature,
        SchemaOption.SetProperty,
        SchemaOption.UnsetProperty,
        SchemaOption.PartitionedBy,
        SchemaOption.ClusterBy,
        PartitionScheme,
        CharacterSetClause,
        CollateClause,
        CommentClause,
        StorageClause,
        UnrecognizedClause {
  /** {@code ENGINE = InnoDB}. */
  record Engine(String name) implements SchemaOption {}

  /** {@code AUTO_INCREMENT = 100}. */
  record AutoIncrement(BigInteger next) implements SchemaOption {}

  /** {@code ENCRYPTION = 'Y'}. */
  record Encryption(boolean enabled) implements SchemaOption {}

  /**
   * An option that changes where rows are located or how they are written. Its value is skipped.
   */
  enum Feature implements SchemaOption {
    CONNECTION,
    SECONDARY_ENGINE,
    UNION,
    READ_ONLY,
    START_TRANSACTION,
    WITH_SYSTEM_VERSIONING,
    LOCATION,
    STORED_AS,
    USING
  }

  /** An entry of {@code TBLPROPERTIES ('team' = 'a')}. */
  record SetProperty(String name, String value) implements SchemaOption {}

  /** An entry of {@code UNSET TBLPROPERTIES ('team')}. */
  record UnsetProperty(String name) implements SchemaOption {}

  /**
   * {@code PARTITIONED BY (day)}. For MySQL's {@code PARTITION BY}, see {@link PartitionScheme}.
   */
  record PartitionedBy(List<String> columns) implements SchemaOption {
    public PartitionedBy {
      columns = List.copyOf(columns);
    }
  }

  /** {@code CLUSTER BY (city)}. */
  record ClusterBy(List<String> columns) implements SchemaOption {
    public ClusterBy {
      columns = List.copyOf(columns);
    }
  }
}
