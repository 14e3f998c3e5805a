package io.arrowraft.spark.planner.cluster.connection;

import io.arrowraft.runtime.LruCache;
import io.arrowraft.runtime.TimeSource;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** A size-bounded cache whose entries expire after a fixed time. Thread-safe. */
final class ExpiringCache<K, V> {
  private record Entry<K, V>(K key, V value, long putAtNanos) {}

  private final TimeSource time;
  private final Duration timeToLive;
  private final LruCache<K, Entry<K, V>> entries;

  ExpiringCache(TimeSource time, Duration timeToLive, int entriesMax) {
    this.time = time;
    this.timeToLive = timeToLive;
    this.entries = LruCache.ofEntries(entriesMax);
  }

  synchronized Optional<V> get(K key) {
    return Optional.ofNullable(entries.get(key))
        .filter(entry -> time.nanos() - entry.putAtNanos() < timeToLive.toNanos())
        .map(Entry::value);
  }

  synchronized void put(K key, V value) {
    entries.put(key, new Entry<>(key, value, time.nanos()));
  }

  synchronized void removeIf(Predicate<K> condition) {
    entries.values().stream().map(Entry::key).filter(condition).forEach(entries::remove);
  }

  /** Like {@link #load}, but returns an expired result while a new request replaces it. */
  static <K, V> CompletableFuture<V> loadInBackground(
      ExpiringCache<K, CompletableFuture<V>> cache, K key, Supplier<CompletableFuture<V>> request) {
    Optional<CompletableFuture<V>> expired =
        cache.renew(key).filter(known -> !known.isCompletedExceptionally());
    if (expired.isEmpty()) {
      return load(cache, key, request);
    }
    CompletableFuture<V> started = request.get();
    started.thenRun(() -> cache.put(key, started));
    return expired.get();
  }

  /** Restarts the time to live of an expired entry, and returns its value. */
  private synchronized Optional<V> renew(K key) {
    Optional<V> expired =
        get(key).isPresent()
            ? Optional.empty()
            : Optional.ofNullable(entries.get(key)).map(Entry::value);
    expired.ifPresent(value -> put(key, value));
    return expired;
  }

  /** Returns a cached request, which may still be running, or starts a new one if it has failed. */
  static <K, V> CompletableFuture<V> load(
      ExpiringCache<K, CompletableFuture<V>> cache, K key, Supplier<CompletableFuture<V>> request) {
    return cache
        .get(key)
        .filter(known -> !known.isCompletedExceptionally())
        .orElseGet(
            () -> {
              CompletableFuture<V> started = request.get();
              cache.put(key, started);
              return started;
            });
  }
}
