package io.arrowraft.pd.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.arrowraft.pd.member.MemberCalls;
import io.arrowraft.pd.service.LoopRequestRunner;
import io.arrowraft.pd.service.Member;
import io.arrowraft.pd.state.PdResult;
import io.arrowraft.rpc.http.HealthProbes;
import io.arrowraft.rpc.http.HttpRequest;
import io.arrowraft.rpc.http.HttpResult;
import io.arrowraft.rpc.http.HttpRoutes;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.ProtocolVersion;
import io.arrowraft.runtime.rpc.RpcException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * HTTP routes for listing and removing members, checking their health, and transferring leadership.
 */
final class MemberRoutes {
  private static final String API = "/pd/api/v1";
  private static final String VERSION = ProtocolVersion.CURRENT.toString();
  private static final ObjectMapper JSON = new ObjectMapper();

  private record MembershipSnapshot(
      long clusterId, List<Member> members, Optional<Member> leader) {}

  private final MemberCalls members;
  private final LoopRequestRunner loop;

  MemberRoutes(MemberCalls members, EventLoop loop) {
    this.members = members;
    this.loop = new LoopRequestRunner(loop);
  }

  void add(HttpRoutes.Builder builder, TimeSource time) {
    new HealthProbes(() -> takeSnapshot().thenApply(MemberRoutes::unreadyReason), time)
        .addTo(builder)
        .get(API + "/members", (request, parts) -> takeSnapshot().thenApply(MemberRoutes::list))
        .get(API + "/leader", (request, parts) -> takeSnapshot().thenApply(MemberRoutes::leader))
        .get(API + "/health", (request, parts) -> members.health().thenApply(MemberRoutes::health))
        .get("/health", (request, parts) -> takeSnapshot().thenApply(MemberRoutes::plainHealth))
        .get(
            API + "/ping",
            (request, parts) -> CompletableFuture.completedFuture(json(Json.object())))
        .post(
            API + "/leader/resign",
            (request, parts) -> change(() -> members.changes().transfer(Optional.empty())))
        .post(
            API + "/leader/transfer/{name}",
            (request, parts) ->
                named(parts.get(0), member -> members.changes().transfer(Optional.of(member.id()))))
        .post(
            API + "/members/name/{name}",
            (request, parts) -> {
              int priority = priority(request);
              return named(
                  parts.get(0), member -> members.changes().setPriority(member.id(), priority));
            })
        .delete(
            API + "/members/name/{name}",
            (request, parts) ->
                named(parts.get(0), member -> members.changes().remove(member.id())))
        .delete(
            API + "/members/id/{id}",
            (request, parts) -> {
              long id = id(parts.get(0));
              return change(() -> members.changes().remove(id));
            });
  }

  private CompletableFuture<MembershipSnapshot> takeSnapshot() {
    return loop.run(
        () ->
            CompletableFuture.completedFuture(
                new MembershipSnapshot(
                    members.directory().clusterId(),
                    members.directory().all(),
                    members.directory().leader())));
  }

  private CompletionStage<HttpResult> named(
      String name, Function<Member, CompletableFuture<PdResult>> change) {
    return change(
        () ->
            members.directory().all().stream()
                .filter(member -> member.name().equals(name))
                .findFirst()
                .map(change)
                .orElseGet(
                    () ->
                        CompletableFuture.completedFuture(
                            new PdResult.Rejected("Member " + name + " does not exist."))));
  }

  private CompletionStage<HttpResult> change(Supplier<CompletionStage<PdResult>> change) {
    return loop.run(
            () -> {
              members.changes().requireLeader();
              return change.get();
            })
        .handle(
            (result, failure) -> {
              if (failure != null) {
                Throwable cause = Async.cause(failure);
                return HttpResult.error(
                    cause instanceof RpcException ? 503 : 500, String.valueOf(cause.getMessage()));
              }
              return result instanceof PdResult.Rejected rejected
                  ? HttpResult.error(404, rejected.reason())
                  : json(JsonNodeFactory.instance.textNode("done"));
            });
  }

  private static HttpResult list(MembershipSnapshot snapshot) {
    ObjectNode root = Json.object();
    root.putObject("header").put("cluster_id", Json.unsigned(snapshot.clusterId()));
    ArrayNode list = root.putArray("members");
    snapshot.members().forEach(member -> list.add(toJson(member)));
    snapshot
        .leader()
        .ifPresent(
            leader -> {
              root.set("leader", toJson(leader));
              root.set("etcd_leader", toJson(leader));
            });
    return json(root);
  }

  private static HttpResult leader(MembershipSnapshot snapshot) {
    return snapshot
        .leader()
        .map(leader -> json(toJson(leader)))
        .orElseGet(() -> HttpResult.error(503, "The placement driver has no leader."));
  }

  private static HttpResult health(List<MemberCalls.Health> all) {
    ArrayNode list = JsonNodeFactory.instance.arrayNode();
    all.forEach(each -> list.add(toJson(each.member()).put("health", each.healthy())));
    return json(list);
  }

  private static Optional<String> unreadyReason(MembershipSnapshot snapshot) {
    return snapshot.leader().isPresent()
        ? Optional.empty()
        : Optional.of(
            "This member knows no leader: it is starting, an election is in progress, or it cannot reach a majority.");
  }

  private static HttpResult plainHealth(MembershipSnapshot snapshot) {
    // Respond with 503 if there is no leader: load balancers and probes check only the HTTP
    // status.
    return snapshot.leader().isPresent()
        ? json(Json.object().put("health", "true"))
        : HttpResult.error(503, Json.object().put("health", "false").toString());
  }

  private static ObjectNode toJson(Member member) {
    ObjectNode node =
        Json.object()
            .put("name", member.name())
            .put("member_id", Json.unsigned(member.id()))
            .put("binary_version", VERSION)
            .put("zone", member.zone())
            .put("leader_priority", member.priority())
            .put("voter", member.voter());
    node.putArray("peer_urls").add(member.url());
    node.putArray("client_urls").add(member.url());
    return node;
  }

  private static int priority(HttpRequest request) {
    JsonNode value;
    try {
      value = JSON.readTree(request.body()).path("leader-priority");
    } catch (JsonProcessingException broken) {
      throw new IllegalArgumentException(
          "The request body must be valid JSON, such as {\"leader-priority\":1}: "
              + broken.getOriginalMessage(),
          broken);
    }
    if (!value.canConvertToInt() || !value.isIntegralNumber()) {
      throw new IllegalArgumentException(
          "Field 'leader-priority' must be an integer. Example: {\"leader-priority\":1}");
    }
    return value.asInt();
  }

  private static long id(String text) {
    try {
      return Long.parseUnsignedLong(text);
    } catch (NumberFormatException notANumber) {
      throw new IllegalArgumentException(
          "The member id must be a number, but is '" + text + "'.", notANumber);
    }
  }

  private static HttpResult json(JsonNode node) {
    return HttpResult.json(node.toString());
  }
}
