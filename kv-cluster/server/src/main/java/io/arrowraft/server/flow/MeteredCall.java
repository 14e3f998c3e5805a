package io.arrowraft.server.flow;

import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.server.region.Gathering;

/** A call that carries the memory reservation for its request and response. */
public interface MeteredCall extends RpcCall {
  Gathering memory();

  /** Returns the reservation of a call, or a no-op reservation if the call is not metered. */
  static Gathering memoryOf(RpcCall call) {
    return call instanceof MeteredCall metered ? metered.memory() : Gathering.UNCOUNTED;
  }
}
