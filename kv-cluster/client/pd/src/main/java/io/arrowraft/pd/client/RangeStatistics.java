package io.arrowraft.pd.client;

import java.util.List;

/**
 * Size statistics of a key range, based on the latest heartbeats of the regions that overlap it.
 *
 * @param approximateBytes approximate data size; 0 may also mean that no leader has reported yet
 */
public record RangeStatistics(
    long regions, long approximateBytes, long approximateKeys, List<StoreLoad> stores) {

  /** The number of leaders and peers that one store has in the range. */
  public record StoreLoad(long storeId, long leaders, long peers) {}

  public RangeStatistics {
    stores = List.copyOf(stores);
  }
}
