package io.arrowraft.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Shows the placement driver's schedulers. */
@Command(
    name = "scheduler",
    mixinStandardHelpOptions = true,
    description = {
      "List the schedulers, which create operators to balance the cluster.",
      "Subcommands add, remove, pause, resume and configure schedulers."
    },
    subcommands = {
      SchedulerSubcommands.Add.class,
      SchedulerSubcommands.Remove.class,
      SchedulerSubcommands.Pause.class,
      SchedulerSubcommands.Resume.class,
      SchedulerSubcommands.Config.class
    })
final class CtlSchedulerCommand implements Callable<Integer> {
  @Mixin private CtlRequests pd;

  @Override
  public Integer call() {
    return pd.print("/scheduler-config", "No schedulers were found.", CtlSchedulerCommand::table);
  }

  private static TextTable table(JsonNode schedulers) {
    TextTable table = new TextTable("SCHEDULER", "PAUSED", "SETTINGS");
    schedulers
        .properties()
        .forEach(
            each ->
                table.row(
                    each.getKey(),
                    each.getValue().path("paused").asBoolean() ? "yes" : "no",
                    each.getValue().path("config").isEmpty()
                        ? ""
                        : each.getValue().path("config").toString()));
    return table;
  }
}
