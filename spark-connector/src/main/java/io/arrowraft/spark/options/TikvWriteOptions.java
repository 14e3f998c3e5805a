package io.arrowraft.spark.options;

import io.arrowraft.spark.error.TikvException;
import java.util.Optional;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * Settings for writing to a table, from the same places as {@link TikvReadOptions}.
 *
 * @param upsert whether an appended row takes the place of one with its primary key
 * @param mayImport whether rows go by import where they are all that the table will have
 * @param distribution how rows are divided among tasks
 * @param hold how long a statement keeps the versions that it is checked against
 * @param sequenceColumn the column of a stream that orders the versions of a key
 * @param acceptedBatch the micro-batch to write although it does not follow the table's last one
 */
public record TikvWriteOptions(
    boolean upsert,
    boolean mayImport,
    Mode distribution,
    HoldTimes hold,
    Optional<String> sequenceColumn,
    Optional<String> acceptedBatch) {
  /** Way to divide rows among tasks. */
  public enum Mode {
    /** As suits the table and the statement. */
    AUTO,
    /** By ranges of the primary key, for which Spark samples the rows first. */
    RANGE,
    /** By a hash of the primary key. */
    HASH,
    /** As they come. */
    NONE
  }

  /** Reads options, and refuses those that are unknown or have no such value. */
  public static TikvWriteOptions of(CaseInsensitiveStringMap options) {
    return new TikvWriteOptions(
        TikvReadOptions.flag(options, TikvReadOptions.UPSERT, false),
        TikvReadOptions.flag(options, TikvReadOptions.IMPORT, true),
        mode(options.getOrDefault(TikvReadOptions.DISTRIBUTION, "auto")),
        TikvReadOptions.of(options).hold(),
        Optional.ofNullable(options.get(TikvReadOptions.SEQUENCE_COLUMN)).map(String::trim),
        Optional.ofNullable(options.get(TikvReadOptions.ACCEPT_BATCH)).map(String::trim));
  }

  private static Mode mode(String text) {
    for (Mode mode : Mode.values()) {
      if (mode.name().equalsIgnoreCase(text.trim())) {
        return mode;
      }
    }
    throw TikvException.of(
        TikvException.Code.INVALID_OPTION,
        "option '"
            + TikvReadOptions.DISTRIBUTION
            + "' must be auto, range, hash or none, not '"
            + text
            + "'");
  }
}
