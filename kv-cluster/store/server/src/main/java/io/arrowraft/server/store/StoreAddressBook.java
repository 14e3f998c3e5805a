package io.arrowraft.server.store;

import io.arrowraft.pd.client.PdClient;
import io.arrowraft.raft.grpc.RaftAddressResolver;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * Resolves store ids to addresses through the placement driver. Results are cached only briefly, so
 * a store that restarts at a new address is found quickly. While the placement driver is
 * unavailable, the last known address is used.
 */
final class StoreAddressBook implements RaftAddressResolver {
  private static final Duration CACHE_TTL = Duration.ofSeconds(1);

  private final PdClient pd;
  private final TimeSource time;
  private final ConcurrentMap<Long, Known> known = new ConcurrentHashMap<>();

  private record Known(String address, long sinceNanos) {}

  StoreAddressBook(PdClient pd, TimeSource time) {
    this.pd = pd;
    this.time = time;
  }

  @Override
  public CompletionStage<String> addressOf(long storeId) {
    Known entry = known.get(storeId);
    if (entry != null && time.nanos() - entry.sinceNanos() < CACHE_TTL.toNanos()) {
      return CompletableFuture.completedFuture(entry.address());
    }
    return pd.store(storeId)
        .handle(
            (found, failure) -> {
              if (failure != null && entry != null) {
                // Stores must be able to reconnect while the placement driver is unavailable.
                return entry.address();
              }
              if (failure != null) {
                throw new CompletionException(Async.cause(failure));
              }
              String address =
                  found
                      .orElseThrow(
                          () ->
                              new RpcException(
                                  RpcStatus.NOT_FOUND,
                                  "Store " + storeId + " is not known to the placement driver."))
                      .peerAddress();
              known.put(storeId, new Known(address, time.nanos()));
              return address;
            });
  }
}
