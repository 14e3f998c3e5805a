package io.arrowraft.server.status;

import io.arrowraft.server.region.RegionView;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Gauges for a store's regions, leaders and data size, refreshed before each scrape. */
final class StoreGauges {
  private final AtomicLong regions = new AtomicLong();
  private final AtomicLong leaders = new AtomicLong();
  private final AtomicLong leaderless = new AtomicLong();
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicLong keys = new AtomicLong();

  StoreGauges(MeterRegistry meters) {
    gauge(meters, "arrowraft_store_regions", "Number of region replicas on this store", regions);
    gauge(meters, "arrowraft_store_leaders", "Number of regions that this store leads", leaders);
    gauge(
        meters,
        "arrowraft_store_leaderless_regions",
        "Number of replicas on this store that have no known leader",
        leaderless);
    gauge(
        meters,
        "arrowraft_store_data_bytes",
        "Estimated size of the data in this store's replicas",
        bytes);
    gauge(
        meters,
        "arrowraft_store_data_keys",
        "Estimated number of keys in this store's replicas",
        keys);
  }

  void refresh(List<RegionView> views) {
    long led = 0;
    long without = 0;
    long size = 0;
    long count = 0;
    for (RegionView view : views) {
      led += view.isLeader() ? 1 : 0;
      without += view.leader().isEmpty() ? 1 : 0;
      size += view.approximateBytes();
      count += view.approximateKeys();
    }
    regions.set(views.size());
    leaders.set(led);
    leaderless.set(without);
    bytes.set(size);
    keys.set(count);
  }

  private static void gauge(
      MeterRegistry meters, String name, String description, AtomicLong value) {
    Gauge.builder(name, value, AtomicLong::get).description(description).register(meters);
  }
}
