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
final class HealthQuery implements Callable<Integer> {
  @Mixin private PdQuestions pd;

  @Override
  public Integer call() {
    JsonNode members = pd.ask("/health");
    pd.print(members, HealthQuery::table);
    return members.findValues("health").stream().allMatch(JsonNode::asBoolean) ? 0 : 1;
  }

  private static Table table(JsonNode members) {
    Table table = new Table("NAME", "ADDRESS", "HEALTHY");
    for (JsonNode member : members) {
      table.row(
          member.path("name"),
          member.at("/client_urls/0"),
          member.path("health").asBoolean() ? "yes" : "no");
    }
    return table;
  }
}
