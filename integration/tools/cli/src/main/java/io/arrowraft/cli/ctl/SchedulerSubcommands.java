package io.arrowraft.cli.ctl;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Subcommands that manage the placement driver's schedulers. */
final class SchedulerSubcommands {
  private SchedulerSubcommands() {}

  /** Base class of commands that take a scheduler name. */
  private abstract static class NamedSchedulerCommand implements Callable<Integer> {
    @Parameters(
        index = "0",
        paramLabel = "NAME",
        description = "Name of the scheduler, such as balance-leader-scheduler.")
    String name;

    @Mixin CtlRequests pd;

    int post(String body) {
      return pd.change("POST", "/schedulers/" + CtlRequests.urlEncode(name), body);
    }
  }

  /** Base class of commands that take a scheduler name and optional store ids. */
  private abstract static class StoreSchedulerCommand extends NamedSchedulerCommand {
    @Parameters(
        arity = "0..*",
        index = "1..*",
        paramLabel = "STORE",
        description = "Store IDs, for schedulers that apply to specific stores.")
    List<Long> stores = List.of();

    ObjectNode settings() {
      ObjectNode settings = JsonNodeFactory.instance.objectNode();
      if (!stores.isEmpty()) {
        stores.forEach(settings.putArray("store_ids")::add);
      }
      return settings;
    }
  }

  @Command(
      name = "add",
      mixinStandardHelpOptions = true,
      description = {
        "Add a scheduler: evict-leader-scheduler STORE, grant-leader-scheduler STORE,",
        "shuffle-leader-scheduler, shuffle-region-scheduler, shuffle-hot-region-scheduler,",
        "or a scheduler that was removed. Adding an existing scheduler for another store extends"
            + " its list of stores."
      })
  static final class Add extends StoreSchedulerCommand {
    @Override
    public Integer call() {
      return pd.change("POST", "/schedulers", settings().put("name", name).toString());
    }
  }

  @Command(
      name = "remove",
      mixinStandardHelpOptions = true,
      description =
          "Remove a scheduler. To remove only one store from it, append the store ID to the name,"
              + " as in evict-leader-scheduler-4.")
  static final class Remove extends NamedSchedulerCommand {
    @Override
    public Integer call() {
      return pd.change("DELETE", "/schedulers/" + CtlRequests.urlEncode(name), null);
    }
  }

  @Command(
      name = "pause",
      mixinStandardHelpOptions = true,
      description = "Pause a scheduler temporarily. Use the name `all` to pause every scheduler.")
  static final class Pause extends NamedSchedulerCommand {
    @Parameters(
        index = "1",
        arity = "0..1",
        defaultValue = "300",
        paramLabel = "SECONDS",
        description = "Duration of the pause, in seconds (default: ${DEFAULT-VALUE}).")
    private long seconds;

    @Override
    public Integer call() {
      return post(pauseRequest(seconds));
    }
  }

  @Command(
      name = "resume",
      mixinStandardHelpOptions = true,
      description = "Resume a paused scheduler.")
  static final class Resume extends NamedSchedulerCommand {
    @Override
    public Integer call() {
      return post(pauseRequest(0));
    }
  }

  @Command(
      name = "config",
      mixinStandardHelpOptions = true,
      description = "Show the configuration of a scheduler, or set the stores that it applies to.")
  static final class Config extends StoreSchedulerCommand {
    @Override
    public Integer call() {
      if (stores.isEmpty()) {
        return pd.print(
            "/scheduler-config/" + CtlRequests.urlEncode(name),
            "The scheduler does not exist.",
            settings -> new TextTable("SETTINGS").row(settings.toString()));
      }
      return pd.change(
          "POST",
          "/scheduler-config/" + CtlRequests.urlEncode(name) + "/config",
          settings().toString());
    }
  }

  private static String pauseRequest(long seconds) {
    return JsonNodeFactory.instance.objectNode().put("delay", seconds).toString();
  }
}
