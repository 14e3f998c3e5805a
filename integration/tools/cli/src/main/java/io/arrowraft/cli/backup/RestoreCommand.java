package io.arrowraft.cli.backup;

import io.arrowraft.backup.Backup;
import io.arrowraft.backup.directory.BackupSummary;
import io.arrowraft.backup.job.RestoreOptions;
import io.arrowraft.backup.log.LogWindow;
import io.arrowraft.backup.log.PointInTime;
import io.arrowraft.backup.restore.Restore;
import io.arrowraft.backup.storage.BackupStorage;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.table.TableName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command that restores a backup into a cluster. */
@Command(
    name = "restore",
    mixinStandardHelpOptions = true,
    description = {
      "Restore a backup into a running cluster, which can have any number of stores.",
      "All backup files are verified first, and existing data is never overwritten. The restored"
          + " tables become visible atomically at the end. To resume an interrupted restore, run"
          + " the command again."
    })
public final class RestoreCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "LOCATION",
      arity = "0..1",
      description = "Backup directory or s3://bucket/prefix, as passed to `arrowraft backup`.")
  private String location;

  @Option(
      names = "--backup",
      paramLabel = "NUMBER",
      description = "Number of the backup to restore, as shown by --list (default: the latest).")
  private Integer number;

  @Option(
      names = "--table",
      paramLabel = "NAME",
      converter = TableNameConverter.class,
      description = "Restore only this table, given as namespace.table. Can be repeated.")
  private List<TableName> tables = new ArrayList<>();

  @Option(
      names = "--as",
      paramLabel = "NAME",
      converter = TableNameConverter.class,
      description =
          "Restore the table under this name. Requires that exactly one table is restored.")
  private TableName as;

  @Option(
      names = "--list",
      description = "List the backups in LOCATION and exit. Does not connect to a cluster.")
  private boolean list;

  @Option(
      names = "--check",
      description = "Verify the backup files and exit. Does not connect to a cluster.")
  private boolean check;

  @Option(
      names = "--abort",
      description = "Abort the cluster's unfinished restore. Takes no LOCATION.")
  private boolean abort;

  @Mixin private PointInTimeOptions pointInTime;
  @Mixin private BackupStorageOptions storageOptions;
  @Mixin private BackupTransferOptions transferOptions;
  @Mixin private BackupConnectionOptions cluster;
  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    validateArguments();
    try (BackupOutput output = new BackupOutput(spec)) {
      if (abort) {
        abort(output);
        return 0;
      }
      try (BackupStorage storage = storageOptions.openForReading(location)) {
        if (list) {
          Backup.list(storage).forEach(backup -> output.result("", backup));
          LogWindow.read(storage).ifPresent(output::result);
        } else {
          restoreOrCheck(storage, output);
        }
      }
    }
    return 0;
  }

  private void restoreOrCheck(BackupStorage storage, BackupOutput output) throws IOException {
    RestoreOptions options =
        RestoreOptions.defaults()
            .withBackup(Optional.ofNullable(number))
            .withTables(tables)
            .withAs(Optional.ofNullable(as))
            .withTransfer(transferOptions.transfer(storageOptions.address(location)));
    if (pointInTime.isSet()) {
      restoreOrCheck(storage, pointInTime.target(storage, output), options, output);
    } else if (check) {
      output.result("Verified all files of ", Restore.check(storage, options, output));
    } else {
      try (AsyncClient client = cluster.connect()) {
        BackupSummary restored = Restore.run(client, storage, options, output);
        output.result("Restored from ", restored);
        output.warnOfRawKeys(restored);
      }
    }
  }

  private void restoreOrCheck(
      BackupStorage storage, PointInTime point, RestoreOptions options, BackupOutput output)
      throws IOException {
    if (check) {
      output.replayed("Verified all files of ", Restore.check(storage, point, options, output));
      return;
    }
    try (AsyncClient client = cluster.connect()) {
      output.replayed("Restored from ", Restore.run(client, storage, point, options, output));
    }
  }

  private void abort(BackupOutput output) {
    try (AsyncClient client = cluster.connect()) {
      output.result(
          Restore.abort(client)
              .map(
                  which ->
                      "Aborted the restore of "
                          + which
                          + ". Keys outside tables that were already restored are kept.")
              .orElse("The cluster has no unfinished restore."));
    }
  }

  private void validateArguments() {
    boolean hasSelection = check || number != null || as != null || !tables.isEmpty();
    if (pointInTime.isSet() && (abort || list || number != null)) {
      throw new ParameterException(
          spec.commandLine(), "--at cannot be combined with --abort, --list or --backup.");
    }
    if (abort && (hasSelection || list || location != null)) {
      throw new ParameterException(
          spec.commandLine(),
          "--abort accepts only connection options, because a cluster has at most one unfinished"
              + " restore.");
    }
    if (!abort && location == null) {
      throw new ParameterException(
          spec.commandLine(), "Missing the backup directory or S3 URL (LOCATION).");
    }
    if (list && hasSelection) {
      throw new ParameterException(
          spec.commandLine(), "--list cannot be combined with --check, --backup, --table or --as.");
    }
  }
}
