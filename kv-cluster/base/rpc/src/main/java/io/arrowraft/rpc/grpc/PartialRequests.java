package io.arrowraft.rpc.grpc;

import io.arrowraft.rpc.budget.ConnectionAccount;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerBuilder;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Charges a call's request to its connection until the handler can process it: a message of a
 * stream until it is complete, and a single request until the client has also ended the call.
 */
public final class PartialRequests extends ServerStreamTracer {
  /** The transport attribute that every connection of the server must have. */
  public static final Attributes.Key<ConnectionAccount> ACCOUNT = Attributes.Key.create("account");

  private static final Context.Key<PartialRequests> CURRENT = Context.key("partial-requests");

  /** The state of a call that is waiting for its request. */
  private static final int CALL_BYTES = 2 << 10;

  /** Read buffers are partly empty, and their pool is fragmented. More than 2 was measured. */
  private static final int OVERHEAD = 3;

  /** A fragment keeps the whole buffer into which it was read from being reused. */
  private static final int FRAGMENT_BYTES_MIN = 4 << 10;

  private static final long CLOSED = Long.MIN_VALUE / 2;

  private final AtomicLong held = new AtomicLong();

  // Set before the call requests its first message.
  private ConnectionAccount account;
  private boolean single;

  /** Whether a part of the current message has arrived. Confined to the transport's thread. */
  private boolean fragmented;

  private PartialRequests() {}

  /** Adds the accounting to a server. */
  public static void install(ServerBuilder<?> server) {
    server.addStreamTracerFactory(
        new Factory() {
          @Override
          public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
            return new PartialRequests();
          }
        });
    server.intercept(
        new ServerInterceptor() {
          @Override
          public <Q, R> ServerCall.Listener<Q> interceptCall(
              ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            return CURRENT.get().start(call, headers, next);
          }
        });
  }

  @Override
  public Context filterContext(Context context) {
    return context.withValue(CURRENT, this);
  }

  private <Q, R> ServerCall.Listener<Q> start(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    account = call.getAttributes().get(ACCOUNT);
    single = call.getMethodDescriptor().getType().clientSendsOneMessage();
    hold(single ? CALL_BYTES : 0);
    return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
      @Override
      public void onHalfClose() {
        release(CLOSED);
        super.onHalfClose();
      }
    };
  }

  @Override
  public void inboundWireSize(long bytes) {

    hold(Math.max(bytes * OVERHEAD, fragmented ? FRAGMENT_BYTES_MIN : 0));
    fragmented = true;
  }

  @Override
  public void inboundMessageRead(int sequence, long wireBytes, long uncompressedBytes) {
    fragmented = false;
    if (!single && held.get() > 0) {
      release(0);
    }
    account.onRequest();
  }

  @Override
  public void streamClosed(Status status) {
    release(CLOSED);
  }

  private void hold(long bytes) {
    if (held.getAndAdd(bytes) >= 0) {
      account.add(bytes);
    }
  }

  private void release(long after) {
    long bytes = held.getAndSet(after);
    if (bytes > 0) {
      account.add(-bytes);
    }
  }
}
