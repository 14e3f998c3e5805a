package io.arrowraft.kv.coprocessor;

import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.kvrpcpb.LockInfo;
import io.arrowraft.runtime.rpc.RpcException;
import java.util.List;

/** The reason why a stream stopped before it had read all its ranges. */
public sealed interface Interruption {
  /** The response contained a region error. The results of this attempt must be discarded. */
  record RegionFailed(Error error) implements Interruption {}

  /** The read is blocked by locks of other transactions. */
  record Locked(List<LockInfo> locks) implements Interruption {
    public Locked {
      locks = List.copyOf(locks);
    }
  }

  /** The stream failed with an RPC error. */
  record StreamBroken(RpcException failure) implements Interruption {}
}
