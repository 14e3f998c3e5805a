package io.arrowraft.rpc;

import io.arrowraft.runtime.rpc.RpcCodec;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor.Marshaller;
import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.InputStream;

/**
 * Adapts a gRPC marshaller to an {@code RpcCodec}. The gRPC transport extracts the original
 * marshaller, so the adapter adds no overhead there.
 */
record MarshallerCodec<T>(Marshaller<T> marshaller) implements RpcCodec<T> {
  @Override
  public InputStream encode(T message) {
    return marshaller.stream(message);
  }

  @Override
  public T decode(InputStream bytes) {
    return marshaller.parse(
        bytes instanceof ByteArrayInputStream whole ? new WholeMessage(whole) : bytes);
  }

  static <T> Marshaller<T> marshallerOf(RpcCodec<T> codec) {
    return codec instanceof MarshallerCodec<T> wrapped
        ? wrapped.marshaller()
        : new CodecMarshaller<>(codec);
  }

  /**
   * A stream of known length, which the marshaller can parse without allocating an intermediate
   * buffer.
   */
  private static final class WholeMessage extends FilterInputStream implements KnownLength {
    WholeMessage(ByteArrayInputStream bytes) {
      super(bytes);
    }
  }

  private record CodecMarshaller<T>(RpcCodec<T> codec) implements Marshaller<T> {
    @Override
    public InputStream stream(T message) {
      return codec.encode(message);
    }

    @Override
    public T parse(InputStream bytes) {
      return codec.decode(bytes);
    }
  }
}
