package io.arrowraft.cli.recover;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code recover} command, which groups the disaster recovery procedures. */
@Command(
    name = "recover",
    mixinStandardHelpOptions = true,
    description = "Recover a cluster that has permanently lost its placement driver or its stores.",
    subcommands = {
      RecoverPdCommand.class,
      RecoverRegionsCommand.class,
      RecoverTombstoneCommand.class,
      CommandLine.HelpCommand.class,
      RecoverStoresCommand.class,
    })
public final class RecoverCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "Missing a subcommand.");
  }
}
