package io.arrowraft.server.flow;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.runtime.rpc.ForwardingCall;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.server.region.RegionErrorException;
import io.arrowraft.server.region.ResponseMemory;
import java.io.InputStream;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Reserves store memory for each request and its response, from the time the request is decoded
 * until the response has been sent or discarded.
 */
public final class MemoryGuard {
  /**
   * Methods that are always admitted. They complete or roll back transactions or free space, so
   * they release more resources than they use.
   */
  private static final Set<String> ALWAYS_ADMITTED =
      Set.of(
          "KvCommit",
          "KvCleanup",
          "KvBatchRollback",
          "KvResolveLock",
          "KvCheckTxnStatus",
          "KvCheckSecondaryLocks",
          "KvTxnHeartBeat",
          "KVPessimisticRollback",
          "KvDeleteRange",
          "UnsafeDestroyRange",
          "RawDelete",
          "RawBatchDelete",
          "RawDeleteRange");

  private final StoreMemoryPool pool;

  public MemoryGuard(StoreMemoryPool pool) {
    this.pool = pool;
  }

  private static final class Metered extends ForwardingCall implements MeteredCall {
    private final ResponseMemory memory;

    Metered(RpcCall call, ResponseMemory memory) {
      super(call);
      this.memory = memory;
    }

    @Override
    public ResponseMemory memory() {
      return memory;
    }
  }

  /**
   * Wraps a service so that its calls are {@link MeteredCall}s. Streaming handlers must reserve
   * memory for their own messages.
   */
  public RpcService guard(RpcService service) {
    RpcService.Builder guarded = RpcService.named(service.name());
    service.bindings().values().forEach(binding -> add(guarded, binding));
    return guarded.build();
  }

  private <Q, R> void add(RpcService.Builder guarded, RpcService.Binding<Q, R> binding) {
    if (binding.unary() == null) {
      guarded.stream(
          binding.method(),
          (responses, call) -> {
            MemoryReservation reservation = pool.open();
            call.onEnd(reservation::close);
            return binding.stream().accept(responses, new Metered(call, reservation));
          });
    } else {
      guarded.unary(binding.method(), guard(binding.method(), binding.unary()));
    }
  }

  private <Q, R> RpcService.UnaryHandler<Q, R> guard(
      RpcMethod<Q, R> method, RpcService.UnaryHandler<Q, R> handler) {
    boolean rejectable = !ALWAYS_ADMITTED.contains(method.name());
    return (request, call) -> {
      MemoryReservation reservation = pool.open();
      long requestBytes = sizeOf(request);
      if (!rejectable) {
        reservation.resize(requestBytes);
      } else if (!reservation.tryGrow(requestBytes)) {
        reservation.close();
        return CompletableFuture.completedFuture(rejection(method, MemoryReservation.busy()));
      }
      CompletionStage<R> response;
      try {
        response = handler.handle(request, new Metered(call, reservation));
      } catch (RuntimeException failure) {
        reservation.close();
        throw failure;
      }
      return response.whenComplete(
          (value, failure) -> {
            // Account for a cancelled call in the same way, because its work used memory until now.
            reservation.resize(failure == null ? requestBytes + sizeOf(value) : 0);
            if (reservation.isCounted()) {
              call.onEnd(reservation::close);
            } else {
              reservation.close();
            }
          });
    };
  }

  private static long sizeOf(Object message) {
    return message instanceof MessageLite known ? known.getSerializedSize() : 0;
  }

  /** Builds a response that reports the rejection in its {@code region_error} field. */
  @SuppressWarnings("unchecked") // Safe: built from the method's own response type.
  private static <R> R rejection(RpcMethod<?, R> method, RegionErrorException reason) {
    R blank = method.responses().decode(InputStream.nullInputStream());
    if (blank instanceof Message message) {
      FieldDescriptor regionError = message.getDescriptorForType().findFieldByName("region_error");
      if (regionError != null
          && !regionError.isRepeated()
          && regionError.getMessageType().equals(Error.getDescriptor())) {
        return (R) message.toBuilder().setField(regionError, reason.error()).build();
      }
    }
    throw new RpcException(RpcStatus.RESOURCE_EXHAUSTED, reason.getMessage());
  }
}
