package io.arrowraft.cli.backup;

import io.arrowraft.backup.Backup;
import io.arrowraft.backup.LogWindow;
import io.arrowraft.backup.PointInTime;
import io.arrowraft.backup.Restore;
import io.arrowraft.backup.RestoreOptions;
import io.arrowraft.backup.storage.BackupStorage;
import io.arrowraft.backup.storage.StorageAddress;
import io.arrowraft.client.internal.AsyncClient;
import io.arrowraft.table.TableName;
import java.io.IOException;
import java.nio.file.Path;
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
      paramLabel = "DIR",
      arity = "0..1",
      description = "Backup directory, as passed to `arrowraft backup`.")
  private Path directory;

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
      description = "List the backups in DIR and exit. Does not connect to a cluster.")
  private boolean list;

  @Option(
      names = "--check",
      description = "Verify the backup files and exit. Does not connect to a cluster.")
  private boolean check;

  @Option(names = "--abort", description = "Abort the cluster's unfinished restore. Takes no DIR.")
  private boolean abort;

  @Mixin private PointInTimeOptions pointInTime;
  @Mixin private BackupConnectionOptions cluster;
  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    validateArguments();
    RestoreOptions options =
        new RestoreOptions(
            Optional.ofNullable(number),
            tables,
            Optional.ofNullable(as),
            RestoreOptions.defaults().checkpointBytes());
    try (BackupOutput output = new BackupOutput(spec)) {
      if (list) {
        Backup.list(directory).forEach(backup -> output.result("", backup));
        try (BackupStorage storage = StorageAddress.of(directory).open()) {
          LogWindow.read(storage).ifPresent(output::result);
        }
      } else if (pointInTime.isSet()) {
        restoreOrCheck(pointInTime.target(output), options, output);
      } else if (check) {
        output.result("Verified all files of ", Restore.check(directory, options, output));
      } else {
        restoreOrAbort(options, output);
      }
    }
    return 0;
  }

  private void restoreOrCheck(PointInTime point, RestoreOptions options, BackupOutput output)
      throws IOException {
    try (BackupStorage storage = StorageAddress.of(directory).open()) {
      if (check) {
        output.replayed("Verified all files of ", Restore.check(storage, point, options, output));
        return;
      }
      try (AsyncClient client = cluster.connect()) {
        output.replayed("Restored from ", Restore.run(client, storage, point, options, output));
      }
    }
  }

  private void restoreOrAbort(RestoreOptions options, BackupOutput output) throws IOException {
    try (AsyncClient client = cluster.connect()) {
      if (abort) {
        output.result(
            Restore.abort(client)
                .map(
                    which ->
                        "Aborted the restore of "
                            + which
                            + ". Keys outside tables that were already restored are kept.")
                .orElse("The cluster has no unfinished restore."));
      } else {
        output.result("Restored from ", Restore.run(client, directory, options, output));
      }
    }
  }

  private void validateArguments() {
    boolean hasSelection = check || number != null || as != null || !tables.isEmpty();
    if (pointInTime.isSet() && (abort || list || number != null)) {
      throw new ParameterException(
          spec.commandLine(), "--at cannot be combined with --abort, --list or --backup.");
    }
    if (abort && (hasSelection || list || directory != null)) {
      throw new ParameterException(
          spec.commandLine(),
          "--abort accepts only connection options, because a cluster has at most one unfinished"
              + " restore.");
    }
    if (!abort && directory == null) {
      throw new ParameterException(spec.commandLine(), "Missing the backup directory (DIR).");
    }
    if (list && hasSelection) {
      throw new ParameterException(
          spec.commandLine(), "--list cannot be combined with --check, --backup, --table or --as.");
    }
  }
}
