package io.arrowraft.server.batch;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import io.arrowraft.proto.tikvpb.BatchCommandsRequest;
import io.arrowraft.proto.tikvpb.BatchCommandsResponse;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.runtime.Invariant;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.runtime.security.AccessRule;
import io.arrowraft.runtime.security.RoleTable;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Maps each type of batched request to the unary method that handles it. The mapping is derived
 * from the protobuf descriptors, so new request types need no change here. Immutable.
 */
final class BatchedMethods {
  private static final OneofDescriptor KINDS =
      BatchCommandsRequest.Request.getDescriptor().getOneofs().get(0);
  private static final FieldDescriptor EMPTY =
      BatchCommandsRequest.Request.getDescriptor()
          .findFieldByNumber(BatchCommandsRequest.Request.EMPTY_FIELD_NUMBER);

  /** Prebuilt empty response for each request type. Most writes return an empty response. */
  private static final Map<Integer, BatchCommandsResponse.Response> BLANK_RESPONSES =
      KINDS.getFields().stream()
          .collect(
              Collectors.toUnmodifiableMap(
                  FieldDescriptor::getNumber, kind -> built(kind, emptyResponse(kind).build())));

  private final Map<Integer, RpcService.UnaryHandler<Message, Message>> handlers =
      new LinkedHashMap<>();

  /**
   * Builds the mapping.
   *
   * @param unary the service that implements all unary methods
   */
  BatchedMethods(RpcService unary) {
    Map<Descriptor, String> methods = new LinkedHashMap<>();
    for (MethodDescriptor<?, ?> method : TikvGrpc.getServiceDescriptor().getMethods()) {
      if (method.getType() == MethodDescriptor.MethodType.UNARY) {
        methods.put(requestType(method), method.getBareMethodName());
      }
    }
    for (FieldDescriptor kind : KINDS.getFields()) {
      if (!kind.equals(EMPTY)) {
        String method = methods.get(kind.getMessageType());
        RpcService.Binding<?, ?> binding = method == null ? null : unary.bindings().get(method);
        Invariant.check(
            binding != null, "batched request type has no unary method", "kind", kind.getName());
        handlers.put(kind.getNumber(), authorized(binding));
      }
    }
  }

  /**
   * Wraps a unary handler in an authorization check, so that a batched request requires the same
   * role as the unary call.
   */
  private static RpcService.UnaryHandler<Message, Message> authorized(
      RpcService.Binding<?, ?> binding) {
    String method = binding.method().fullName();
    AccessRule rule = RoleTable.instance().ofRpc(method);
    RpcService.UnaryHandler<Message, Message> handler = untyped(binding.unary());
    return (request, call) -> {
      call.authorize(method, rule);
      return handler.handle(request, call);
    };
  }

  private static Descriptor requestType(MethodDescriptor<?, ?> method) {
    return ((ProtoMethodDescriptorSupplier) method.getSchemaDescriptor())
        .getMethodDescriptor()
        .getInputType();
  }

  @SuppressWarnings("unchecked") // Safe: the method was selected by the request's type.
  private static RpcService.UnaryHandler<Message, Message> untyped(
      RpcService.UnaryHandler<?, ?> handler) {
    return (RpcService.UnaryHandler<Message, Message>) handler;
  }

  /** Returns the type of {@code request}, or null if the type is unknown. */
  FieldDescriptor kind(BatchCommandsRequest.Request request) {
    return request.getOneofFieldDescriptor(KINDS);
  }

  boolean isEmpty(FieldDescriptor kind) {
    return kind.equals(EMPTY);
  }

  CompletionStage<Message> handle(
      FieldDescriptor kind, BatchCommandsRequest.Request request, RpcCall call) {
    try {
      return handlers.get(kind.getNumber()).handle((Message) request.getField(kind), call);
    } catch (RpcException rejection) {
      return CompletableFuture.failedFuture(rejection);
    }
  }

  /** Wraps a response in the batch field that corresponds to the request type. */
  static BatchCommandsResponse.Response response(FieldDescriptor kind, Message response) {
    return response == response.getDefaultInstanceForType()
        ? BLANK_RESPONSES.get(kind.getNumber())
        : built(kind, response);
  }

  private static BatchCommandsResponse.Response built(FieldDescriptor kind, Message response) {
    return BatchCommandsResponse.Response.newBuilder()
        .setField(responseField(kind), response)
        .build();
  }

  /** Returns a builder for an empty response of the given type, to which an error can be added. */
  static Message.Builder emptyResponse(FieldDescriptor kind) {
    return BatchCommandsResponse.Response.newBuilder().newBuilderForField(responseField(kind));
  }

  private static FieldDescriptor responseField(FieldDescriptor kind) {
    return BatchCommandsResponse.Response.getDescriptor().findFieldByNumber(kind.getNumber());
  }
}
