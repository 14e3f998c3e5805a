package io.arrowraft.kv.region;

import java.util.List;

/**
 * A batch of items whose keys are all in one region.
 *
 * @param items the items, in key order
 */
public record RegionBatch<T>(Region region, List<T> items) {}
