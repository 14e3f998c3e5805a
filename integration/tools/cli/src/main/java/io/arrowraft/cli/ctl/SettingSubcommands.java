package io.arrowraft.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.arrowraft.config.Setting;
import io.arrowraft.pd.settings.PdSettings;
import io.arrowraft.server.settings.StoreSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Commands that change a setting online. */
final class SettingSubcommands {
  private SettingSubcommands() {}

  @Command(
      name = "set",
      mixinStandardHelpOptions = true,
      description = "Change a setting online. The change persists across restarts.")
  static final class Set extends Change {
    @Parameters(
        index = "1",
        paramLabel = "VALUE",
        description = "New value, such as 8, 30m, 256MiB or true.")
    private String value;

    @Override
    public Integer call() {
      return send(TextNode.valueOf(value));
    }
  }

  @Command(
      name = "reset",
      mixinStandardHelpOptions = true,
      description =
          "Remove an online change, so that the value from the command line, the file or the"
              + " default applies.")
  static final class Reset extends Change {
    @Override
    public Integer call() {
      return send(NullNode.getInstance());
    }
  }

  /** Base class with the arguments shared by {@code set} and {@code reset}. */
  abstract static class Change implements Callable<Integer> {
    @Parameters(
        index = "0",
        paramLabel = "SETTING",
        description = "Name of the setting, such as gc.gc-life-time.")
    private String setting;

    @Option(
        names = "--store",
        paramLabel = "ID|all",
        description = "Change one store, or every current store, instead of the placement driver.")
    private String store;

    @Mixin private CtlRequests pd;

    int send(JsonNode value) {
      String storeKey = StoreSettings.CATALOG.qualify(setting);
      if (store != null) {
        return sendToStores(storeKey, value);
      }
      if (StoreSettings.CATALOG.find(storeKey).isPresent()) {
        Setting<?> declared = StoreSettings.CATALOG.require(storeKey);
        String pdHint =
            PdSettings.CATALOG.find(storeKey).isPresent()
                ? " For the placement driver, set it in the configuration file and restart."
                : "";
        throw new IllegalArgumentException(
            declared.isOnline()
                ? storeKey + " is a setting of stores. Add --store ID or --store all." + pdHint
                : storeKey
                    + " cannot be changed online. Set it in the configuration file and restart the"
                    + " server.");
      }
      return pd.change("POST", "/config", body(setting, value));
    }

    /**
     * Sends the change to each selected store. A failure on one store does not prevent the change
     * on the others.
     */
    private int sendToStores(String key, JsonNode value) {
      ObjectNode results = JsonNodeFactory.instance.objectNode();
      List<String> failures = new ArrayList<>();
      for (StoreEndpoint endpoint : endpoints()) {
        try {
          JsonNode config = endpoint.send("POST", "/config", body(key, value));
          results.set(endpoint.id(), config.at("/" + key.replace('.', '/')));
        } catch (IllegalStateException failure) {
          failures.add(failure.getMessage());
        }
      }
      if (!results.isEmpty()) {
        TextTable table = new TextTable("STORE", "SETTING", "VALUE");
        results.properties().forEach(result -> table.row(result.getKey(), key, result.getValue()));
        pd.print(results, json -> table);
      }
      if (!failures.isEmpty()) {
        throw new IllegalStateException(String.join("\n", failures));
      }
      return 0;
    }

    private List<StoreEndpoint> endpoints() {
      if (store.matches("\\d{1,18}")) {
        return List.of(StoreEndpoint.of(pd, Long.parseLong(store)));
      }
      if (!store.equals("all")) {
        throw new IllegalArgumentException(
            "Invalid value '%s' for --store: expected a store id or 'all'.".formatted(store));
      }
      List<StoreEndpoint> all = StoreEndpoint.all(pd);
      if (all.isEmpty()) {
        throw new IllegalStateException("The cluster has no stores. Start one first.");
      }
      return all;
    }

    private static String body(String key, JsonNode value) {
      return JsonNodeFactory.instance.objectNode().set(key, value).toString();
    }
  }
}
