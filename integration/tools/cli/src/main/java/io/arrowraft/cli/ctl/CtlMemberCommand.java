package io.arrowraft.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Shows the members of the placement driver. */
@Command(
    name = "member",
    mixinStandardHelpOptions = true,
    description = {
      "List the members of the placement driver and their roles.",
      "Subcommands transfer the leadership, set leader priorities and remove members."
    },
    subcommands = {
      MemberSubcommands.Leader.class,
      MemberSubcommands.Priority.class,
      MemberSubcommands.Delete.class
    })
final class CtlMemberCommand implements Callable<Integer> {
  @Mixin private CtlRequests pd;

  @Override
  public Integer call() {
    return pd.print("/members", "No members were found.", CtlMemberCommand::table);
  }

  private static TextTable table(JsonNode response) {
    TextTable table = new TextTable("NAME", "ID", "ADDRESS", "ZONE", "ROLE", "VERSION", "CLUSTER");
    String leader = response.at("/leader/member_id").asText();
    for (JsonNode member : response.path("members")) {
      table.row(
          member.path("name"),
          member.path("member_id"),
          member.at("/client_urls/0"),
          member.path("zone"),
          member.path("member_id").asText().equals(leader) ? "leader" : "follower",
          member.path("binary_version"),
          response.at("/header/cluster_id"));
    }
    return table;
  }
}
