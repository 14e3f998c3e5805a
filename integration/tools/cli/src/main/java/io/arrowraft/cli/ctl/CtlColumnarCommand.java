package io.arrowraft.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.label.KeyLabels;
import io.arrowraft.pd.client.ColumnarLabel;
import io.arrowraft.pd.placement.ColumnarRules;
import io.arrowraft.pd.placement.Rule;
import io.arrowraft.pd.settings.RuleJson;
import io.arrowraft.table.TableName;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows or changes the placement rules that add columnar learners to regions. */
@Command(
    name = "columnar",
    mixinStandardHelpOptions = true,
    description = {
      "Show or change which tables have learner replicas on columnar stores (label"
          + " engine=columnar).",
      "Analytical queries are routed to these learners automatically."
    },
    subcommands = CtlColumnarCommand.SetLearners.class)
final class CtlColumnarCommand implements Callable<Integer> {
  /** The id prefix of per-table rules. */
  private static final String TABLE_RULE_PREFIX = "table-";

  @Mixin private CtlRequests pd;

  @Override
  public Integer call() {
    JsonNode rules = pd.get("/config/rules/group/" + ColumnarRules.GROUP);
    Map<ByteString, String> tables =
        rules.valueStream().anyMatch(CtlColumnarCommand::isTableRule) ? tablesByStart() : Map.of();
    for (JsonNode rule : rules) {
      if (isTableRule(rule)) {
        ((ObjectNode) rule).put("table", tables.get(RuleJson.rule(rule).startKey()));
      }
    }
    return pd.print(rules, CtlColumnarCommand::table);
  }

  private static boolean isTableRule(JsonNode rule) {
    return rule.path("id").asText().startsWith(TABLE_RULE_PREFIX);
  }

  private Map<ByteString, String> tablesByStart() {
    try (AsyncClient client = AsyncClient.connect(pd.client())) {
      return client.await(client.tables().tables()).stream()
          .map(TableName::toString)
          .collect(Collectors.toMap(name -> KeyLabels.startOf(idOf(client, name)), name -> name));
    }
  }

  private static TextTable table(JsonNode rules) {
    TextTable table = new TextTable("RULE", "LEARNERS", "APPLIES TO");
    rules.forEach(rule -> table.row(rule.path("id"), rule.path("count"), appliesTo(rule)));
    return table;
  }

  private static String appliesTo(JsonNode rule) {
    if (rule.hasNonNull("table")) {
      return rule.path("table").asText();
    }
    if (isTableRule(rule)) {
      return "nothing: the table was dropped, truncated or replaced; update or remove the rule with"
          + " `columnar set --table`";
    }
    String keys = rule.path("start_key").asText() + ".." + rule.path("end_key").asText();
    return keys.equals("..") ? "all data" : "keys " + keys;
  }

  private static long idOf(AsyncClient client, String table) {
    return client.await(client.tables().open(table)).schema().tableId();
  }

  @Command(
      name = "set",
      mixinStandardHelpOptions = true,
      description = "Set the number of columnar learners per region.")
  static final class SetLearners implements Callable<Integer> {
    @Parameters(
        paramLabel = "LEARNERS",
        description = "Number of learners per region, usually 1. Use 0 to remove the rule.")
    private int learners;

    @Option(
        names = "--table",
        paramLabel = "NAME",
        description = {
          "Apply the rule only to this table, such as tpch.lineitem (default: all data).",
          "Truncating or replacing a table changes its key range, so run the command again"
              + " afterwards."
        })
    private String table;

    @Mixin private CtlRequests pd;

    @Override
    public Integer call() {
      if (learners == 0) {
        return pd.change("DELETE", "/config/rule/" + ColumnarRules.GROUP + "/" + ruleId(), null);
      }
      Rule rule = table == null ? ColumnarRules.everywhere(learners) : ruleOfTable();
      long stores = columnarStores();
      if (stores < learners) {
        throw new IllegalStateException(
            "%d learners require as many columnar stores, but the cluster has %d."
                    .formatted(learners, stores)
                + " Add one with `arrowraft store add --labels engine=columnar`.");
      }
      return pd.change("POST", "/config/rule", RuleJson.of(rule).toString());
    }

    /**
     * Returns the rule id. It is based on the table's name, so that the rule can still be updated
     * or removed after the table's key range has changed.
     */
    private String ruleId() {
      return table == null
          ? ColumnarRules.ALL
          : TABLE_RULE_PREFIX
              + CtlRequests.urlEncode(table.toLowerCase(Locale.ROOT)).replaceAll("[%+*]", ":");
    }

    private Rule ruleOfTable() {
      try (AsyncClient client = AsyncClient.connect(pd.client())) {
        long id = idOf(client, table);
        return ColumnarRules.between(
            ruleId(), KeyLabels.startOf(id), KeyLabels.startOf(id + 1), learners);
      }
    }

    private long columnarStores() {
      long count = 0;
      for (JsonNode store : pd.get("/stores").path("stores")) {
        for (JsonNode label : store.at("/store/labels")) {
          count +=
              ColumnarLabel.is(label.path("key").asText(), label.path("value").asText()) ? 1 : 0;
        }
      }
      return count;
    }
  }
}
