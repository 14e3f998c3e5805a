package io.arrowraft.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Shows the health of the placement driver's members. */
@Command(
    name = "health",
    mixinStandardHelpOptions = true,
    description =
        "Show the health of the placement driver's members. Exits with 1 if any is unhealthy.")
final class CtlHealthCommand implements Callable<Integer> {
  @Mixin private CtlRequests pd;

  @Override
  public Integer call() {
    JsonNode members = pd.get("/health");
    pd.print(members, CtlHealthCommand::table);
    return members.findValues("health").stream().allMatch(JsonNode::asBoolean) ? 0 : 1;
  }

  private static TextTable table(JsonNode members) {
    TextTable table = new TextTable("NAME", "ADDRESS", "HEALTHY");
    for (JsonNode member : members) {
      table.row(
          member.path("name"),
          member.at("/client_urls/0"),
          member.path("health").asBoolean() ? "yes" : "no");
    }
    return table;
  }
}
