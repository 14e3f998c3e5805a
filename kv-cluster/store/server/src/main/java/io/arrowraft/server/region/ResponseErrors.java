package io.arrowraft.server.region;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.arrowraft.proto.kvrpcpb.KeyError;
import io.arrowraft.proto.kvrpcpb.KvPair;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Builds responses that carry a non-retryable error, for any method of a store. */
public final class ResponseErrors {
  private ResponseErrors() {}

  /** Returns the response with the message in its error field; empty if it has no such field. */
  public static Optional<Message> withError(Message empty, String message) {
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
