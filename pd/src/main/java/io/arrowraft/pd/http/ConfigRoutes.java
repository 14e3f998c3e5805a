package io.arrowraft.pd.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.arrowraft.config.ConfigJson;
import io.arrowraft.config.Configuration;
import io.arrowraft.config.Setting;
import io.arrowraft.config.SettingChange;
import io.arrowraft.pd.placement.PrimaryZones;
import io.arrowraft.pd.service.LeaderState;
import io.arrowraft.pd.settings.ClusterSettings;
import io.arrowraft.pd.settings.PdConfig;
import io.arrowraft.pd.settings.PdSettings;
import io.arrowraft.pd.state.PdCommand;
import io.arrowraft.pd.store.StoreStatus;
import io.arrowraft.rpc.http.HttpResult;
import io.arrowraft.rpc.http.HttpRoutes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** HTTP routes that return the settings in PD's format and change them online. */
final class ConfigRoutes {
  private static final String EXAMPLE = "{\"leader-schedule-limit\":4}";

  private final PdConfig config;
  private final LeaderState leader;
  private final HttpTasks tasks;

  ConfigRoutes(PdConfig config, LeaderState leader, HttpTasks tasks) {
    this.config = config;
    this.leader = leader;
    this.tasks = tasks;
  }

  void add(HttpRoutes.Builder routes) {
    routes
        .get(Paths.API + "/config", (request, parts) -> tasks.onLeader(this::now, this::all))
        .post(Paths.API + "/config", (request, parts) -> change(request.body()))
        .get(
            Paths.API + "/config/settings",
            (request, parts) -> tasks.onLeader(this::now, ConfigJson::details))
        .get(
            "/diagnostics/settings",
            (request, parts) -> tasks.onAnyMember(this::now, ConfigJson::details));
    Map.of("schedule", "schedule", "replicate", "replication")
        .forEach(
            (path, section) ->
                routes
                    .get(
                        Paths.API + "/config/" + path,
                        (request, parts) ->
                            tasks.onLeader(this::now, values -> all(values).get(section)))
                    .post(
                        Paths.API + "/config/" + path, (request, parts) -> change(request.body())));
  }

  private Configuration now() {
    return leader.scheduling().settings().config().values();
  }

  private JsonNode all(Configuration values) {
    return ConfigJson.tree(values.catalog(), setting -> value(values, setting))
        .put("name", config.name())
        .put("cluster-version", leader.state().clusterVersion().toString());
  }

  /**
   * Formats a setting's value as TiKV's PD does. Durations use Go syntax. Lists become
   * comma-separated strings, except in the {@code security} section.
   */
  private static JsonNode value(Configuration values, Setting<?> setting) {
    Object value = values.get(setting);
    if (value instanceof Duration duration) {
      return TextNode.valueOf(goDuration(duration));
    }
    return value instanceof List<?> && !setting.section().equals("security")
        ? TextNode.valueOf(values.text(setting))
        : ConfigJson.value(values, setting);
  }

  /** Formats a duration like {@code 1h0m0s}. */
  static String goDuration(Duration duration) {
    if (duration.toMillisPart() != 0) {
      return duration.toMillis() + "ms";
    }
    return (duration.toHours() > 0 ? duration.toHours() + "h" : "")
        + (duration.toMinutes() > 0 ? duration.toMinutesPart() + "m" : "")
        + duration.toSecondsPart()
        + "s";
  }

  private CompletionStage<HttpResult> change(String text) {
    // As in TiKV's PD, a setting name may omit its section prefix.
    ObjectNode qualified = Json.object();
    JsonRequestBody.object(text, EXAMPLE)
        .node()
        .properties()
        .forEach(each -> qualified.set(PdSettings.CATALOG.qualify(each.getKey()), each.getValue()));
    SettingChange change = SettingChange.read(PdSettings.CATALOG, qualified);
    if (change.isEmpty()) {
      throw new IllegalArgumentException(
          "The request body does not contain any setting. Example: " + EXAMPLE);
    }
    return tasks.changing(
        () -> {
          PdCommand command = leader.scheduling().settings().change(change);
          if (change.set().containsKey(ClusterSettings.PRIMARY_ZONE.key())) {
            PrimaryZones.requireKnown(
                now().with(change).get(ClusterSettings.PRIMARY_ZONE),
                leader.stores().all().stream()
                    .filter(StoreStatus::canHoldLeaders)
                    .map(StoreStatus::zone)
                    .toList());
          }
          return leader.log().propose(command);
        },
        done -> TextNode.valueOf("The config is updated."));
  }
}
