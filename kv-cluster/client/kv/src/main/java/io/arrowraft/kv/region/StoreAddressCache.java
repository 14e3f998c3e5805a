package io.arrowraft.kv.region;

import io.arrowraft.pd.client.PdClient;
import io.arrowraft.pd.client.StoreInfo;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.EventLoop;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Cache of store addresses, with at most one entry per store in the cluster. */
final class StoreAddressCache {
  private final EventLoop loop;
  private final PdClient pd;
  private final Map<Long, Known> known = new TreeMap<>();
  private final Map<Long, CompletableFuture<Optional<String>>> lookups = new TreeMap<>();

  private record Known(String address, Map<String, String> labels) {}

  StoreAddressCache(EventLoop loop, PdClient pd) {
    this.loop = loop;
    this.pd = pd;
  }

  CompletableFuture<Optional<String>> find(long storeId) {
    Known there = known.get(storeId);
    if (there != null) {
      return CompletableFuture.completedFuture(Optional.of(there.address()));
    }
    CompletableFuture<Optional<String>> running = lookups.get(storeId);
    if (running != null) {
      return running;
    }
    CompletableFuture<Optional<String>> lookup = new CompletableFuture<>();
    lookups.put(storeId, lookup);
    Async.on(loop, pd.store(storeId).thenApply(StoreAddressCache::usable))
        .whenComplete(
            (found, failure) -> {
              lookups.remove(storeId);
              if (failure == null) {
                found.ifPresent(usable -> known.put(storeId, usable));
              }
              Async.complete(lookup, failure == null ? found.map(Known::address) : null, failure);
            });
    return lookup;
  }

  /** Returns the labels of a store, or an empty map if the store is not cached. */
  Map<String, String> labels(long storeId) {
    Known there = known.get(storeId);
    return there == null ? Map.of() : there.labels();
  }

  private static Optional<Known> usable(Optional<StoreInfo> found) {
    return found
        .filter(store -> !store.isTombstone() && !store.address().isEmpty())
        .map(store -> new Known(store.address(), store.labels()));
  }

  /** Evicts a store, which may have restarted at a different address. */
  void invalidate(long storeId) {
    known.remove(storeId);
  }
}
