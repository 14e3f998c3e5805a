package io.arrowraft.pd.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.pd.gc.GarbageCollection;
import io.arrowraft.pd.service.LeaderState;
import io.arrowraft.pd.settings.ClusterSettings;
import io.arrowraft.pd.settings.ScheduleConfig;
import io.arrowraft.pd.state.PdCommand;
import io.arrowraft.pd.state.ServiceSafePointRecord;
import io.arrowraft.rpc.http.HttpResult;
import io.arrowraft.rpc.http.HttpRoutes;
import io.arrowraft.runtime.Durations;
import io.arrowraft.runtime.TimeSource;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** HTTP routes for garbage collection progress and service safe points. */
final class GcRoutes {
  private static final int LAGGING_SHOWN_MAX = 16;
  private static final String SKIP_EXAMPLE = "{\"tso\":\"460000000000000000\"}";

  /**
   * Maximum distance by which a {@code reset-ts} request may advance the timestamp oracle without
   * {@code force-use-larger}, as in TiKV's PD.
   */
  private static final Duration SKIP_MAX = Duration.ofHours(24);

  private final LeaderState leader;
  private final HttpTasks tasks;
  private final TimeSource time;

  GcRoutes(LeaderState leader, HttpTasks tasks, TimeSource time) {
    this.leader = leader;
    this.tasks = tasks;
    this.time = time;
  }

  void add(HttpRoutes.Builder routes) {
    String path = Paths.API + "/gc/safepoint";
    routes
        .get(path, (request, parts) -> tasks.onLeader(this::now, now -> now))
        .delete(path + "/{service}", (request, parts) -> release(parts.get(0)))
        .post(
            Paths.API + "/admin/reset-ts",
            (request, parts) -> skipTo(JsonRequestBody.object(request.body(), SKIP_EXAMPLE)));
  }

  private JsonNode now() {
    GarbageCollection.Progress progress = leader.gc().progress();
    ScheduleConfig config = leader.scheduling().settings().config();
    ObjectNode now =
        Json.object()
            .put("gc_safe_point", Json.unsigned(progress.safePoint()))
            .put("gc_target", Json.unsigned(progress.target()))
            .put("gc_collectable", Json.unsigned(progress.collectable()))
            .put("enabled", config.get(ClusterSettings.GC_ENABLE))
            .put(
                "max_wait_time",
                ConfigRoutes.goDuration(config.get(ClusterSettings.GC_MAX_WAIT_TIME)))
            .put("life_time", ConfigRoutes.goDuration(config.get(ClusterSettings.GC_LIFE_TIME)))
            .put(
                "run_interval",
                ConfigRoutes.goDuration(config.get(ClusterSettings.GC_RUN_INTERVAL)));
    long ahead = Timestamps.physicalMillis(progress.safePoint()) - leader.state().timestampLimit();
    now.put("gc_safe_point_ahead_seconds", Math.max(0, (ahead + 999) / 1000));
    long seconds = time.wallMillis() / 1000;
    ArrayNode services = now.putArray("service_gc_safe_points");
    for (ServiceSafePointRecord hold : leader.state().serviceSafePoints()) {
      ObjectNode service =
          services
              .addObject()
              .put("service_id", hold.service().toStringUtf8())
              .put("owner", hold.owner())
              .put("expired_at", hold.expiresAt())
              .put("safe_point", Json.unsigned(hold.safePoint()));
      if (hold.expiresAt() != Long.MAX_VALUE) {
        service.put("ttl_seconds", Math.max(0, hold.expiresAt() - seconds));
      }
    }
    leader
        .state()
        .lowestServiceSafePoint()
        .ifPresent(
            lowest -> now.put("min_service_gc_safe_point", Json.unsigned(lowest.safePoint())));
    ArrayNode lagging = now.putArray("lagging");
    leader.gc().lagging(LAGGING_SHOWN_MAX).forEach(lag -> lagging.add(lagging(lag)));
    return now;
  }

  private JsonNode lagging(GarbageCollection.Lag lag) {
    ObjectNode node =
        Json.object()
            .put("start_key", Json.key(lag.start()))
            .put("end_key", Json.key(lag.end()))
            .put("resolved", Json.unsigned(lag.resolved()));
    leader
        .regions()
        .find(lag.start())
        .ifPresent(
            region -> node.put("region_id", region.id()).put("leader_store", region.leaderStore()));
    return node;
  }

  /**
   * Advances the timestamp oracle past the requested timestamp. This recovers a cluster whose GC
   * safe point is in the future. Lowering the safe point is not an option, because stores may
   * already have removed the versions below it.
   */
  private CompletionStage<HttpResult> skipTo(JsonRequestBody body) {
    long to = Timestamps.physicalMillis(Paths.number("tso", body.text("tso"))) + 1;
    boolean forced = Boolean.parseBoolean(body.text("force-use-larger", "false"));
    return tasks.changing(
        () -> {
          long gap = to - leader.state().timestampLimit();
          if (gap <= 0) {
            throw new IllegalArgumentException(
                "The current timestamp is already past "
                    + body.text("tso")
                    + ", and timestamps cannot move backwards.");
          }
          if (gap > SKIP_MAX.toMillis() && !forced) {
            throw new IllegalArgumentException(
                "The requested timestamp is %s ahead of the current one. To confirm, add \"force-use-larger\":true to the request."
                    .formatted(Durations.format(Duration.ofMillis(gap))));
          }
          return leader.timestamps().skipTo(to);
        },
        done ->
            JsonNodeFactory.instance.textNode(
                "Timestamps now start after the requested one. They advance at half speed until the"
                    + " system clock has caught up."));
  }

  private CompletionStage<HttpResult> release(String service) {
    if (service.equals(ServiceSafePointRecord.GC_WORKER.toStringUtf8())) {
      throw new IllegalArgumentException(
          "The garbage collector's own service safe point cannot be deleted. To stop garbage"
              + " collection, set gc-enable to false.");
    }
    return tasks.changing(
        () ->
            leader
                .log()
                .propose(
                    new PdCommand.UpdateServiceSafePoint(
                        ByteString.copyFromUtf8(service), 0, 0, time.wallMillis() / 1000)),
        done -> JsonNodeFactory.instance.textNode("The service safe point is deleted."));
  }
}
