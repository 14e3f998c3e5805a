package io.arrowraft.backup.job;

import io.arrowraft.kv.bulk.ImportOptions;
import io.arrowraft.table.TableName;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Options for a restore.
 *
 * @param backup the backup's number in its directory; empty for the newest
 * @param tables the tables to restore; empty for the entire backup
 * @param as a new name for the restored table; requires exactly one table
 * @param checkpointBytes approximate size of the keys and values between two checkpoints; also the
 *     amount of work repeated after an interruption
 */
@RecordBuilder
public record RestoreOptions(
    Optional<Integer> backup,
    List<TableName> tables,
    Optional<TableName> as,
    long checkpointBytes,
    BackupTransfer transfer)
    implements RestoreOptionsBuilder.With {
  public RestoreOptions {
    Objects.requireNonNull(backup, "backup");
    tables = List.copyOf(new TreeSet<>(tables));
    Objects.requireNonNull(as, "as");
    if (checkpointBytes < 1) {
      throw new IllegalArgumentException(
          "checkpointBytes must be positive, but is " + checkpointBytes + ".");
    }
  }

  /**
   * Returns the defaults: the entire newest backup, with a checkpoint after each region's worth of
   * data.
   */
  public static RestoreOptions defaults() {
    return new RestoreOptions(
        Optional.empty(),
        List.of(),
        Optional.empty(),
        ImportOptions.defaults().regionBytes(),
        BackupTransfer.LOCAL);
  }
}
