package io.arrowraft.server.slowlog;

import io.arrowraft.runtime.rpc.ForwardingCall;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.server.flow.MeteredCall;
import io.arrowraft.server.region.RequestTimes;
import io.arrowraft.server.region.ResponseMemory;

/** Wraps a call and attaches the timing record of its request. */
final class TimedCall extends ForwardingCall implements MeteredCall {
  private final RequestTimes times;

  TimedCall(RpcCall call, RequestTimes times) {
    super(call);
    this.times = times;
  }

  /** Returns the timing record of a call, or a no-op record if it has none. */
  static RequestTimes times(RpcCall call) {
    return call instanceof TimedCall watched ? watched.times : RequestTimes.UNWATCHED;
  }

  @Override
  public ResponseMemory memory() {
    return MeteredCall.memoryOf(forwarded());
  }
}
