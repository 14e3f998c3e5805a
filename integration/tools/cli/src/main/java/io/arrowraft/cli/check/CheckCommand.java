package io.arrowraft.cli.check;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code check} command, which groups the verifications of stored data. */
@Command(
    name = "check",
    mixinStandardHelpOptions = true,
    description = "Verify the data of a running cluster.",
    subcommands = {CheckTableCommand.class, CommandLine.HelpCommand.class})
public final class CheckCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "Missing a subcommand: table.");
  }
}
