package io.arrowraft.pd.service;

import io.arrowraft.pd.store.StoreStatus;
import io.arrowraft.proto.pdpb.ErrorType;
import io.arrowraft.proto.pdpb.RequestHeader;
import io.arrowraft.proto.pdpb.ResponseHeader;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.runtime.security.Role;
import io.grpc.MethodDescriptor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Registers RPC handlers so that they run on the event loop, after the checks common to all
 * requests.
 */
final class PdRpcBindings {

  /** Handles one request on the event loop. */
  @FunctionalInterface
  interface Handler<Q, R> {
    CompletionStage<R> handle(Q request, ResponseHeader ok, RpcCall call);
  }

  private final RpcService.Builder service;
  private final LeaderState leader;
  private final EventLoop loop;

  PdRpcBindings(RpcService.Builder service, LeaderState leader, EventLoop loop) {
    this.service = service;
    this.leader = leader;
    this.loop = loop;
  }

  RpcService.Builder service() {
    return service;
  }

  LeaderState leader() {
    return leader;
  }

  EventLoop loop() {
    return loop;
  }

  /**
   * Rejects a caller to which the stores apply grants.
   *
   * @param remedy a sentence for the error message
   */
  static void requireUnrestricted(
      LeaderState leader, RpcCall call, MethodDescriptor<?, ?> method, String remedy) {
    if (!call.caller().may(Role.ADMINISTRATOR)
        && leader.state().stores().stream().anyMatch(StoreStatus::enforcesGrants)) {
      throw call.deny(
          method.getFullMethodName(),
          "The stores enforce grants, so %s requires the role administrator. %s"
              .formatted(method.getBareMethodName(), remedy));
    }
  }

  /** Registers a method that is available even before the cluster is bootstrapped. */
  <Q, R> void always(
      MethodDescriptor<Q, R> method, Function<Q, RequestHeader> header, Handler<Q, R> handler) {
    service.unary(
        RpcMethods.of(method),
        (request, call) ->
            onLoop(
                () -> {
                  Headers.require(leader, header.apply(request));
                  return handler.handle(request, Headers.ok(leader.state().clusterId()), call);
                }));
  }

  /**
   * Registers a method that requires a bootstrapped cluster.
   *
   * @param errorResponse builds a response that contains only the given error header
   */
  <Q, R> void bootstrapped(
      MethodDescriptor<Q, R> method,
      Function<Q, RequestHeader> header,
      Function<ResponseHeader, R> errorResponse,
      Handler<Q, R> handler) {
    always(
        method,
        header,
        (request, ok, call) ->
            leader.state().bootstrapped()
                ? handler.handle(request, ok, call)
                : CompletableFuture.completedFuture(
                    errorResponse.apply(
                        Headers.error(
                            ok.getClusterId(),
                            ErrorType.NOT_BOOTSTRAPPED,
                            "cluster is not bootstrapped"))));
  }

  /**
   * Runs {@code work} on the event loop. An exception fails the returned future instead of the
   * loop.
   */
  <R> CompletableFuture<R> onLoop(java.util.function.Supplier<CompletionStage<R>> work) {
    return new LoopRequestRunner(loop).run(work);
  }
}
