package io.arrowraft.server.status;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.arrowraft.config.ConfigJson;
import io.arrowraft.config.Configuration;
import io.arrowraft.config.SettingChange;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.rpc.http.HealthProbes;
import io.arrowraft.rpc.http.HttpHandler;
import io.arrowraft.rpc.http.HttpRequest;
import io.arrowraft.rpc.http.HttpResult;
import io.arrowraft.rpc.http.HttpRoutes;
import io.arrowraft.rpc.http.Telemetry;
import io.arrowraft.runtime.TaskFailures;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.server.region.UnavailableReplica;
import io.arrowraft.server.settings.ServerSettings;
import io.arrowraft.server.settings.StoreSettings;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;

/** Serves the HTTP endpoints on a store's status address. */
public final class StoreStatusHttp implements HttpHandler {
  private static final int REGIONS_MAX = 10_000;
  private static final ObjectMapper JSON = new ObjectMapper();

  /**
   * The state of a running store.
   *
   * @param clusterId the cluster id, unsigned
   * @param online the store's online configuration; empty if settings cannot be changed
   */
  public record Serving(
      long clusterId,
      long storeId,
      String address,
      List<RegionView> regions,
      List<UnavailableReplica> unavailable,
      Optional<OnlineConfig> online) {
    public Serving {
      regions = List.copyOf(regions);
      unavailable = List.copyOf(unavailable);
    }

    public Serving(long clusterId, long storeId, String address, List<RegionView> regions) {
      this(clusterId, storeId, address, regions, List.of(), Optional.empty());
    }
  }

  private final Configuration initial;
  private final String version;
  private final Supplier<Optional<Serving>> store;
  private final Supplier<String> exposition;
  private final StoreGauges gauges;
  private final MeterRegistry meters;
  private final Executor pool;
  private final HttpRoutes routes;

  /**
   * Creates the handler.
   *
   * @param initial the settings to report until the store is serving
   * @param version the version that the store reports
   * @param store called on each request; returns empty while the store is not serving
   * @param telemetry that of the process; it receives the store's gauges
   * @param pool runs the requests; rejects them when it is full
   */
  public StoreStatusHttp(
      Configuration initial,
      String version,
      Supplier<Optional<Serving>> store,
      Telemetry telemetry,
      Executor pool,
      HealthProbes probes) {
    this.initial = initial;
    this.version = version;
    this.store = store;
    this.exposition = telemetry.exposition();
    this.meters = telemetry.meters();
    this.gauges = new StoreGauges(meters);
    this.pool = pool;
    this.routes =
        probes
            .addTo(HttpRoutes.builder())
            .get("/metrics", (request, parts) -> onPool(this::metrics))
            .get("/diagnostics", telemetry.diagnosticsRoute())
            .get("/config", (request, parts) -> onPool(this::config))
            .get("/config/settings", (request, parts) -> onPool(this::details))
            .post("/config", (request, parts) -> onPool(() -> change(request.body())))
            .get("/status", (request, parts) -> onPool(() -> serving(this::status)))
            .get("/regions", (request, parts) -> onPool(() -> serving(StoreStatusHttp::regions)))
            .build();
  }

  @Override
  public CompletionStage<HttpResult> handle(HttpRequest request) {
    return routes.handle(request);
  }

  private CompletionStage<HttpResult> onPool(Supplier<HttpResult> work) {
    CompletableFuture<HttpResult> response = new CompletableFuture<>();
    try {
      pool.execute(
          () -> {
            try {
              response.complete(work.get());
            } catch (RuntimeException failure) {
              response.completeExceptionally(failure);
            }
          });
    } catch (RejectedExecutionException full) {
      response.complete(HttpResult.error(503, "Too many concurrent requests. Retry later."));
    }
    return response;
  }

  private HttpResult serving(Function<Serving, ObjectNode> form) {
    return store
        .get()
        .map(serving -> HttpResult.json(form.apply(serving).toString()))
        .orElseGet(
            () ->
                HttpResult.error(
                    503, "The store is not serving: it is still starting, or has stopped."));
  }

  private HttpResult metrics() {
    store.get().ifPresent(serving -> gauges.refresh(serving.regions()));
    return HttpResult.metrics(exposition.get());
  }

  private Configuration settings() {
    return store.get().flatMap(Serving::online).map(OnlineConfig::current).orElse(initial);
  }

  /**
   * Returns the settings in TiKV's format. TiKV clients read {@code storage} before they write raw
   * data.
   */
  private HttpResult config() {
    return HttpResult.json(ConfigJson.tree(settings()).toString());
  }

  private HttpResult details() {
    return HttpResult.json(ConfigJson.details(settings()).toString());
  }

  /**
   * Changes settings. Accepts {@code {"name": value, ...}}, as TiKV does. A null value resets a
   * setting.
   */
  private HttpResult change(String body) {
    Optional<OnlineConfig> online = store.get().flatMap(Serving::online);
    if (online.isEmpty()) {
      return HttpResult.error(
          503, "The store is not serving: it is still starting, or has stopped.");
    }
    try {
      JsonNode wanted = JSON.readTree(body);
      if (!wanted.isObject() || wanted.isEmpty()) {
        return HttpResult.error(
            400,
            "The request body must be a JSON object such as"
                + " {\"storage.flow-control.l0-files-threshold\": 20}.");
      }
      online.get().change(SettingChange.read(StoreSettings.CATALOG, wanted));
    } catch (JsonProcessingException malformed) {
      return HttpResult.error(
          400, "The request body is not valid JSON: " + malformed.getOriginalMessage());
    } catch (IllegalArgumentException invalid) {
      return HttpResult.error(400, invalid.getMessage());
    } catch (UncheckedIOException unsaved) {
      return HttpResult.error(500, "The settings were not changed. " + unsaved.getMessage());
    }
    return config();
  }

  private ObjectNode status(Serving serving) {
    long leaders = serving.regions().stream().filter(RegionView::isLeader).count();
    ObjectNode status =
        object()
            .put("version", version)
            // A string, because most JSON parsers cannot represent an unsigned 64-bit number.
            .put("cluster_id", Long.toUnsignedString(serving.clusterId()))
            .put("store_id", serving.storeId())
            .put("address", serving.address())
            .put("status_address", initial.get(ServerSettings.STATUS_ADDRESS))
            .put("region_count", serving.regions().size())
            .put("leader_count", leaders)
            .put("failed_tasks", TaskFailures.count(meters));
    ArrayNode unavailable = status.putArray("unavailable_replicas");
    for (UnavailableReplica replica : serving.unavailable()) {
      unavailable
          .addObject()
          .put("region_id", replica.regionId())
          .put("state", replica.state().toString())
          .put("reason", replica.reason());
    }
    return status;
  }

  private static ObjectNode regions(Serving serving) {
    ObjectNode root = object().put("count", serving.regions().size());
    ArrayNode list = root.putArray("regions");
    serving.regions().stream().limit(REGIONS_MAX).forEach(view -> list.add(region(view)));
    return root;
  }

  private static ObjectNode region(RegionView view) {
    ObjectNode node =
        object()
            .put("id", view.region().getId())
            .put("start_key", hex(view.region().getStartKey()))
            .put("end_key", hex(view.region().getEndKey()))
            .put("peer_id", view.peer().getId())
            .put("leader_peer_id", view.leader().map(Peer::getId).orElse(0L))
            .put("leads", view.isLeader())
            .put("term", view.term())
            .put("applied_index", view.appliedIndex())
            .put("approximate_bytes", view.approximateBytes())
            .put("approximate_keys", view.approximateKeys());
    node.putObject("epoch")
        .put("conf_ver", view.region().getRegionEpoch().getConfVer())
        .put("version", view.region().getRegionEpoch().getVersion());
    return node;
  }

  private static String hex(ByteString key) {
    return HexFormat.of().withUpperCase().formatHex(key.toByteArray());
  }

  private static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }
}
