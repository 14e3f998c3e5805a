package io.arrowraft.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows the running operators, or the current or last operator of one region. */
@Command(
    name = "operator",
    mixinStandardHelpOptions = true,
    description = {
      "List the running operators, or show the current or most recent operator of one region.",
      "An operator is a sequence of steps that moves, splits or merges a region. Subcommands create"
          + " and cancel operators."
    },
    subcommands = {
      OperatorSubcommands.Add.class,
      OperatorSubcommands.Remove.class,
      OperatorSubcommands.History.class
    })
final class CtlOperatorCommand implements Callable<Integer> {
  @Parameters(
      arity = "0..1",
      paramLabel = "REGION",
      description = "Show only the operator of the region with this ID.")
  private Long region;

  @Option(
      names = "--kind",
      defaultValue = "",
      description =
          "List only operators of these kinds: admin, leader, region, replica, hot, merge or"
              + " split.")
  private String kinds;

  @Mixin private CtlRequests pd;

  @Override
  public Integer call() {
    String filter = kinds.isEmpty() ? "" : "&kind=" + CtlRequests.urlEncode(kinds);
    return region == null
        ? pd.print(
            "/operators?object=1" + filter, "No operators were found.", CtlOperatorCommand::table)
        : pd.print(
            "/operators/" + region,
            "The region has no operator.",
            response -> table(List.of(response)));
  }

  static TextTable table(Iterable<JsonNode> operators) {
    TextTable table =
        new TextTable("REGION", "OPERATOR", "KIND", "STATUS", "STEP", "STEPS", "REASON");
    for (JsonNode operator : operators) {
      List<String> steps = new ArrayList<>();
      operator.path("steps").forEach(step -> steps.add(step.asText()));
      table.row(
          operator.path("region_id"),
          operator.path("desc"),
          operator.path("kind"),
          operator.path("status").asText("RUNNING"),
          operator.path("current_step"),
          String.join("; ", steps),
          operator.path("reason").asText());
    }
    return table;
  }
}
