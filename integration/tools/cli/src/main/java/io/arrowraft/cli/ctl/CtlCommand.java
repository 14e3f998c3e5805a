package io.arrowraft.cli.ctl;

import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code ctl} command, which inspects and administers a running cluster. */
@Command(
    name = "ctl",
    mixinStandardHelpOptions = true,
    description = {
      "Inspect and administer a running cluster.",
      "Information about stores, regions, operators, schedulers and members comes from the"
          + " placement driver."
    })
public final class CtlCommand implements Runnable {
  /** All subcommands. {@code Subcommands} instantiates only the one that is invoked. */
  public static final List<Class<?>> COMMANDS =
      List.of(
          CtlStoreCommand.class,
          CtlRegionCommand.class,
          CtlTableCommand.class,
          CtlOperatorCommand.class,
          CtlSchedulerCommand.class,
          CtlMemberCommand.class,
          CtlHealthCommand.class,
          CtlZoneCommand.class,
          CtlLatencyCommand.class,
          CtlEventCommand.class,
          CtlHotCommand.class,
          CtlQueryCommand.class,
          CtlSlowCommand.class,
          CtlConfigCommand.class,
          CtlColumnarCommand.class,
          CtlGcCommand.class,
          CtlMvccCommand.class,
          CtlDroppedCommand.class,
          CtlTsoCommand.class,
          CommandLine.HelpCommand.class);

  /**
   * The connection and output options. They are declared here so that they may precede the
   * subcommand, which receives their values.
   */
  @SuppressWarnings("UnusedVariable") // picocli reads it
  @Mixin
  private CtlRequests pd;

  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "Missing a subcommand, such as store, region or member.");
  }
}
