package io.arrowraft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LruCacheTest {
  private final List<String> evicted = new ArrayList<>();
  private final LruCache<String, Integer> cache =
      LruCache.ofEntries(3, (key, value) -> evicted.add(key));

  @Test
  void evictsLeastRecentlyReadOrWrittenEntry() {
    cache.put("a", 1);
    cache.put("b", 2);
    cache.put("c", 3);
    cache.get("a");
    cache.put("b", 20);
    cache.put("d", 4);
    assertThat(cache.computeIfAbsent("e", key -> 5)).isEqualTo(5);

    assertThat(evicted).containsExactly("c", "a");
    assertThat(cache.values()).containsExactly(20, 4, 5);
    assertThat(cache.computeIfAbsent("b", key -> -1)).isEqualTo(20);
  }

  @Test
  void doesNotReportRemovalsAsEvictions() {
    cache.put("a", 1);
    cache.put("b", 2);
    assertThat(cache.remove("a")).isEqualTo(1);
    cache.clear();

    assertThat(evicted).isEmpty();
    assertThat(cache.weight()).isZero();
  }

  @Test
  void stopsConditionalEvictionAtFirstEntryThatDoesNotMatch() {
    cache.put("a", 1);
    cache.put("b", 9);
    cache.put("c", 2);
    cache.evictWhile(value -> value < 5);

    assertThat(evicted).containsExactly("a");
  }

  @Test
  void keepsTotalWeightWithinCapacity() {
    LruCache<String, String> weighted = LruCache.ofWeight(10, String::length);
    weighted.put("a", "1234");
    weighted.put("b", "1234");
    weighted.put("a", "1234567");
    assertThat(weighted.get("b")).isNull();
    assertThat(weighted.weight()).isEqualTo(7);

    weighted.put("c", "heavier than the cache");
    assertThat(weighted.get("c")).isNull();
    assertThat(weighted.weight()).isZero();
  }
}
