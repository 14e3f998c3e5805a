package io.arrowraft.simulation.workload.protocol;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.pd.client.PdRegion;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.simulation.check.Violation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Sends individual RPCs directly to servers, as third-party clients do, with access to the whole
 * protocol. A call never completes if the calling machine crashes, so workload operations must not
 * wait for one.
 */
final class DirectCalls {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final int VIOLATIONS_MAX = 10;

  /** The leader of a key's region, according to the placement driver. */
  record Leader(String address, Context context) {}

  private final String workload;
  private final Supplier<RpcClient> rpc;
  private final List<Violation> violations = new ArrayList<>();

  /**
   * Creates a caller.
   *
   * @param workload name of the calling workload
   * @param rpc supplies the current RPC client of a machine that may have restarted
   */
  DirectCalls(String workload, Supplier<RpcClient> rpc) {
    this.workload = workload;
    this.rpc = rpc;
  }

  /** Looks up the leader for a transactional key. The result is empty if no leader is known. */
  CompletableFuture<Optional<Leader>> leaderOf(AsyncClient client, Bytes key) {
    return client
        .placement()
        .region(KeySpace.TRANSACTIONAL.regionKey(key))
        .thenCompose(
            found -> {
              if (found.flatMap(PdRegion::leader).isEmpty()) {
                return CompletableFuture.completedFuture(Optional.empty());
              }
              PdRegion region = found.get();
              Context context =
                  Context.newBuilder()
                      .setRegionId(region.id())
                      .setRegionEpoch(region.meta().getRegionEpoch())
                      .setPeer(region.leader().get())
                      .build();
              return client
                  .placement()
                  .store(region.leader().get().getStoreId())
                  .thenApply(store -> store.map(known -> new Leader(known.address(), context)));
            });
  }

  /**
   * Sends one request without retries. The server may reject it or be unavailable, but an internal
   * error is a violation.
   */
  <Q, R> CompletableFuture<R> call(String address, RpcMethod<Q, R> method, Q request) {
    return rpc.get()
        .call(address, method, request, TIMEOUT)
        .whenComplete(
            (answer, failure) -> {
              if (failure != null && isInternalError(Async.cause(failure))) {
                reportViolation(method + " failed: " + Async.cause(failure));
              }
            });
  }

  /** A store reports an undetermined prewrite or commit to TiKV's clients as a failed RPC. */
  static boolean isInternalError(Throwable failure) {
    return !(failure instanceof RpcException refused)
        || refused.status() == RpcStatus.INTERNAL
        || (refused.status() == RpcStatus.UNKNOWN
            && !refused.getMessage().startsWith("Undetermined result"))
        || refused.status() == RpcStatus.UNIMPLEMENTED;
  }

  /** Records a violation for an incorrect response. */
  void reportViolation(String what) {
    if (violations.size() < VIOLATIONS_MAX) {
      violations.add(new Violation(workload, what));
    }
  }

  List<Violation> violations() {
    return List.copyOf(violations);
  }
}
