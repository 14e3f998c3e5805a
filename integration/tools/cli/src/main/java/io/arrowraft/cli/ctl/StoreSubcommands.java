package io.arrowraft.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Subcommands that manage stores. */
final class StoreSubcommands {
  private StoreSubcommands() {}

  @Command(
      name = "delete",
      mixinStandardHelpOptions = true,
      description = {
        "Start removing a store: its replicas move to other stores, and it then becomes a"
            + " tombstone.",
        "Fails if the remaining stores cannot hold all replicas. To wait for the removal, use"
            + " `arrowraft store drain`."
      })
  static final class Delete implements Callable<Integer> {
    @Parameters(paramLabel = "ID", description = "ID of the store.")
    private long id;

    @Option(
        names = "--force",
        description =
            "Declare the store and its data permanently lost, and skip the check that the remaining"
                + " stores can hold all replicas.")
    private boolean force;

    @Mixin private CtlRequests pd;

    @Override
    public Integer call() {
      return pd.change("DELETE", "/store/" + id + (force ? "?force=true" : ""), null);
    }
  }

  @Command(
      name = "cancel-delete",
      mixinStandardHelpOptions = true,
      description = "Cancel the removal of a store that is still being drained.")
  static final class CancelDelete implements Callable<Integer> {
    @Parameters(paramLabel = "ID", description = "ID of the store.")
    private long id;

    @Mixin private CtlRequests pd;

    @Override
    public Integer call() {
      return pd.change("POST", "/store/" + id + "/state?state=Up", null);
    }
  }

  @Command(
      name = "label",
      mixinStandardHelpOptions = true,
      description = "Add, change or remove labels of a store.")
  static final class Label implements Callable<Integer> {
    @Parameters(paramLabel = "ID", description = "ID of the store.")
    private long id;

    @Parameters(
        arity = "1..*",
        index = "1..*",
        paramLabel = "KEY=VALUE",
        description = "Labels to set, such as zone=a. An empty value removes the label.")
    private Map<String, String> labels;

    @Option(names = "--replace", description = "Remove all labels that are not given.")
    private boolean replace;

    @Mixin private CtlRequests pd;

    @Override
    public Integer call() {
      ObjectNode body = JsonNodeFactory.instance.objectNode();
      labels.forEach(body::put);
      return pd.change(
          "POST", "/store/" + id + "/label" + (replace ? "?force=true" : ""), body.toString());
    }
  }

  @Command(
      name = "weight",
      mixinStandardHelpOptions = true,
      description =
          "Set the balancing weights of a store, which determine its proportion of the leaders and"
              + " of the data.")
  static final class Weight implements Callable<Integer> {
    @Parameters(paramLabel = "ID", description = "ID of the store.")
    private long id;

    @Parameters(
        index = "1",
        paramLabel = "LEADER",
        description =
            "Leader weight. Stores initially have weight 1; a store with weight 2 gets twice as"
                + " many leaders.")
    private double leader;

    @Parameters(
        index = "2",
        paramLabel = "REGION",
        description =
            "Region weight. Stores initially have weight 1; a store with weight 2 gets twice as"
                + " much data.")
    private double region;

    @Mixin private CtlRequests pd;

    @Override
    public Integer call() {
      ObjectNode body =
          JsonNodeFactory.instance.objectNode().put("leader", leader).put("region", region);
      return pd.change("POST", "/store/" + id + "/weight", body.toString());
    }
  }

  @Command(
      name = "limit",
      mixinStandardHelpOptions = true,
      description =
          "Show or set the rate at which replicas may be added to and removed from stores.")
  static final class Limit implements Callable<Integer> {
    @Parameters(
        arity = "0..1",
        paramLabel = "ID",
        description = "ID of a store, or `all`. If omitted, the current limits are shown.")
    private String id;

    @Parameters(
        arity = "0..1",
        index = "1",
        paramLabel = "RATE",
        description =
            "Maximum number of replicas per minute. A value of 100000 or more disables the limit.")
    private Double rate;

    @Option(
        names = "--type",
        paramLabel = "TYPE",
        description = "Limit to set: add-peer or remove-peer (default: both).")
    private String type;

    @Mixin private CtlRequests pd;

    @Override
    public Integer call() {
      if (id == null) {
        return pd.print("/stores/limit", "No stores were found.", StoreSubcommands::limits);
      }
      if (rate == null) {
        throw new IllegalArgumentException(
            "Missing the rate. Example: `arrowraft ctl store limit all 30`.");
      }
      ObjectNode body = JsonNodeFactory.instance.objectNode().put("rate", rate);
      if (type != null) {
        body.put("type", type);
      }
      String path = id.equals("all") ? "/stores/limit" : "/store/" + id + "/limit";
      return pd.change("POST", path, body.toString());
    }
  }

  @Command(
      name = "remove-tombstone",
      mixinStandardHelpOptions = true,
      description =
          "Delete the records of all tombstone stores, which have been removed from the cluster.")
  static final class RemoveTombstone implements Callable<Integer> {

    @Mixin private CtlRequests pd;

    @Override
    public Integer call() {
      return pd.change("DELETE", "/stores/remove-tombstone", null);
    }
  }

  private static TextTable limits(JsonNode limits) {
    TextTable table = new TextTable("STORE", "ADD-PEER", "REMOVE-PEER");
    limits
        .properties()
        .forEach(
            each ->
                table.row(
                    each.getKey(),
                    each.getValue().path("add-peer"),
                    each.getValue().path("remove-peer")));
    return table;
  }
}
