package io.arrowraft.cli.backup;

import io.arrowraft.backup.Backup;
import io.arrowraft.backup.directory.BackupSummary;
import io.arrowraft.backup.job.BackupOptions;
import io.arrowraft.backup.job.RowFormat;
import io.arrowraft.backup.storage.BackupStorage;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.table.TableName;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** The command that adds a backup to a directory. */
@Command(
    name = "backup",
    mixinStandardHelpOptions = true,
    subcommands = {BackupLogCommand.class, BackupPruneCommand.class},
    description = {
      "Back up a running cluster, or selected tables, as of a single timestamp.",
      "The first backup in a location is a full backup. Later backups are incremental, provided"
          + " that garbage collection has not passed the previous one (see --hold). To resume an"
          + " interrupted backup, run the command again."
    })
public final class BackupCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "LOCATION",
      arity = "0..1",
      description =
          "Backup directory or s3://bucket/prefix. Must be new, be empty, or contain earlier backups.")
  private String location;

  @Option(
      names = "--table",
      paramLabel = "NAME",
      converter = TableNameConverter.class,
      description = "Back up only this table, given as namespace.table. Can be repeated.")
  private List<TableName> tables = new ArrayList<>();

  @Option(
      names = "--full",
      description = "Take a full backup, even if an incremental backup is possible.")
  private boolean full;

  @Option(
      names = "--parquet",
      description = "Write table rows as Parquet files instead of key-value pairs.")
  private boolean parquet;

  @Option(
      names = "--hold",
      paramLabel = "TIME",
      converter = TimeConverter.class,
      description =
          "Hold back garbage collection until the next backup, so that it can be incremental, for"
              + " at most this duration, such as 90m, 25h or 8d.")
  private Duration hold = Duration.ZERO;

  @Mixin private BackupStorageOptions storageOptions;
  @Mixin private BackupTransferOptions transferOptions;
  @Mixin private BackupConnectionOptions cluster;
  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    if (location == null) {
      throw new ParameterException(
          spec.commandLine(), "Missing the backup directory or S3 URL (LOCATION).");
    }
    BackupOptions options =
        BackupOptions.defaults()
            .withTables(tables)
            .withFull(full)
            .withFormat(parquet ? RowFormat.PARQUET : RowFormat.PAIRS)
            .withHold(hold)
            .withTransfer(transferOptions.transfer(storageOptions.address(location)));
    try (AsyncClient client = cluster.connect();
        BackupStorage storage = storageOptions.openForWriting(location);
        BackupOutput output = new BackupOutput(spec)) {
      BackupSummary written = Backup.run(client, storage, options, output);
      output.result("Wrote ", written);
      output.warnOfRawKeys(written);
    }
    return 0;
  }

  static final class TimeConverter implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String argument) {
      if (!argument.matches("\\d{1,6}[smhd]")) {
        throw new TypeConversionException(
            "expected a number and a unit, such as 90m, 25h or 8d, but got \"" + argument + "\"");
      }
      return Duration.parse((argument.endsWith("d") ? "P" : "PT") + argument);
    }
  }
}
