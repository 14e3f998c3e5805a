package io.arrowraft.rpc.grpc;

import io.arrowraft.proto.route.RoutesGrpc;
import io.arrowraft.rpc.grpc.RequestMarshaller.Parsed;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.runtime.security.AuditLog;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Adapts an {@code RpcService.UnaryHandler} to a gRPC server call handler for one unary method. */
final class UnaryServerCall<Q, R> implements ServerCallHandler<Parsed<Q>, R> {
  private static final String PROBE = RoutesGrpc.getProbeMethod().getFullMethodName();

  private final RpcService.UnaryHandler<Q, R> handler;
  private final TimeSource time;
  private final IoThreads ioThreads;
  private final AuditLog audit;

  UnaryServerCall(
      RpcService.UnaryHandler<Q, R> handler, TimeSource time, IoThreads ioThreads, AuditLog audit) {
    this.audit = audit;
    this.handler = handler;
    this.time = time;
    this.ioThreads = ioThreads;
  }

  @Override
  public ServerCall.Listener<Parsed<Q>> startCall(ServerCall<Parsed<Q>, R> call, Metadata headers) {
    GrpcCall context = new GrpcCall(call, headers, time, audit);
    // Request two messages, so that gRPC delivers the half-close without a further call to
    // request().
    call.request(2);
    return new ServerCall.Listener<>() {
      private Parsed<Q> request;

      @Override
      public void onMessage(Parsed<Q> message) {
        request = message;
      }

      @Override
      public void onHalfClose() {
        if (request == null) {
          call.close(
              Status.INVALID_ARGUMENT.withDescription("The call was closed without a request."),
              new Metadata());
          return;
        }
        // A probe that waited behind the requests would make a busy node appear to be unreachable.
        if (call.getMethodDescriptor().getFullMethodName().equals(PROBE)) {
          serve();
        } else {
          ioThreads.current().serve(this::serve);
        }
      }

      private void serve() {
        // The call may have been cancelled while it was queued.
        if (!call.isCancelled()) {
          invoke(request, context).whenComplete((reply, failure) -> reply(call, reply, failure));
        }
      }

      @Override
      public void onCancel() {
        context.cancel();
        context.end();
      }

      @Override
      public void onComplete() {
        context.end();
      }
    };
  }

  private CompletionStage<R> invoke(Parsed<Q> request, GrpcCall context) {
    try {
      return handler.handle(request.orThrow(), context);
    } catch (RuntimeException failure) {
      return CompletableFuture.failedFuture(failure);
    }
  }

  private void reply(ServerCall<?, R> call, R reply, Throwable failure) {
    if (call.isCancelled()) {
      return;
    }
    if (failure != null) {
      call.close(Statuses.toStatus(Async.cause(failure)), new Metadata());
      return;
    }
    call.sendHeaders(new Metadata());
    call.sendMessage(reply);
    call.close(Status.OK, new Metadata());
  }
}
