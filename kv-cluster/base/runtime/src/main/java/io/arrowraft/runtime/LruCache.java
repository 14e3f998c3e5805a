package io.arrowraft.runtime;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * A bounded map that evicts its least recently used entries. Both reading and writing an entry
 * count as a use. Values must not be null. Not thread-safe.
 *
 * <p>Eviction is synchronous and depends only on the order of calls, which the simulator needs to
 * replay a seed. Several callers also rely on the newest entry being retained. Caffeine is not used
 * because its admission policy guarantees neither property.
 */
public final class LruCache<K, V> {
  private final Map<K, V> entries = new LinkedHashMap<>(16, 0.75f, true);
  private final long capacity;
  private final ToLongFunction<V> weigher;
  private final BiConsumer<K, V> onEviction;
  private long weight;

  private LruCache(long capacity, ToLongFunction<V> weigher, BiConsumer<K, V> onEviction) {
    if (capacity < 0) {
      throw new IllegalArgumentException("The cache capacity must not be negative: " + capacity);
    }
    this.capacity = capacity;
    this.weigher = weigher;
    this.onEviction = onEviction;
  }

  /** Returns a cache of at most {@code maxEntries} entries. */
  public static <K, V> LruCache<K, V> ofEntries(long maxEntries) {
    return ofEntries(maxEntries, (key, value) -> {});
  }

  /**
   * Returns a cache of at most {@code maxEntries} entries.
   *
   * @param onEviction receives each evicted entry, but not those that are removed or replaced; it
   *     must not modify the cache
   */
  public static <K, V> LruCache<K, V> ofEntries(long maxEntries, BiConsumer<K, V> onEviction) {
    return new LruCache<>(maxEntries, value -> 1, onEviction);
  }

  /**
   * Returns a cache that limits the total weight of its values to {@code maxWeight}. Adding a value
   * that is heavier than the limit empties the cache, and that value is not retained.
   *
   * @param weigher returns the weight of a value, which must not change while the value is cached
   */
  public static <K, V> LruCache<K, V> ofWeight(long maxWeight, ToLongFunction<V> weigher) {
    return new LruCache<>(maxWeight, weigher, (key, value) -> {});
  }

  /** Returns the value of {@code key}, or null if it is not cached. */
  public V get(K key) {
    return entries.get(key);
  }

  /** Returns the value of {@code key}, after computing and caching it if it is absent. */
  public V computeIfAbsent(K key, Function<K, V> compute) {
    V value = entries.get(key);
    if (value == null) {
      value = compute.apply(key);
      put(key, value);
    }
    return value;
  }

  /** Adds or replaces an entry, then evicts entries until the cache is within its capacity. */
  public void put(K key, V value) {
    remove(key);
    entries.put(key, value);
    weight += weigher.applyAsLong(value);
    evictWhile(eldest -> weight > capacity);
  }

  /** Removes an entry and returns its value, or null if it was not cached. */
  public V remove(K key) {
    V removed = entries.remove(key);
    if (removed != null) {
      weight -= weigher.applyAsLong(removed);
    }
    return removed;
  }

  /**
   * Evicts entries, least recently used first, until it reaches one whose value does not satisfy
   * {@code condition}.
   */
  public void evictWhile(Predicate<V> condition) {
    Iterator<Map.Entry<K, V>> eldestFirst = entries.entrySet().iterator();
    while (eldestFirst.hasNext()) {
      Map.Entry<K, V> eldest = eldestFirst.next();
      K key = eldest.getKey();
      V value = eldest.getValue();
      if (!condition.test(value)) {
        return;
      }
      eldestFirst.remove();
      weight -= weigher.applyAsLong(value);
      onEviction.accept(key, value);
    }
  }

  /** Returns a copy of the values, least recently used first. */
  public List<V> values() {
    return List.copyOf(entries.values());
  }

  /** Removes all entries. */
  public void clear() {
    entries.clear();
    weight = 0;
  }

  /**
   * Returns the total weight of the values. For a cache created with {@code ofEntries}, this is the
   * number of entries.
   */
  public long weight() {
    return weight;
  }
}
