package io.arrowraft.runtime.rpc;

import java.io.InputStream;

/**
 * Serializes and deserializes messages. Mirrors gRPC's marshaller interface, so that adapting it
 * requires no copy.
 *
 * @param <T> an immutable message type
 */
public interface RpcCodec<T> {
  /** Serializes {@code message} to a stream, which may be consumed lazily. */
  InputStream encode(T message);

  /** Deserializes a message from {@code bytes}. */
  T decode(InputStream bytes);
}
