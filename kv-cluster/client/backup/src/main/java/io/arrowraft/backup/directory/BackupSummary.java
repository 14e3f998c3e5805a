package io.arrowraft.backup.directory;

import io.arrowraft.backup.format.BackupPart;
import io.arrowraft.backup.format.PartId;
import io.arrowraft.keys.Timestamp;
import java.util.List;

/**
 * A summary of a backup, or of the part of it that was restored. Counts describe all data at the
 * backup's timestamp, including data stored in earlier backups of the chain.
 *
 * @param number the backup's number in its directory, starting at 1
 * @param incremental whether the backup depends on the previous one
 * @param keys number of transactional keys outside tables
 * @param fileBytes total size of this backup's own files
 */
public record BackupSummary(
    int number,
    Timestamp timestamp,
    boolean incremental,
    int tables,
    long rows,
    long keys,
    long rawKeys,
    long fileBytes) {
  public static BackupSummary of(Manifest manifest, List<BackupPart> parts) {
    return new BackupSummary(
        manifest.number(),
        manifest.at(),
        parts.stream().anyMatch(part -> !part.whole()),
        (int) parts.stream().filter(part -> part.id().kind() == PartId.Kind.ROWS).count(),
        count(parts, PartId.Kind.ROWS),
        count(parts, PartId.Kind.KEYS),
        count(parts, PartId.Kind.RAW),
        parts.stream()
            .flatMap(part -> part.files().stream())
            .mapToLong(BackupPart.DataFile::bytes)
            .sum());
  }

  /** Numbers the summary of a replayed log like the backup that the log follows. */
  public BackupSummary ofBase() {
    return new BackupSummary(
        number - 1, timestamp, incremental, tables, rows, keys, rawKeys, fileBytes);
  }

  private static long count(List<BackupPart> parts, PartId.Kind kind) {
    return parts.stream()
        .filter(part -> part.id().kind() == kind)
        .mapToLong(part -> part.keys().count())
        .sum();
  }
}
