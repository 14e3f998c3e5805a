package io.arrowraft.pd.member;

import io.arrowraft.pd.service.LoopRequestRunner;
import io.arrowraft.proto.pd.AnnounceResponse;
import io.arrowraft.proto.pd.ConfirmResponse;
import io.arrowraft.proto.pd.HttpQuestion;
import io.arrowraft.proto.pd.HttpReply;
import io.arrowraft.proto.pd.JoinResponse;
import io.arrowraft.proto.pd.MembersGrpc;
import io.arrowraft.proto.pd.PingResponse;
import io.arrowraft.rpc.http.HttpHandler;
import io.arrowraft.rpc.http.HttpRequest;
import io.arrowraft.rpc.http.HttpResult;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.rpc.ProtocolVersion;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.security.Caller;
import io.arrowraft.runtime.security.Role;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Serves the RPCs that other members send to this one. */
public final class MemberService {
  /** Methods that may be called by a member that does not have a cluster id yet. */
  public static final Set<String> OPEN =
      Set.of(MemberRpc.FOUND.fullName(), MemberRpc.JOIN.fullName());

  private final MemberDirectory directory;
  private final Supplier<HttpHandler> http;

  private MemberService(MemberDirectory directory, Supplier<HttpHandler> http) {
    this.directory = directory;
    this.http = http;
  }

  /**
   * Creates the service.
   *
   * @param loop event loop that owns all state
   * @param http supplies the handler for forwarded HTTP requests; returns null until that handler
   *     has been created
   */
  public static RpcService of(
      MemberDirectory directory,
      MemberChanges changes,
      GroupBootstrap founding,
      AcknowledgedEntries acknowledged,
      EventLoop loop,
      Supplier<HttpHandler> http) {
    MemberService service = new MemberService(directory, http);
    LoopRequestRunner onLoop = new LoopRequestRunner(loop);
    return RpcService.named(MembersGrpc.SERVICE_NAME)
        .unary(
            MemberRpc.FOUND,
            (request, call) ->
                onLoop.run(() -> CompletableFuture.completedFuture(founding.response())))
        .unary(
            MemberRpc.JOIN,
            (request, call) ->
                onLoop.run(
                    () -> {
                      changes.requireLeader();
                      return changes
                          .admit(request.getName(), request.getAddress(), request.getToken())
                          .thenApply(
                              member ->
                                  JoinResponse.newBuilder()
                                      .setMemberId(member.getId())
                                      .setClusterId(directory.clusterId())
                                      .addAllMembers(changes.records())
                                      .build());
                    }))
        .unary(
            MemberRpc.ANNOUNCE,
            (request, call) ->
                onLoop.run(
                    () -> {
                      changes.requireLeader();
                      service.requireCluster(request.getClusterId());
                      return changes
                          .updateLocation(
                              request.getMemberId(), request.getAddress(), request.getZone())
                          .thenApply(done -> AnnounceResponse.getDefaultInstance());
                    }))
        .unary(
            MemberRpc.CONFIRM,
            (request, call) ->
                onLoop.run(
                    () -> {
                      changes.requireLeader();
                      service.requireCluster(request.getClusterId());
                      return CompletableFuture.completedFuture(
                          ConfirmResponse.newBuilder()
                              .setMember(changes.has(request.getMemberId()))
                              .build());
                    }))
        .unary(
            MemberRpc.PING,
            (request, call) ->
                onLoop.run(
                    () ->
                        CompletableFuture.completedFuture(
                            PingResponse.newBuilder()
                                .setHealthy(
                                    request.getMemberId() == directory.self().id()
                                        && directory.leader().isPresent())
                                .setVersion(ProtocolVersion.CURRENT.toString())
                                .setAcknowledgedIndex(acknowledged.of(request.getCallerId()))
                                .build())))
        .unary(MemberRpc.ASK, (request, call) -> service.handleForwarded(request))
        .build();
  }

  private CompletionStage<HttpReply> handleForwarded(HttpQuestion forwarded) {
    HttpHandler handler = http.get();
    if (handler == null) {
      throw new RpcException(RpcStatus.UNIMPLEMENTED, "This member does not serve the HTTP API.");
    }
    CompletionStage<HttpResult> response;
    try {
      response =
          handler.handle(
              new HttpRequest(
                  forwarded.getMethod(),
                  forwarded.getSegmentsList(),
                  forwarded.getQueryMap(),
                  forwarded.getBody(),
                  callerOf(forwarded)));
    } catch (IllegalArgumentException invalid) {
      response =
          CompletableFuture.completedFuture(
              HttpResult.error(400, String.valueOf(invalid.getMessage())));
    }
    return response.thenApply(
        a ->
            HttpReply.newBuilder()
                .setStatus(a.status())
                .setContentType(a.contentType())
                .setBody(a.body())
                .build());
  }

  /** Returns the original caller. A missing or unknown role is treated as the lowest. */
  private static Caller callerOf(HttpQuestion forwarded) {
    Role role =
        Stream.of(Role.values())
            .filter(known -> known.name().equals(forwarded.getCallerRole()))
            .findFirst()
            .orElse(Role.STRANGER);
    return new Caller(forwarded.getCallerCertificate(), role, List.of());
  }

  private void requireCluster(long requestClusterId) {
    if (requestClusterId != 0 && requestClusterId != directory.clusterId()) {
      throw new RpcException(
          RpcStatus.FAILED_PRECONDITION,
          "This member belongs to cluster "
              + Long.toUnsignedString(directory.clusterId())
              + ", but the request is for cluster "
              + Long.toUnsignedString(requestClusterId)
              + ".");
    }
  }
}
