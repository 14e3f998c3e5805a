package io.arrowraft.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Subcommands for placement rules. */
final class PlacementRuleSubcommands {
  private PlacementRuleSubcommands() {}

  @Command(
      name = "placement-rules",
      mixinStandardHelpOptions = true,
      description =
          "Show or change placement rules, which determine the number, roles and locations of"
              + " replicas.",
      subcommands = {SetRules.class, DeleteRule.class, RuleGroups.class})
  static final class PlacementRules implements Callable<Integer> {

    @Mixin private CtlRequests pd;

    @Override
    public Integer call() {
      return pd.print(
          "/config/rules", "No placement rules were found.", PlacementRuleSubcommands::rules);
    }
  }

  @Command(
      name = "set",
      mixinStandardHelpOptions = true,
      description =
          "Create or replace placement rules from a JSON file, in the format that `--json` prints.")
  static final class SetRules implements Callable<Integer> {
    @Parameters(
        paramLabel = "FILE",
        description =
            "JSON file with one rule, or with an array of rules that replaces all existing rules.")
    private Path file;

    @Mixin private CtlRequests pd;

    @Override
    public Integer call() {
      String json;
      try {
        json = Files.readString(file);
      } catch (IOException unreadable) {
        throw new IllegalArgumentException("Cannot read the file " + file + ".", unreadable);
      }
      return pd.change(
          "POST", json.stripLeading().startsWith("[") ? "/config/rules" : "/config/rule", json);
    }
  }

  @Command(
      name = "delete",
      mixinStandardHelpOptions = true,
      description = "Delete a placement rule.")
  static final class DeleteRule implements Callable<Integer> {
    @Parameters(paramLabel = "GROUP", description = "Group of the rule, such as `pd`.")
    private String group;

    @Parameters(
        index = "1",
        paramLabel = "ID",
        description = "ID of the rule within its group, such as `default`.")
    private String id;

    @Mixin private CtlRequests pd;

    @Override
    public Integer call() {
      return pd.change(
          "DELETE",
          "/config/rule/" + CtlRequests.urlEncode(group) + "/" + CtlRequests.urlEncode(id),
          null);
    }
  }

  @Command(
      name = "groups",
      mixinStandardHelpOptions = true,
      description = "List the placement rule groups.")
  static final class RuleGroups implements Callable<Integer> {

    @Mixin private CtlRequests pd;

    @Override
    public Integer call() {
      return pd.print(
          "/config/rule_groups",
          "No placement rule groups were found.",
          PlacementRuleSubcommands::groups);
    }
  }

  private static TextTable rules(JsonNode rules) {
    TextTable table =
        new TextTable(
            "GROUP",
            "ID",
            "INDEX",
            "START",
            "END",
            "ROLE",
            "COUNT",
            "CONSTRAINTS",
            "LOCATION",
            "ISOLATION");
    for (JsonNode rule : rules) {
      table.row(
          rule.path("group_id"),
          rule.path("id"),
          rule.path("index"),
          rule.path("start_key"),
          rule.path("end_key"),
          rule.path("role"),
          rule.path("count"),
          constraints(rule),
          texts(rule.path("location_labels")),
          rule.path("isolation_level"));
    }
    return table;
  }

  private static TextTable groups(JsonNode groups) {
    TextTable table = new TextTable("GROUP", "INDEX", "OVERRIDE");
    for (JsonNode group : groups) {
      table.row(group.path("id"), group.path("index"), group.path("override"));
    }
    return table;
  }

  private static String constraints(JsonNode rule) {
    List<String> texts = new ArrayList<>();
    for (JsonNode each : rule.path("label_constraints")) {
      texts.add(
          each.path("key").asText()
              + " "
              + each.path("op").asText()
              + " "
              + texts(each.path("values")));
    }
    return String.join("; ", texts);
  }

  private static String texts(JsonNode list) {
    List<String> texts = new ArrayList<>();
    list.forEach(each -> texts.add(each.asText()));
    return String.join(",", texts);
  }
}
