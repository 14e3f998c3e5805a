package io.arrowraft.server.flow;

import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.server.region.ResponseMemory;

/** A call that carries the memory reservation for its request and response. */
public interface MeteredCall extends RpcCall {
  ResponseMemory memory();

  /** Returns the reservation of a call, or a no-op reservation if the call is not metered. */
  static ResponseMemory memoryOf(RpcCall call) {
    return call instanceof MeteredCall metered ? metered.memory() : ResponseMemory.UNCOUNTED;
  }
}
