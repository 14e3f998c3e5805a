package io.arrowraft.spark.planner.pipeline;

import io.arrowraft.spark.planner.scan.TikvScan;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;

/**
 * The selectivities of the join keys that have been passed to the scans of one query.
 *
 * <pre>{@code
 * FROM orders o JOIN customers c ON o.customer_id = c.id WHERE c.city = 'Oslo'
 * }</pre>
 *
 * <p>If the build side returns 50 of 5,000 customers, their ids filter the scan of {@code orders},
 * with a selectivity of 0.01. An execution records the actual numbers of keys, and an estimate
 * records the expected ones.
 */
final class KeyFilters {
  /**
   * For each scan object, the selectivity of the filter on each column, by its position in the
   * table.
   */
  private final Map<TikvScan, Map<Integer, Double>> selectivities = new IdentityHashMap<>();

  /** Records a filter. Of several filters on one column, only the most selective is applied. */
  void record(Pipeline.Target target, double selectivity) {
    selectivities
        .computeIfAbsent(target.scan(), scan -> new HashMap<>())
        .merge(target.position(), selectivity, Math::min);
  }

  /** Returns the fraction of a scan's rows that passes the filter on one column. */
  double columnSelectivity(TikvScan scan, int position) {
    return byColumn(scan).getOrDefault(position, 1.0);
  }

  /**
   * Returns the fraction of a pipeline's rows that remains, which is that of its most filtered
   * scan. The same keys often filter several joined scans, so a product would count them twice.
   */
  double pipelineSelectivity(Pipeline pipeline) {
    return pipeline.scans().stream().mapToDouble(this::scanSelectivity).min().orElse(1);
  }

  /**
   * Filters on different columns, such as {@code customer_id} and {@code shop_id}, are assumed to
   * be independent.
   */
  private double scanSelectivity(TikvScan scan) {
    return byColumn(scan).values().stream().reduce(1.0, (product, column) -> product * column);
  }

  private Map<Integer, Double> byColumn(TikvScan scan) {
    return selectivities.getOrDefault(scan, Map.of());
  }
}
