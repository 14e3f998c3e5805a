package io.arrowraft.cli.backup;

import io.arrowraft.backup.Backup;
import io.arrowraft.backup.Restore;
import io.arrowraft.backup.RestoreOptions;
import io.arrowraft.client.ArrowraftClient;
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
      "Bring a backup into a running cluster of any size.",
      "All files are checked first, and nothing is overwritten. Tables appear at the end, all at once. A restore that was interrupted is resumed."
    })
public final class RestoreCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "DIR",
      arity = "0..1",
      description = "The directory that backups were written to.")
  private Path directory;

  @Option(
      names = "--backup",
      paramLabel = "NUMBER",
      description = "Which of them (default: the newest).")
  private Integer number;

  @Option(
      names = "--table",
      paramLabel = "NAME",
      converter = TableNameConverter.class,
      description = "This table alone, as namespace.table; may be repeated.")
  private List<TableName> tables = new ArrayList<>();

  @Option(
      names = "--as",
      paramLabel = "NAME",
      converter = TableNameConverter.class,
      description = "Another name for the one table that is restored.")
  private TableName as;

  @Option(names = "--list", description = "Only show the backups; needs no cluster.")
  private boolean list;

  @Option(names = "--check", description = "Only check the files; needs no cluster.")
  private boolean check;

  @Option(
      names = "--abort",
      description = "Give up the cluster's unfinished restore; takes no DIR.")
  private boolean abort;

  @Mixin private ClusterAccess cluster;
  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    checkWords();
    RestoreOptions options =
        new RestoreOptions(
            Optional.ofNullable(number),
            tables,
            Optional.ofNullable(as),
            RestoreOptions.defaults().checkpointBytes());
    try (BackupOutput output = new BackupOutput(spec)) {
      if (list) {
        Backup.list(directory).forEach(backup -> output.result("", backup));
      } else if (check) {
        output.result("all files are sound of ", Restore.check(directory, options, output));
      } else {
        change(options, output);
      }
    }
    return 0;
  }

  private void change(RestoreOptions options, BackupOutput output) throws IOException {
    try (ArrowraftClient client = cluster.connect()) {
      if (abort) {
        output.result(
            Restore.abort(client)
                .map(
                    which ->
                        "gave up the restore of "
                            + which
                            + "; keys that it has brought outside of tables stay")
                .orElse("the cluster has no unfinished restore"));
      } else {
        output.result("restored from ", Restore.run(client, directory, options, output));
      }
    }
  }

  private void checkWords() {
    boolean chooses = check || number != null || as != null || !tables.isEmpty();
    if (abort && (chooses || list || directory != null)) {
      throw new ParameterException(
          spec.commandLine(),
          "--abort takes only the cluster, which has one unfinished restore at most");
    }
    if (!abort && directory == null) {
      throw new ParameterException(spec.commandLine(), "name the directory of the backups");
    }
    if (list && chooses) {
      throw new ParameterException(spec.commandLine(), "--list takes only the directory");
    }
  }
}
