package io.arrowraft.kv.batch;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.kvrpcpb.ScanRequest;
import io.arrowraft.proto.tikvpb.BatchCommandsRequest;
import io.arrowraft.proto.tikvpb.BatchCommandsResponse;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * An RPC method that can be batched, with the fields of the batch messages that carry it. The
 * mapping is derived from the protobuf descriptors, where the request type identifies the method.
 *
 * @param request the batch field that holds the request
 * @param response the batch field that holds the response
 * @param error the region error field of the response
 */
record BatchKind(FieldDescriptor request, FieldDescriptor response, FieldDescriptor error) {
  /** Methods with large responses, which would delay later responses on the stream. */
  private static final Set<String> LARGE_RESPONSE_METHODS =
      Set.of("RawScan", "RawBatchScan", "Coprocessor", "KvScanLock");

  /**
   * Range deletion methods, which are never batched: a store can deny them, and with stores of
   * earlier releases only a unary call carries the status PERMISSION_DENIED.
   */
  private static final Set<String> DESTRUCTIVE = Set.of("KvDeleteRange", "RawDeleteRange");

  /** The row limit up to which a transactional scan is batched. */
  private static final int SCAN_ROWS_MAX = 512;

  private static final Map<String, BatchKind> BY_METHOD = byMethod();

  /** Returns the batch kind of a request, or empty if it must not be batched. */
  static Optional<BatchKind> of(RpcMethod<?, ?> method, Object request) {
    boolean longScan =
        request instanceof ScanRequest scan
            && Integer.compareUnsigned(scan.getLimit(), SCAN_ROWS_MAX) > 0;
    return !longScan && method.service().equals(TikvGrpc.SERVICE_NAME)
        ? Optional.ofNullable(BY_METHOD.get(method.name()))
        : Optional.empty();
  }

  private static Map<String, BatchKind> byMethod() {
    Map<Descriptor, String> names = new LinkedHashMap<>();
    for (MethodDescriptor<?, ?> method : TikvGrpc.getServiceDescriptor().getMethods()) {
      if (method.getType() == MethodDescriptor.MethodType.UNARY) {
        names.put(inputType(method), method.getBareMethodName());
      }
    }
    Map<String, BatchKind> kinds = new LinkedHashMap<>();
    Descriptor responses = BatchCommandsResponse.Response.getDescriptor();
    for (FieldDescriptor request :
        BatchCommandsRequest.Request.getDescriptor().getOneofs().get(0).getFields()) {
      String name = names.get(request.getMessageType());
      FieldDescriptor response = responses.findFieldByNumber(request.getNumber());
      if (name != null
          && response != null
          && !LARGE_RESPONSE_METHODS.contains(name)
          && !DESTRUCTIVE.contains(name)) {
        FieldDescriptor error = response.getMessageType().findFieldByName("region_error");
        if (error != null) {
          kinds.put(name, new BatchKind(request, response, error));
        }
      }
    }
    return kinds;
  }

  private static Descriptor inputType(MethodDescriptor<?, ?> method) {
    return ((ProtoMethodDescriptorSupplier) method.getSchemaDescriptor())
        .getMethodDescriptor()
        .getInputType();
  }

  /**
   * Extracts this method's response from {@code response}; returns empty if it holds a different
   * type.
   */
  Optional<Message> answer(BatchCommandsResponse.Response response) {
    return response.hasField(this.response)
        ? Optional.of((Message) response.getField(this.response))
        : Optional.empty();
  }

  /**
   * Returns whether the response holds a region error with no specific error type. A store sends
   * such an error when the response message has no field for the actual failure.
   */
  boolean isFailure(Message answer) {
    return answer.hasField(error)
        && ((Error) answer.getField(error))
            .getAllFields().keySet().stream()
                .noneMatch(field -> field.getJavaType() == FieldDescriptor.JavaType.MESSAGE);
  }
}
