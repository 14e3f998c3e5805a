package io.arrowraft.pd.http;

import io.arrowraft.pd.member.MemberCalls;
import io.arrowraft.pd.service.Member;
import io.arrowraft.rpc.http.HttpHandler;
import io.arrowraft.rpc.http.HttpRequest;
import io.arrowraft.rpc.http.HttpResult;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Forwards leader-only HTTP requests to the leader. If no other member is known to be the leader,
 * the request is handled locally, where a follower rejects it with the reason.
 */
final class Forwarding {
  private static final List<String> API = List.of("pd", "api", "v1");

  /** Paths that every member serves locally for GET and HEAD requests. */
  private static final Set<String> SERVED_LOCALLY = Set.of("members", "health", "version", "ping");

  private final MemberCalls members;

  Forwarding(MemberCalls members) {
    this.members = members;
  }

  CompletionStage<HttpResult> handle(HttpRequest request, HttpHandler local) {
    if (!isForLeader(request)) {
      return local.handle(request);
    }
    return members
        .otherLeader()
        .thenCompose(
            leader -> leader.isPresent() ? forward(leader.get(), request) : local.handle(request));
  }

  private CompletionStage<HttpResult> forward(Member leader, HttpRequest request) {
    return members
        .forward(leader, request)
        .exceptionally(
            failure ->
                Async.cause(failure) instanceof RpcException rpc
                        && rpc.status() == RpcStatus.INVALID_ARGUMENT
                    ? HttpResult.error(400, rpc.getMessage())
                    : HttpResult.error(
                        503,
                        "Failed to forward the request to the leader "
                            + leader.name()
                            + ": "
                            + Async.cause(failure).getMessage()));
  }

  static boolean isForDashboard(HttpRequest request) {
    return request.segments().indexOf("dashboard") == 0;
  }

  private static boolean isForLeader(HttpRequest request) {
    if (isForDashboard(request)) {
      return true;
    }
    List<String> segments = request.segments();
    if (segments.size() <= API.size() || !segments.subList(0, API.size()).equals(API)) {
      return false;
    }
    boolean readOnly = request.method().equals("GET") || request.method().equals("HEAD");
    return !readOnly || !SERVED_LOCALLY.contains(segments.get(API.size()));
  }
}
