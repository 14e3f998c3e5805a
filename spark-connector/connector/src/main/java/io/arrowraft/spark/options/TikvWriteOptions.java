package io.arrowraft.spark.options;

import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.options.ConnectorOption;
import io.arrowraft.spark.planner.options.HoldTimes;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import java.util.Optional;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * Options for writing to a table. They have the same sources and precedence as {@link
 * TikvReadOptions}.
 *
 * @param upsert whether an appended row replaces an existing row with the same primary key
 * @param mayImport whether to use bulk import when the written rows will be the table's only rows
 * @param distribution how rows are distributed among tasks
 * @param read the options for reads of the written table
 * @param sequenceColumn the column of a stream that orders the versions of a key
 * @param acceptedBatch the micro-batch to write even though it does not follow the table's last one
 * @param mergeSchema whether the table gets the new columns and wider types of the written rows
 * @param overwriteSchema whether an overwrite of all rows replaces the table's columns
 * @param replaceWhere the SQL predicate that selects the rows that an overwrite replaces
 * @param version identifies a write that must be applied at most once
 */
public record TikvWriteOptions(
    boolean upsert,
    boolean mayImport,
    Mode distribution,
    TikvReadOptions read,
    Optional<String> sequenceColumn,
    Optional<String> acceptedBatch,
    boolean mergeSchema,
    boolean overwriteSchema,
    Optional<String> replaceWhere,
    Optional<Version> version) {

  private static final int APPLICATION_ID_LENGTH_MAX = 256;

  /** The values of {@code txnAppId} and {@code txnVersion}. */
  public record Version(String applicationId, long number) {}

  /** How rows are distributed among tasks. */
  public enum Mode {
    /** Chosen according to the table and the statement. */
    AUTO,
    /** By ranges of the primary key, for which Spark samples the rows first. */
    RANGE,
    /** By a hash of the primary key. */
    HASH,
    /** Rows are not redistributed. */
    NONE
  }

  /** Returns how long a statement protects the versions that its conflict checks need. */
  public HoldTimes hold() {
    return read.hold();
  }

  /** Returns whether the options restrict an overwrite to the partitions that it writes. */
  public static boolean overwritesPartitions(CaseInsensitiveStringMap options) {
    return ConnectorOption.PARTITION_OVERWRITE_MODE.isSet(options)
        && ConnectorOption.PARTITION_OVERWRITE_MODE.choice(options, PartitionOverwrite.class)
            == PartitionOverwrite.DYNAMIC;
  }

  /** The values of {@code partitionOverwriteMode}. */
  enum PartitionOverwrite {
    STATIC,
    DYNAMIC
  }

  /** Parses the options, and rejects unknown names and invalid values. */
  public static TikvWriteOptions of(CaseInsensitiveStringMap options) {
    return new TikvWriteOptions(
        ConnectorOption.UPSERT.flag(options),
        ConnectorOption.IMPORT.flag(options),
        ConnectorOption.DISTRIBUTION.choice(options, Mode.class),
        TikvReadOptions.of(options),
        ConnectorOption.SEQUENCE_COLUMN.find(options).map(String::trim),
        ConnectorOption.ACCEPT_BATCH.find(options).map(String::trim),
        ConnectorOption.MERGE_SCHEMA.flag(options),
        ConnectorOption.OVERWRITE_SCHEMA.flag(options),
        ConnectorOption.REPLACE_WHERE.find(options),
        version(options));
  }

  private static Optional<Version> version(CaseInsensitiveStringMap options) {
    ConnectorOption id = ConnectorOption.TXN_APP_ID;
    ConnectorOption number = ConnectorOption.TXN_VERSION;
    if (id.isSet(options) != number.isSet(options)) {
      throw TikvException.of(
          TikvException.Code.INVALID_OPTION,
          "Only one of the options '%s' and '%s' is set. Set both or neither."
              .formatted(id, number));
    }
    if (!id.isSet(options)) {
      return Optional.empty();
    }
    String application = id.text(options);
    if (application.isEmpty() || application.length() > APPLICATION_ID_LENGTH_MAX) {
      throw TikvException.of(
          TikvException.Code.INVALID_OPTION,
          "Option '%s' must have 1 to %d characters, not %d."
              .formatted(id, APPLICATION_ID_LENGTH_MAX, application.length()));
    }
    return Optional.of(new Version(application, number.number(options)));
  }
}
