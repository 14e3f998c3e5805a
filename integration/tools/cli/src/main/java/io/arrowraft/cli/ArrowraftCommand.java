package io.arrowraft.cli;

import io.arrowraft.cli.backup.BackupCommand;
import io.arrowraft.cli.backup.RestoreCommand;
import io.arrowraft.cli.check.CheckCommand;
import io.arrowraft.cli.config.ConfigCommand;
import io.arrowraft.cli.ctl.CtlCommand;
import io.arrowraft.cli.diagnose.DiagnoseCommand;
import io.arrowraft.cli.process.FatalExit;
import io.arrowraft.cli.recover.RecoverCommand;
import io.arrowraft.cli.replicate.ReplicateCommand;
import io.arrowraft.cli.sql.SqlShellCommand;
import io.arrowraft.cli.sqlserver.SqlServerCommand;
import io.arrowraft.cli.store.StoreCommand;
import io.arrowraft.cli.transfer.ExportCommand;
import io.arrowraft.cli.transfer.ImportCommand;
import io.arrowraft.runtime.SharedDefaults;
import io.arrowraft.runtime.files.LocalFiles;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** Entry point of the launcher. */
@Command(
    name = "arrowraft",
    mixinStandardHelpOptions = true,
    version = "arrowraft " + SharedDefaults.RELEASE,
    description = "A distributed transactional key-value store that Apache Spark queries directly.")
public final class ArrowraftCommand {
  private static final List<Class<?>> COMMANDS =
      List.of(
          QuickstartCommand.class,
          UpCommand.class,
          SqlShellCommand.class,
          PlacementDriverCommand.class,
          StoreCommand.class,
          SqlServerCommand.class,
          CtlCommand.class,
          ConfigCommand.class,
          ImportCommand.class,
          ExportCommand.class,
          ReplicateCommand.class,
          BackupCommand.class,
          RestoreCommand.class,
          RecoverCommand.class,
          CheckCommand.class,
          DiagnoseCommand.class,
          TrainingCommand.class,
          CommandLine.HelpCommand.class);

  @Option(
      names = "--debug",
      scope = ScopeType.INHERIT,
      description = "Print the stack trace if the command fails.")
  private boolean debug;

  private ArrowraftCommand() {}

  public static void main(String[] arguments) {
    int code = 1;
    try {
      code = run(arguments);
    } catch (Error fatal) {
      System.err.println("arrowraft: " + fatal);
      fatal.printStackTrace();
    } finally {
      // Ends the process even if a library left threads behind.
      System.exit(code);
    }
  }

  static int run(String... arguments) {
    return commandLine(arguments).execute(arguments);
  }

  /**
   * Builds the command line parser, with only the subcommands needed for {@code arguments}.
   *
   * @param arguments the command line arguments; if there are none, all subcommands are added
   */
  public static CommandLine commandLine(String... arguments) {
    ArrowraftCommand root = new ArrowraftCommand();
    CommandLine command = new CommandLine(root);
    List<String> words = Stream.of(arguments).filter(word -> !word.startsWith("-")).toList();
    Subcommands.add(command, COMMANDS, words, 0);
    CommandLine ctl = command.getSubcommands().get("ctl");
    if (ctl != null) {
      Subcommands.add(ctl, CtlCommand.COMMANDS, words, 1);
    }
    CommandLine store = command.getSubcommands().get("store");
    if (store != null) {
      Subcommands.add(store, StoreCommand.COMMANDS, words, 1);
    }
    // Register after adding the subcommands, because a converter applies only to subcommands
    // already added.
    command.registerConverter(Path.class, ArrowraftCommand::localPath);
    command.setExecutionStrategy(
        parsed -> {
          ParentOptions.propagate(parsed);
          return new CommandLine.RunLast().execute(parsed);
        });
    return command.setExecutionExceptionHandler(
        (failure, failed, parsed) -> {
          FatalExit exit = FatalExit.of(parsed.commandSpec().name(), failure);
          boolean diskFailure = exit.code() != FatalExit.INTERNAL_ERROR;
          failed.getErr().println("arrowraft: " + (diskFailure ? exit.text() : describe(failure)));
          if (root.debug) {
            failure.printStackTrace(failed.getErr());
          }
          return diskFailure ? exit.code() : 1;
        });
  }

  private static Path localPath(String text) {
    Path path = Path.of(text);
    try {
      return LocalFiles.requireLocal(path);
    } catch (IllegalArgumentException url) {
      throw new CommandLine.TypeConversionException(
          url.getMessage().replace(path.toString(), text));
    }
  }

  private static String describe(Throwable failure) {
    String message =
        failure instanceof FileSystemException fileFailure
            ? describe(fileFailure)
            : failure.getMessage();
    return message == null || message.isBlank() ? failure.toString() : message;
  }

  /** Describes a file system error. The exception's own message often contains only the path. */
  private static String describe(FileSystemException failure) {
    String reason =
        failure instanceof FileAlreadyExistsException
            ? "already exists and is not a directory"
            : failure instanceof NoSuchFileException
                ? "no such file or directory"
                : failure instanceof AccessDeniedException
                    ? "permission denied"
                    : failure.getReason() == null ? failure.toString() : failure.getReason();
    return failure.getFile() + ": " + reason;
  }
}
