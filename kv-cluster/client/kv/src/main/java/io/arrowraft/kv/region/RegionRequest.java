package io.arrowraft.kv.region;

import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.runtime.rpc.RpcMethod;
import java.util.Optional;
import java.util.function.Function;

/**
 * Describes a request to one region, which may be sent multiple times.
 *
 * @param build builds the message for an attempt from that attempt's context
 * @param regionError extracts the region error from a response, if it has one
 * @param repeatable whether the request may be resent after its response was lost
 * @param anyReplica whether a non-leader replica may serve the request, subject to the client's
 *     read preference
 */
public record RegionRequest<Q, R>(
    RpcMethod<Q, R> method,
    Function<Context, Q> build,
    Function<R, Optional<Error>> regionError,
    boolean repeatable,
    boolean anyReplica) {
  /** Creates an idempotent request that only the leader may serve. */
  public RegionRequest(
      RpcMethod<Q, R> method,
      Function<Context, Q> build,
      Function<R, Optional<Error>> regionError) {
    this(method, build, regionError, true, false);
  }

  /** Returns a copy that is never resent after its response was lost. */
  public RegionRequest<Q, R> notRepeatable() {
    return new RegionRequest<>(method, build, regionError, false, anyReplica);
  }

  /** Returns a copy that any replica may serve. */
  public RegionRequest<Q, R> ofAnyReplica() {
    return new RegionRequest<>(method, build, regionError, repeatable, true);
  }
}
