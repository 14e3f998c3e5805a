package io.arrowraft.cli.backup;

import io.arrowraft.backup.BackupPruning;
import io.arrowraft.backup.storage.BackupStorage;
import io.arrowraft.keys.Timestamps;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command that deletes old backups and log files. */
@Command(
    name = "prune",
    mixinStandardHelpOptions = true,
    description =
        "Delete the backups and log files that no restore within a period needs. Does not connect"
            + " to a cluster.")
final class BackupPruneCommand implements Callable<Integer> {
  @Parameters(paramLabel = "LOCATION", description = "Backup directory or s3://bucket/prefix.")
  private String location;

  @Option(
      names = "--keep",
      required = true,
      paramLabel = "TIME",
      converter = BackupCommand.TimeConverter.class,
      description = "Period to keep restorable, such as 7d. It ends at the newest restorable time.")
  private Duration keep;

  @Option(names = "--dry-run", description = "Only report what would be deleted.")
  private boolean dryRun;

  @Mixin private BackupStorageOptions storageOptions;
  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    try (BackupStorage storage = storageOptions.openForReading(location);
        BackupOutput output = new BackupOutput(spec)) {
      BackupPruning pruned = BackupPruning.run(storage, keep, dryRun);
      output.result(
          String.format(
              Locale.ROOT,
              "%s %s and %,d log files (%,d bytes). Everything needed for the times from %s is kept.",
              dryRun ? "Would delete" : "Deleted",
              pruned.backups().isEmpty() ? "no backups" : "the backups " + pruned.backups(),
              pruned.logFiles(),
              pruned.logBytes(),
              Timestamps.describe(pruned.keptFrom().value())));
    }
    return 0;
  }
}
