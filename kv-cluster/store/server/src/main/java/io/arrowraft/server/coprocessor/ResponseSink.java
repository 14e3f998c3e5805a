package io.arrowraft.server.coprocessor;

import io.arrowraft.proto.coprocessor.Response;
import io.arrowraft.runtime.rpc.RpcException;

/** Receiver of a plan's responses. */
interface ResponseSink {
  /** Returns whether a response can be sent now without being queued. */
  boolean isReady();

  void send(Response response);

  /**
   * Returns the number of bytes that the transport may still hold because the receiver has not read
   * them.
   */
  default long unsentBytes() {
    return 0;
  }

  void complete();

  void fail(RpcException failure);
}
