package io.arrowraft.pd.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.arrowraft.pd.unsaferecovery.LostRange;
import io.arrowraft.pd.unsaferecovery.UnsafeRecovery;
import io.arrowraft.rpc.http.HttpResult;
import io.arrowraft.rpc.http.HttpRoutes;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;

/** HTTP routes that preview, start and monitor unsafe recovery. */
record UnsafeRecoveryRoutes(UnsafeRecovery recovery, HttpTasks tasks) {
  private static final String PATH = Paths.API + "/admin/unsafe/remove-failed-stores";
  private static final String EXAMPLE = "{\"stores\":[2,3],\"timeout\":600,\"dry-run\":true}";
  private static final Set<String> FIELDS = Set.of("stores", "timeout", "dry-run");
  private static final long TIMEOUT_SECONDS_MAX = Duration.ofDays(1).toSeconds();

  void add(HttpRoutes.Builder routes) {
    routes
        .post(PATH, (request, parts) -> begin(JsonRequestBody.object(request.body(), EXAMPLE)))
        .get(
            PATH + "/show",
            (request, parts) -> tasks.onLeader(recovery::progress, UnsafeRecoveryRoutes::json));
  }

  private CompletionStage<HttpResult> begin(JsonRequestBody body) {
    // A misspelled or mistyped dry-run field must not start a recovery.
    for (Map.Entry<String, JsonNode> field : body.node().properties()) {
      if (!FIELDS.contains(field.getKey())
          || (field.getKey().equals("dry-run") && !field.getValue().isBoolean())) {
        throw new IllegalArgumentException(
            "Field '%s' is unknown or invalid. Example: %s".formatted(field.getKey(), EXAMPLE));
      }
    }
    Set<Long> failed = new TreeSet<>(body.ids("stores"));
    double seconds = body.number("timeout", 600);
    if (seconds < 1 || seconds > TIMEOUT_SECONDS_MAX) {
      throw new IllegalArgumentException(
          "Field 'timeout' must be between 1 and %d seconds, but is %s."
              .formatted(TIMEOUT_SECONDS_MAX, body.node().get("timeout")));
    }
    return body.node().path("dry-run").asBoolean()
        ? tasks.scheduling(() -> recovery.preview(failed), UnsafeRecoveryRoutes::json)
        : tasks.scheduling(
            () -> recovery.start(failed, Duration.ofSeconds((long) seconds)),
            none -> JsonNodeFactory.instance.textNode("Request has been accepted."));
  }

  private static JsonNode json(UnsafeRecovery.Preview preview) {
    ObjectNode root = Json.object();
    addRanges(root, preview.ranges());
    preview.unsettled().forEach(root.putArray("unsettled_regions")::add);
    return root;
  }

  /** Formats the events as PD does. The last one also has the state and the rebuilt ranges. */
  private static JsonNode json(UnsafeRecovery.Progress progress) {
    ArrayNode events = JsonNodeFactory.instance.arrayNode();
    for (UnsafeRecovery.Event event : progress.events()) {
      events.addObject().put("info", event.info()).put("time", event.time().toString());
    }
    ObjectNode last = (ObjectNode) events.get(events.size() - 1);
    addRanges(last.put("state", name(progress.state())), progress.ranges());
    return events;
  }

  private static void addRanges(ObjectNode parent, List<LostRange> ranges) {
    ArrayNode list = parent.putArray("ranges");
    for (LostRange range : ranges) {
      list.addObject()
          .put("start_key", Json.key(range.start()))
          .put("end_key", Json.key(range.end()))
          .put("store_id", range.storeId())
          .put("region_id", range.regionId())
          .put("loss", name(range.loss()));
    }
  }

  private static String name(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }
}
