package io.arrowraft.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows the effective settings of the placement driver or of a store. */
@Command(
    name = "config",
    mixinStandardHelpOptions = true,
    description = "Show or change the settings of the placement driver or of stores.",
    subcommands = {
      SettingSubcommands.Set.class,
      SettingSubcommands.Reset.class,
      PlacementRuleSubcommands.PlacementRules.class
    })
final class CtlConfigCommand implements Callable<Integer> {
  @Option(
      names = "--store",
      paramLabel = "ID",
      description = "Show the settings of this store instead of the placement driver's.")
  private Long store;

  @Option(names = "--changed", description = "Show only settings that do not use their default.")
  private boolean changed;

  @Mixin private CtlRequests pd;

  @Override
  public Integer call() {
    // With --json, use the format of TiKV's and PD's /config endpoint. The table needs
    // /config/settings, which includes the source of each value.
    return pd.print(get(pd.isJsonOutput() ? "/config" : "/config/settings"), this::table);
  }

  private JsonNode get(String path) {
    return store == null ? pd.get(path) : StoreEndpoint.of(pd, store).get(path);
  }

  private TextTable table(JsonNode settings) {
    TextTable table = new TextTable("SETTING", "VALUE", "SOURCE", "ONLINE");
    for (JsonNode setting : settings) {
      if (!changed || !setting.path("source").asText().equals("default")) {
        table.row(
            setting.path("key"),
            setting.path("value"),
            setting.path("source"),
            setting.path("online").asBoolean() ? "yes" : "no");
      }
    }
    return table;
  }
}
