package io.arrowraft.pd.flow;

import java.util.List;
import java.util.Optional;

/** A read-only view of the current traffic statistics. */
public interface HotView {
  /** Returns whether a region has sustained high read or write traffic. */
  boolean isHot(long regionId);

  /**
   * Returns the regions that are hot for writes, or for reads if {@code writes} is false. A region
   * may appear once for each store that serves its reads.
   */
  List<HotRegion> hot(boolean writes);

  /**
   * Returns a region's traffic if it is hot: the reads of its follower on the store, if that serves
   * any, and otherwise the leader's traffic.
   */
  Optional<HotRegion> hot(boolean writes, long regionId, long storeId);

  /** Returns a region's write rates, or its leader's read rates if {@code writes} is false. */
  Rates rates(long regionId, boolean writes);

  /** Returns the read rates of a region's replica on the given store. */
  Rates reads(long regionId, long storeId);

  /** Returns a store's total load for one kind of traffic. */
  Rates load(TrafficKind aspect, long storeId);
}
