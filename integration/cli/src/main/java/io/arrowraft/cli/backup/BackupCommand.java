package io.arrowraft.cli.backup;

import io.arrowraft.backup.Backup;
import io.arrowraft.backup.BackupOptions;
import io.arrowraft.backup.BackupSummary;
import io.arrowraft.backup.RowFormat;
import io.arrowraft.client.ArrowraftClient;
import io.arrowraft.table.TableName;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** The command that adds a backup to a directory. */
@Command(
    name = "backup",
    mixinStandardHelpOptions = true,
    description = {
      "Copy a running cluster, or tables of it, as of one timestamp.",
      "The first backup in a directory is full; later ones hold the changes since the one before, if the cluster still has them (--hold). One that was interrupted is resumed."
    })
public final class BackupCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "DIR",
      description = "A new or empty directory, or that of earlier backups.")
  private Path directory;

  @Option(
      names = "--table",
      paramLabel = "NAME",
      converter = TableNameConverter.class,
      description = "This table alone, as namespace.table; may be repeated.")
  private List<TableName> tables = new ArrayList<>();

  @Option(
      names = "--full",
      description = "Copy everything, so that earlier backups are not needed.")
  private boolean full;

  @Option(names = "--parquet", description = "Write the rows of tables as Parquet.")
  private boolean parquet;

  @Option(
      names = "--hold",
      paramLabel = "TIME",
      converter = TimeConverter.class,
      description =
          "Hold garbage collection until the next backup, so that it can be incremental, but no longer than this: 90m, 25h, 8d.")
  private Duration hold = Duration.ZERO;

  @Mixin private ClusterAccess cluster;
  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    BackupOptions options =
        BackupOptions.defaults()
            .withTables(tables)
            .withFull(full)
            .withFormat(parquet ? RowFormat.PARQUET : RowFormat.PAIRS)
            .withHold(hold);
    try (ArrowraftClient client = cluster.connect();
        BackupOutput output = new BackupOutput(spec)) {
      BackupSummary written = Backup.run(client, directory, options, output);
      output.result("wrote ", written);
      if (written.rawKeys() > 0) {
        output.note(
            "Raw keys are not a snapshot: each has the value and expiry that it had when it was read.");
      }
    }
    return 0;
  }

  static final class TimeConverter implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String word) {
      if (!word.matches("\\d{1,6}[smhd]")) {
        throw new TypeConversionException(
            "a time is a number and a unit, as 90m, 25h or 8d, not \"" + word + "\"");
      }
      return Duration.parse((word.endsWith("d") ? "P" : "PT") + word);
    }
  }
}
