package io.arrowraft.pd.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.arrowraft.config.SettingChange;
import io.arrowraft.pd.operator.StoreLimit;
import io.arrowraft.pd.schedule.ClusterView;
import io.arrowraft.pd.schedule.StoreView;
import io.arrowraft.pd.service.LeaderState;
import io.arrowraft.pd.service.StoreLifecycle;
import io.arrowraft.pd.settings.ClusterSettings;
import io.arrowraft.pd.settings.EffectiveSettings;
import io.arrowraft.pd.state.PdCommand;
import io.arrowraft.pd.store.StoreStatus;
import io.arrowraft.proto.metapb.StoreLabel;
import io.arrowraft.proto.metapb.StoreState;
import io.arrowraft.rpc.http.HttpRequest;
import io.arrowraft.rpc.http.HttpResult;
import io.arrowraft.rpc.http.HttpRoutes;
import io.arrowraft.runtime.TimeSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** HTTP routes for listing stores and changing their state, labels, weights and limits. */
final class StoreRoutes {
  private static final String LIMIT_EXAMPLE = "{\"type\":\"add-peer\",\"rate\":30}";

  private final LeaderState leader;
  private final HttpTasks tasks;
  private final TimeSource time;

  StoreRoutes(LeaderState leader, HttpTasks tasks, TimeSource time) {
    this.leader = leader;
    this.tasks = tasks;
    this.time = time;
  }

  void add(HttpRoutes.Builder routes) {
    String store = Paths.API + "/store/{id}";
    String stores = Paths.API + "/stores";
    routes
        .get(stores, (request, parts) -> list(request))
        .get(store, (request, parts) -> one(id(parts)))
        .delete(
            store,
            (request, parts) -> {
              boolean force =
                  request.parameter("force").filter(f -> !f.equals("false")).isPresent();
              return changed(
                  () -> StoreLifecycle.drain(leader, id(parts), force),
                  "The store is set as Offline; its replicas move to other stores.");
            })
        .post(store + "/state", (request, parts) -> state(id(parts), request))
        .post(store + "/label", (request, parts) -> label(id(parts), request))
        .delete(store + "/label", (request, parts) -> unlabel(id(parts), request))
        .post(store + "/weight", (request, parts) -> weight(id(parts), request))
        .post(
            store + "/limit",
            (request, parts) ->
                limit(List.of(id(parts)), JsonRequestBody.object(request.body(), LIMIT_EXAMPLE)))
        .get(stores + "/limit", (request, parts) -> tasks.onLeader(this::limits, all -> all))
        .post(
            stores + "/limit",
            (request, parts) ->
                limit(List.of(), JsonRequestBody.object(request.body(), LIMIT_EXAMPLE)))
        .delete(
            stores + "/remove-tombstone",
            (request, parts) ->
                tasks.changing(
                    () -> StoreLifecycle.removeTombstones(leader),
                    count ->
                        JsonNodeFactory.instance.textNode(
                            "Removed %d tombstones.".formatted(count))));
  }

  private static long id(List<String> parts) {
    return Paths.number("store id", parts.get(0));
  }

  private CompletionStage<HttpResult> list(HttpRequest request) {
    Optional<Long> state = request.parameter("state").map(s -> Paths.number("state", s));
    Predicate<StoreStatus> wanted =
        state.isPresent()
            ? store -> store.meta().getStateValue() == state.get()
            : StoreStatus::isPresent;
    return tasks.onLeader(
        () -> shown(wanted),
        list -> {
          ObjectNode root = Json.object().put("count", list.size());
          list.forEach(root.withArray("stores")::add);
          return list.isEmpty() ? root.set("stores", JsonNodeFactory.instance.arrayNode()) : root;
        });
  }

  private CompletionStage<HttpResult> one(long id) {
    return tasks.found(
        () -> shown(store -> store.id() == id).stream().findFirst(),
        node -> node,
        "store " + Long.toUnsignedString(id) + " not found");
  }

  private List<ObjectNode> shown(Predicate<StoreStatus> wanted) {
    ClusterView view = leader.scheduling().view();
    StoreJson json = new StoreJson(view.config(), time.wallMillis());
    RegionHealth health = new RegionHealth(leader);
    List<ObjectNode> shown = new ArrayList<>();
    for (StoreView store : view.stores()) {
      if (wanted.test(store.status())) {
        shown.add(json.of(store, health.leadersOn(store.status().id(), leader.regions())));
      }
    }
    return shown;
  }

  private CompletionStage<HttpResult> state(long id, HttpRequest request) {
    String state = request.parameter("state").orElse("");
    return switch (state.toLowerCase(Locale.ROOT)) {
      case "up" ->
          changed(() -> StoreLifecycle.cancelDrain(leader, id), "The store's state is updated.");
      case "offline" ->
          changed(() -> StoreLifecycle.drain(leader, id, false), "The store's state is updated.");
      default ->
          throw new IllegalArgumentException(
              "The store state must be Up (keep the store) or Offline (drain it), but is '"
                  + state
                  + "'.");
    };
  }

  private CompletionStage<HttpResult> label(long id, HttpRequest request) {
    JsonRequestBody body =
        JsonRequestBody.object(request.body(), "{\"zone\":\"a\",\"host\":\"h1\"}");
    boolean replace = request.parameter("force").filter(f -> !f.equals("false")).isPresent();
    return changed(
        () -> {
          Map<String, StoreLabel> labels = replace ? new LinkedHashMap<>() : labels(id);
          body.node()
              .properties()
              .forEach(
                  entry -> {
                    String key = entry.getKey().toLowerCase(Locale.ROOT);
                    if (key.isBlank() || entry.getValue().isContainerNode()) {
                      throw new IllegalArgumentException(
                          "Labels must have non-empty keys and string values, such as "
                              + body.example());
                    }
                    labels.put(
                        key,
                        StoreLabel.newBuilder()
                            .setKey(entry.getKey())
                            .setValue(entry.getValue().asText())
                            .build());
                  });
          labels.values().removeIf(label -> label.getValue().isEmpty());
          return StoreLifecycle.change(
              leader, PdCommand.ChangeStore.labels(id, List.copyOf(labels.values())));
        },
        "The store's label is updated.");
  }

  private CompletionStage<HttpResult> unlabel(long id, HttpRequest request) {
    String key =
        request
            .parameter("key")
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "The query parameter 'key' is required, for example ?key=zone"));
    return changed(
        () -> {
          Map<String, StoreLabel> labels = labels(id);
          if (labels.remove(key.toLowerCase(Locale.ROOT)) == null) {
            throw new IllegalArgumentException("Store " + id + " has no label '" + key + "'.");
          }
          return StoreLifecycle.change(
              leader, PdCommand.ChangeStore.labels(id, List.copyOf(labels.values())));
        },
        "The label of the store is deleted.");
  }

  private Map<String, StoreLabel> labels(long id) {
    Map<String, StoreLabel> labels = new LinkedHashMap<>();
    known(id)
        .meta()
        .getLabelsList()
        .forEach(label -> labels.put(label.getKey().toLowerCase(Locale.ROOT), label));
    return labels;
  }

  private CompletionStage<HttpResult> weight(long id, HttpRequest request) {
    JsonRequestBody body = JsonRequestBody.object(request.body(), "{\"leader\":1,\"region\":1}");
    return changed(
        () -> {
          known(id);
          EffectiveSettings settings = leader.scheduling().settings();
          EffectiveSettings.Weight now = settings.weight(id);
          return leader
              .log()
              .propose(
                  settings.changeWeight(
                      id,
                      new EffectiveSettings.Weight(
                          body.number("leader", now.leader()),
                          body.number("region", now.region()))));
        },
        "The store's weight is updated.");
  }

  /**
   * Sets the rate limit for adding or removing peers.
   *
   * @param ids the affected stores; empty for all stores, including future ones
   */
  private CompletionStage<HttpResult> limit(List<Long> ids, JsonRequestBody body) {
    double rate = body.number("rate", 0);
    String type = body.text("type", "");
    if (!List.of("", "add-peer", "remove-peer").contains(type)) {
      throw new IllegalArgumentException(
          "Field 'type' must be add-peer or remove-peer, or omitted to set both, but is '"
              + type
              + "'.");
    }
    return changed(
        () -> {
          EffectiveSettings settings = leader.scheduling().settings();
          TreeMap<Long, StoreLimit> limits = new TreeMap<>();
          ids.forEach(this::known);
          List<Long> affected =
              ids.isEmpty()
                  ? leader.stores().all().stream()
                      .filter(StoreStatus::isPresent)
                      .map(StoreStatus::id)
                      .toList()
                  : ids;
          for (long id : affected) {
            StoreLimit now = settings.storeLimit(id);
            limits.put(
                id,
                new StoreLimit(
                    type.equals("remove-peer") ? now.addPerMinute() : rate,
                    type.equals("add-peer") ? now.removePerMinute() : rate));
          }
          if (!ids.isEmpty() || !type.isEmpty()) {
            return leader.log().propose(settings.changeLimits(limits));
          }
          // Validate the new default limit before proposing anything, so that an invalid rate
          // changes nothing.
          PdCommand.ChangeSettings byDefault =
              settings.change(SettingChange.of(ClusterSettings.STORE_LIMIT, Double.toString(rate)));
          return leader
              .log()
              .propose(settings.changeLimits(limits))
              .thenCompose(done -> leader.log().propose(byDefault));
        },
        "The store limit is updated.");
  }

  private JsonNode limits() {
    ObjectNode all = Json.object();
    for (StoreStatus store : leader.stores().all()) {
      if (store.meta().getState() != StoreState.Tombstone) {
        StoreLimit limit = leader.scheduling().settings().storeLimit(store.id());
        all.putObject(Long.toUnsignedString(store.id()))
            .put("add-peer", limit.addPerMinute())
            .put("remove-peer", limit.removePerMinute());
      }
    }
    return all;
  }

  private StoreStatus known(long id) {
    return leader
        .stores()
        .status(id)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "Store " + Long.toUnsignedString(id) + " does not exist."));
  }

  private <T> CompletionStage<HttpResult> changed(HttpTasks.Change<T> change, String message) {
    return tasks.changing(change, done -> JsonNodeFactory.instance.textNode(message));
  }
}
