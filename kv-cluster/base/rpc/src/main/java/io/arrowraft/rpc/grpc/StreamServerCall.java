package io.arrowraft.rpc.grpc;

import io.arrowraft.rpc.grpc.RequestMarshaller.Parsed;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.rpc.RpcStream;
import io.arrowraft.runtime.security.AuditLog;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.util.concurrent.Executor;

/**
 * Adapts an {@code RpcService.StreamHandler} to a gRPC server call handler for one streaming
 * method.
 */
final class StreamServerCall<Q, R> implements ServerCallHandler<Parsed<Q>, R> {
  private final RpcService.StreamHandler<Q, R> handler;
  private final TimeSource time;
  private final IoThreads ioThreads;
  private final AuditLog audit;

  StreamServerCall(
      RpcService.StreamHandler<Q, R> handler,
      TimeSource time,
      IoThreads ioThreads,
      AuditLog audit) {
    this.audit = audit;
    this.handler = handler;
    this.time = time;
    this.ioThreads = ioThreads;
  }

  @Override
  public ServerCall.Listener<Parsed<Q>> startCall(ServerCall<Parsed<Q>, R> call, Metadata headers) {
    GrpcCall context = new GrpcCall(call, headers, time, audit);
    IoThread thread = ioThreads.current();
    ServerStream<R> responses = new ServerStream<>(call, thread);
    call.sendHeaders(new Metadata());
    RpcReceiver<Q> requests;
    try {
      requests = handler.accept(responses, context);
    } catch (RuntimeException acceptFailure) {
      call.close(Statuses.toStatus(acceptFailure), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    return new ServerCall.Listener<>() {
      /**
       * Whether a request on this stream was rejected. If so, the handler has been notified of the
       * error and receives no further events.
       */
      private boolean rejected;

      @Override
      public void onMessage(Parsed<Q> message) {
        if (rejected) {
          return;
        }
        RpcException rejection = message.rejection();
        if (rejection == null) {
          serve(() -> requests.onMessage(message.request()));
          return;
        }
        rejected = true;
        serve(
            () -> {
              responses.fail(rejection);
              requests.onError(rejection);
            });
      }

      @Override
      public void onHalfClose() {
        if (!rejected) {
          serve(requests::onComplete);
        }
      }

      @Override
      public void onReady() {
        if (!rejected) {
          requests.onReady();
        }
      }

      @Override
      public void onCancel() {
        context.cancel();
        if (!rejected) {
          requests.onError(new RpcException(RpcStatus.CANCELLED, "cancelled by the caller"));
        }
        context.end();
      }

      @Override
      public void onComplete() {
        context.end();
      }

      private void serve(Runnable event) {
        if (context.inbound().isExpedited()) {
          event.run();
        } else {
          thread.serve(() -> guarded(event));
        }
      }

      /**
       * Runs a stream callback and fails the stream if it throws. gRPC cannot catch the exception,
       * because the callback may run after the gRPC listener method has returned.
       */
      private void guarded(Runnable event) {
        try {
          event.run();
        } catch (RuntimeException failure) {
          responses.end(Statuses.toStatus(failure));
        }
      }
    };
  }

  /**
   * A server stream that serializes access to a gRPC call, which does not support concurrent
   * senders.
   */
  private static final class ServerStream<R> implements RpcStream<R> {
    private final ServerCall<?, R> call;
    private final Executor writer;
    private boolean ended;

    ServerStream(ServerCall<?, R> call, Executor writer) {
      this.call = call;
      this.writer = writer;
    }

    @Override
    public synchronized void send(R message) {
      if (!ended && !call.isCancelled()) {
        call.sendMessage(message);
      }
    }

    @Override
    public boolean isReady() {
      return call.isReady();
    }

    @Override
    public void runOnWriter(Runnable task) {
      writer.execute(task);
    }

    @Override
    public void request(int count) {
      call.request(count);
    }

    @Override
    public void complete() {
      end(Status.OK);
    }

    @Override
    public void fail(RpcException failure) {
      end(Statuses.toStatus(failure));
    }

    private synchronized void end(Status status) {
      if (!ended) {
        ended = true;
        if (!call.isCancelled()) {
          call.close(status, new Metadata());
        }
      }
    }
  }
}
