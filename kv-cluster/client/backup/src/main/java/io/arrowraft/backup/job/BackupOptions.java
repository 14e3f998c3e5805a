package io.arrowraft.backup.job;

import io.arrowraft.runtime.Durations;
import io.arrowraft.table.TableName;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;

/**
 * Options for a backup.
 *
 * @param tables the tables to back up; empty for the whole cluster
 * @param full whether to take a full backup even if an incremental one is possible
 * @param hold how long to hold back garbage collection at this backup's timestamp after it
 *     completes, so that the next backup can be incremental; zero to disable
 * @param fileBytes approximate uncompressed size of the keys and values in one file; also the
 *     amount of work repeated after an interruption
 */
@RecordBuilder
public record BackupOptions(
    List<TableName> tables,
    boolean full,
    RowFormat format,
    Duration hold,
    long fileBytes,
    BackupTransfer transfer)
    implements BackupOptionsBuilder.With {
  public BackupOptions {
    tables = List.copyOf(new TreeSet<>(tables));
    Objects.requireNonNull(format, "format");
    if (hold.isNegative() || fileBytes < 1) {
      throw new IllegalArgumentException(
          "hold must not be negative and fileBytes must be positive, but they are "
              + Durations.format(hold)
              + " and "
              + fileBytes
              + ".");
    }
  }

  /** Returns the defaults: the whole cluster, incremental if possible, in 64 MiB files. */
  public static BackupOptions defaults() {
    return new BackupOptions(
        List.of(), false, RowFormat.PAIRS, Duration.ZERO, 64 << 20, BackupTransfer.LOCAL);
  }
}
