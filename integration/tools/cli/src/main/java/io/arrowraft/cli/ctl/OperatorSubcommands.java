package io.arrowraft.cli.ctl;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Subcommands that manage the placement driver's operators. */
final class OperatorSubcommands {
  private static final List<String> ROLES = List.of("leader", "follower", "voter", "learner");

  private OperatorSubcommands() {}

  @Command(
      name = "add",
      mixinStandardHelpOptions = true,
      description = {
        "Create an operator, which changes the replicas, leader or range of a region. The supported"
            + " forms are:",
        "  transfer-leader REGION STORE",
        "  add-peer REGION STORE, add-learner REGION STORE, promote-learner REGION STORE",
        "  remove-peer REGION STORE",
        "  transfer-peer REGION FROM TO",
        "  transfer-region REGION STORE [ROLE] [STORE [ROLE]]...",
        "    ROLE is leader, follower, voter or learner.",
        "  split-region REGION [KEY-IN-HEX...] [--policy=scan|approximate|usekey]",
        "    Without keys, splits at the first row after the middle of the data, if any.",
        "  merge-region SOURCE TARGET",
        "  scatter-region REGION",
        "  scatter-regions REGION...",
        "  scatter-regions --start=KEY-IN-HEX --end=KEY-IN-HEX"
      })
  static final class Add implements Callable<Integer> {
    @Parameters(paramLabel = "KIND", description = "Kind of operator, such as transfer-leader.")
    private String kind;

    @Parameters(
        arity = "0..*",
        index = "1..*",
        paramLabel = "REGION",
        description =
            "Region ID, followed by the store IDs, region IDs or keys that KIND requires.")
    private List<String> arguments = List.of();

    @Option(
        names = "--policy",
        defaultValue = "",
        description =
            "For split-region, how to choose the split key: `scan` and `approximate` let the store"
                + " find the middle; `usekey` uses the given keys (default: usekey if keys are"
                + " given, otherwise scan).")
    private String policy;

    @Option(
        names = "--group",
        defaultValue = "",
        description =
            "For scatter-region and scatter-regions, the name of a group whose regions are"
                + " distributed evenly over the stores.")
    private String group;

    @Option(
        names = "--start",
        paramLabel = "KEY-IN-HEX",
        description = "For scatter-regions, the start of the key range, in hexadecimal.")
    private String start;

    @Option(
        names = "--end",
        paramLabel = "KEY-IN-HEX",
        description = "For scatter-regions, the end of the key range, in hexadecimal.")
    private String end;

    @Mixin private CtlRequests pd;

    @Override
    public Integer call() {
      return pd.change("POST", "/operators", request().toString());
    }

    /**
     * Builds the JSON request for the operator. The placement driver performs the remaining
     * validation.
     */
    private ObjectNode request() {
      ObjectNode request = JsonNodeFactory.instance.objectNode().put("name", kind);
      switch (kind) {
        case "merge-region" ->
            request.put("source_region_id", id(0)).put("target_region_id", id(1));
        case "transfer-leader" -> request.put("region_id", id(0)).put("to_store_id", id(1));
        case "transfer-peer" ->
            request.put("region_id", id(0)).put("from_store_id", id(1)).put("to_store_id", id(2));
        case "transfer-region" -> transferRegion(request.put("region_id", id(0)));
        case "split-region" -> {
          List<String> keys = arguments.subList(Math.min(1, arguments.size()), arguments.size());
          String defaultPolicy = keys.isEmpty() ? "scan" : "usekey";
          request.put("region_id", id(0)).put("policy", policy.isEmpty() ? defaultPolicy : policy);
          keys.forEach(request.putArray("keys")::add);
        }
        case "scatter-region" -> request.put("region_id", id(0)).put("group", group);
        case "scatter-regions" -> scatterRegions(request.put("group", group));
        default -> request.put("region_id", id(0)).put("store_id", id(1));
      }
      return request;
    }

    /**
     * Parses a list of store ids, each optionally followed by the role of the peer on that store.
     */
    private void transferRegion(ObjectNode request) {
      ArrayNode stores = request.putArray("to_store_ids");
      List<String> roles = new ArrayList<>();
      for (int i = 1; i < arguments.size(); i++) {
        if (i > 1 && ROLES.contains(arguments.get(i))) {
          roles.set(roles.size() - 1, arguments.get(i));
        } else {
          stores.add(id(i));
          roles.add("voter");
        }
      }
      roles.forEach(request.putArray("peer_roles")::add);
    }

    private void scatterRegions(ObjectNode request) {
      if (start != null || end != null) {
        request.put("start_key", start == null ? "" : start).put("end_key", end == null ? "" : end);
        return;
      }
      ArrayNode ids = request.putArray("region_ids");
      ids.add(id(0));
      for (int i = 1; i < arguments.size(); i++) {
        ids.add(id(i));
      }
    }

    private long id(int position) {
      if (position >= arguments.size()) {
        throw new IllegalArgumentException(
            "Too few IDs were given for " + kind + ". See `arrowraft ctl operator add --help`.");
      }
      try {
        return Long.parseUnsignedLong(arguments.get(position));
      } catch (NumberFormatException notANumber) {
        throw new IllegalArgumentException(
            "Expected a numeric ID for " + kind + ", but got '" + arguments.get(position) + "'.",
            notANumber);
      }
    }
  }

  @Command(
      name = "remove",
      mixinStandardHelpOptions = true,
      description = "Cancel the running operator of a region.")
  static final class Remove implements Callable<Integer> {
    @Parameters(paramLabel = "REGION", description = "ID of the region.")
    private long region;

    @Mixin private CtlRequests pd;

    @Override
    public Integer call() {
      return pd.change("DELETE", "/operators/" + region, null);
    }
  }

  @Command(
      name = "history",
      mixinStandardHelpOptions = true,
      description = "List recently finished operators and their outcomes, newest first.")
  static final class History implements Callable<Integer> {

    @Mixin private CtlRequests pd;

    @Override
    public Integer call() {
      return pd.print("/operators/records", "No operators were found.", CtlOperatorCommand::table);
    }
  }
}
