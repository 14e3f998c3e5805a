package io.arrowraft.rpc.limits;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import io.arrowraft.runtime.rpc.RpcCodec;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.runtime.rpc.RpcStream;
import java.io.ByteArrayInputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/** Checks every request of a service against its declared limits before the handler runs. */
public final class RequestLimits {
  /**
   * The limits of each message type, compiled on first use. They depend only on the descriptor, so
   * the cache can be static.
   */
  private static final ConcurrentMap<Descriptor, MessageLimits> COMPILED =
      new ConcurrentHashMap<>();

  /**
   * Converts a limit violation into a unary response, for protocols that report errors in the
   * response instead of as an RPC status.
   */
  @FunctionalInterface
  public interface InBand {
    /**
     * Never builds an error response, so every violation fails the call with {@code
     * INVALID_ARGUMENT}.
     */
    InBand NEVER = (violation, empty) -> Optional.empty();

    /**
     * Returns the error response, or empty to fail the call with {@code INVALID_ARGUMENT}.
     *
     * @param empty the default instance of the method's response type
     */
    Optional<Message> response(LimitViolation violation, Message empty);
  }

  private RequestLimits() {}

  /**
   * Returns the violation for the first field of {@code request} that exceeds its limit, if any.
   */
  public static Optional<LimitViolation> check(Message request) {
    Descriptor type = request.getDescriptorForType();
    MessageLimits limits = COMPILED.get(type);
    if (limits == null) {
      limits = COMPILED.computeIfAbsent(type, MessageLimits::compile);
    }
    LimitViolation violation = limits.check(request);
    return violation == null ? Optional.empty() : Optional.of(violation.inside(type.getName()));
  }

  /**
   * Wraps the services so that each request is checked before its handler runs. A violation fails
   * the unary call or the entire stream with {@code INVALID_ARGUMENT}.
   */
  public static List<RpcService> guard(List<RpcService> services, InBand inBand) {
    return services.stream().map(service -> guard(service, inBand)).toList();
  }

  /** Like {@link #guard(List, InBand)}, for a single service. */
  public static RpcService guard(RpcService service, InBand inBand) {
    RpcService.Builder guarded = RpcService.named(service.name());
    service.bindings().values().forEach(binding -> add(guarded, binding, inBand));
    return guarded.build();
  }

  private static <Q, R> void add(
      RpcService.Builder guarded, RpcService.Binding<Q, R> binding, InBand inBand) {
    RpcMethod<Q, R> method = binding.method();
    if (binding.unary() == null) {
      guarded.stream(
          method,
          (responses, call) ->
              new CheckedReceiver<>(binding.stream().accept(responses, call), responses));
      return;
    }
    guarded.unary(
        method,
        (request, call) -> {
          Optional<LimitViolation> violation = check((Message) request);
          return violation.isEmpty()
              ? binding.unary().handle(request, call)
              : reject(violation.get(), method.responses(), inBand);
        });
  }

  @SuppressWarnings("unchecked") // The response is built from an instance of R.
  private static <R> CompletableFuture<R> reject(
      LimitViolation violation, RpcCodec<R> responses, InBand inBand) {
    Message empty = (Message) responses.decode(new ByteArrayInputStream(new byte[0]));
    return inBand
        .response(violation, empty)
        .map(response -> CompletableFuture.completedFuture((R) response))
        .orElseGet(() -> CompletableFuture.failedFuture(violation.exception()));
  }

  /**
   * Checks each message of a stream and fails the stream at the first limit violation. The handler
   * then receives {@code onError}.
   */
  private static final class CheckedReceiver<Q> implements RpcReceiver<Q> {
    private final RpcReceiver<Q> handler;
    private final RpcStream<?> responses;
    private volatile boolean rejected;

    CheckedReceiver(RpcReceiver<Q> handler, RpcStream<?> responses) {
      this.handler = handler;
      this.responses = responses;
    }

    @Override
    public void onMessage(Q message) {
      if (rejected) {
        return;
      }
      Optional<LimitViolation> violation = check((Message) message);
      if (violation.isEmpty()) {
        handler.onMessage(message);
        return;
      }
      rejected = true;
      RpcException failure = violation.get().exception();
      responses.fail(failure);
      handler.onError(failure);
    }

    @Override
    public void onComplete() {
      if (!rejected) {
        handler.onComplete();
      }
    }

    @Override
    public void onError(RpcException failure) {
      if (!rejected) {
        handler.onError(failure);
      }
    }

    @Override
    public void onReady() {
      if (!rejected) {
        handler.onReady();
      }
    }
  }
}
