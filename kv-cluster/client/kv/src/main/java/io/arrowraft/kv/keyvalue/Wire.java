package io.arrowraft.kv.keyvalue;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.arrowraft.keys.Bytes;
import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.kvrpcpb.CommandPri;
import io.arrowraft.runtime.Priority;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** Converts between client types and protobuf types. */
public final class Wire {
  private Wire() {}

  /** Wraps the bytes without copying, which is safe because both types are immutable. */
  public static ByteString of(Bytes bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes.unsafeArray());
  }

  public static Bytes of(ByteString bytes) {
    return Bytes.wrap(bytes.toByteArray());
  }

  public static CommandPri of(Priority priority) {
    return switch (priority) {
      case HIGH -> CommandPri.High;
      case NORMAL -> CommandPri.Normal;
      case LOW -> CommandPri.Low;
    };
  }

  /** Returns a function that extracts the region error from a response. */
  public static <R> Function<R, Optional<Error>> regionError(
      Predicate<R> has, Function<R, Error> get) {
    return response -> has.test(response) ? Optional.of(get.apply(response)) : Optional.empty();
  }
}
