package io.arrowraft.server.service;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.errorpb.RaftEntryTooLarge;
import io.arrowraft.proto.kvrpcpb.KeyError;
import io.arrowraft.proto.kvrpcpb.KvPair;
import io.arrowraft.proto.limits.BytesLimit;
import io.arrowraft.rpc.limits.Violation;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Reports a violated request limit inside a store's response instead of as a gRPC status. */
public final class LimitErrors {
  private LimitErrors() {}

  /**
   * For a call of its own. TiKV clients expect {@code KeyTooLarge} and {@code RaftEntryTooLarge} in
   * the response; every other violation is a status.
   */
  public static Optional<Message> ofCall(Violation violation, Message empty) {
    FieldDescriptor regionError = empty.getDescriptorForType().findFieldByName("region_error");
    if (regionError == null) {
      return Optional.empty();
    }
    if (violation.limit().kind() == BytesLimit.KEY) {
      return withError(empty, "KeyTooLarge: " + violation.message());
    }
    if (violation.limit().kind() == BytesLimit.VALUE) {
      Error error =
          Error.newBuilder()
              .setMessage(violation.message())
              .setRaftEntryTooLarge(RaftEntryTooLarge.newBuilder().setEntrySize(violation.actual()))
              .build();
      return Optional.of(empty.toBuilder().setField(regionError, error).build());
    }
    return Optional.empty();
  }

  /**
   * For a request in a batch stream. A status would fail the other requests too, and clients retry
   * a region error, so the violation goes into the response's own error field.
   */
  static Optional<Message> ofBatched(Violation violation, Message empty) {
    return ofCall(violation, empty).or(() -> withError(empty, violation.message()));
  }

  private static Optional<Message> withError(Message empty, String message) {
    Descriptor type = empty.getDescriptorForType();
    return Stream.of("error", "errors", "other_error", "pairs", "kvs")
        .map(type::findFieldByName)
        .filter(Objects::nonNull)
        .findFirst()
        .map(
            field ->
                field.isRepeated()
                    ? empty.toBuilder().addRepeatedField(field, error(field, message)).build()
                    : empty.toBuilder().setField(field, error(field, message)).build());
  }

  private static Object error(FieldDescriptor field, String message) {
    if (field.getJavaType() == FieldDescriptor.JavaType.STRING) {
      return message;
    }
    KeyError abort = KeyError.newBuilder().setAbort(message).build();
    return field.getMessageType().equals(KvPair.getDescriptor())
        ? KvPair.newBuilder().setError(abort).build()
        : abort;
  }
}
