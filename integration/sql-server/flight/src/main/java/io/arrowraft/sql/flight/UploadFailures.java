package io.arrowraft.sql.flight;

import io.arrowraft.sql.error.SqlError;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.lang.reflect.Method;
import java.util.concurrent.CompletableFuture;
import org.apache.arrow.flatbuf.DictionaryBatch;
import org.apache.arrow.flatbuf.MessageHeader;
import org.apache.arrow.util.AutoCloseables;
import org.apache.arrow.vector.ipc.message.MessageMetadataResult;

/**
 * Reports the failures of a {@code DoPut} call that Flight does not pass to the thread that reads
 * it: a schema that Arrow cannot decode, a delta dictionary, and a cancellation before the first
 * message.
 */
final class UploadFailures implements ServerInterceptor {
  private static final Context.Key<CompletableFuture<RuntimeException>> FAILURE =
      Context.key("upload failure");

  /** Flight does not expose the header of a message, and its class is not public. */
  private static final Method HEADER = headerMethod();

  private static Method headerMethod() {
    try {
      Method method =
          Class.forName("org.apache.arrow.flight.ArrowMessage").getMethod("asSchemaMessage");
      method.setAccessible(true);
      return method;
    } catch (ReflectiveOperationException missing) {
      throw new LinkageError("This version of Arrow Flight is not supported", missing);
    }
  }

  /** Flight would replace the dictionary with its delta, so that indexes refer to wrong values. */
  private static boolean isDeltaDictionary(Object message) {
    try {
      return HEADER.invoke(message) instanceof MessageMetadataResult header
          && header.headerType() == MessageHeader.DictionaryBatch
          && ((DictionaryBatch) header.getMessage().header(new DictionaryBatch())).isDelta();
    } catch (ReflectiveOperationException failure) {
      throw new LinkageError("This version of Arrow Flight is not supported", failure);
    }
  }

  /** Returns the failure of the current call, which never completes if the call succeeds. */
  static CompletableFuture<RuntimeException> current() {
    return FAILURE.get();
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    if (!"DoPut".equals(call.getMethodDescriptor().getBareMethodName())) {
      return next.startCall(call, headers);
    }
    CompletableFuture<RuntimeException> failure = new CompletableFuture<>();
    Context context = Context.current().withValue(FAILURE, failure);
    return new SimpleForwardingServerCallListener<>(
        Contexts.interceptCall(context, call, headers, next)) {
      @Override
      public void onMessage(Q message) {
        if (failure.isDone()) {
          AutoCloseables.closeNoChecked((AutoCloseable) message);
          return;
        }
        if (isDeltaDictionary(message)) {
          AutoCloseables.closeNoChecked((AutoCloseable) message);
          failure.complete(
              SqlError.UNSUPPORTED.exception(
                  "Delta dictionaries are not supported. Send whole dictionaries, or decode the column."));
          return;
        }
        try {
          super.onMessage(message);
        } catch (RuntimeException invalid) {
          failure.complete(
              SqlError.INVALID_VALUE.exception(
                  "The Arrow data cannot be decoded: %s. Convert the column to another type.",
                  invalid.getMessage()));
        }
      }

      @Override
      public void onHalfClose() {
        // The reader must not take incomplete data for the whole input.
        if (!failure.isDone()) {
          super.onHalfClose();
        }
      }

      @Override
      public void onCancel() {
        failure.complete(FlightErrors.cancelled());
        super.onCancel();
      }
    };
  }
}
