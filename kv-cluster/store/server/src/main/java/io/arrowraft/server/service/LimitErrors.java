package io.arrowraft.server.service;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.errorpb.RaftEntryTooLarge;
import io.arrowraft.proto.limits.BytesLimit;
import io.arrowraft.rpc.limits.LimitViolation;
import io.arrowraft.server.region.ResponseErrors;
import java.util.Optional;

/** Reports a violated request limit inside a store's response instead of as a gRPC status. */
public final class LimitErrors {
  private LimitErrors() {}

  /**
   * Returns the error response for a unary call, or empty if the violation is reported as a gRPC
   * status. TiKV clients expect only {@code KeyTooLarge} and {@code RaftEntryTooLarge} in the
   * response.
   */
  public static Optional<Message> ofCall(LimitViolation violation, Message empty) {
    FieldDescriptor regionError = empty.getDescriptorForType().findFieldByName("region_error");
    if (regionError == null) {
      return Optional.empty();
    }
    if (violation.limit().kind() == BytesLimit.KEY) {
      return ResponseErrors.withError(empty, "KeyTooLarge: " + violation.message());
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
   * Returns the error response for a request in a batch stream. A gRPC status would fail the other
   * requests too, and clients retry region errors, so the violation goes into the response's own
   * error field.
   */
  static Optional<Message> ofBatched(LimitViolation violation, Message empty) {
    return ofCall(violation, empty).or(() -> ResponseErrors.withError(empty, violation.message()));
  }
}
