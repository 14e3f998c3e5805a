package io.arrowraft.cli.store;

import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code store} command, which runs, adds, drains and lists stores. */
@Command(
    name = "store",
    mixinStandardHelpOptions = true,
    description = "Run a store, or add, drain and list the stores of a running cluster.")
public final class StoreCommand implements Runnable {
  /** All subcommands. {@code Subcommands} instantiates only the one that is invoked. */
  public static final List<Class<?>> COMMANDS =
      List.of(
          StoreRunCommand.class,
          StoreAddCommand.class,
          StoreDrainCommand.class,
          StoreListCommand.class,
          CommandLine.HelpCommand.class);

  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "Missing a subcommand: run, add, drain or list.");
  }
}
