package io.arrowraft.spark.planner.pipeline;

import io.arrowraft.coprocessor.plan.KeySet;
import io.arrowraft.spark.planner.scan.TikvScan;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;

/**
 * Tracks which fraction of each scan's rows passes the join keys that have been sent to it, and
 * makes the decisions that depend on that. An execution records the actual numbers of keys, and an
 * estimate records the expected ones. Scans are compared by identity.
 */
final class KeyFilters {
  /** A filter that keeps more of its keys than this costs more than it saves. */
  private static final double USEFUL_FRACTION = 0.8;

  /** The cost of sending a build row to the stores, relative to that of receiving a row. */
  private static final double BUILD_ROW_COST = 4;

  /** For each scan, the fraction that passes the filter on each table position. */
  private final Map<TikvScan, Map<Integer, Double>> fractions = new IdentityHashMap<>();

  static boolean isUseful(Pipeline.KeyFilter filter, double keys) {
    return keys <= KeySet.KEYS_MAX
        && keys < USEFUL_FRACTION * Math.max(filter.values(), filter.targetValues());
  }

  void record(Pipeline.KeyFilter filter, Pipeline.Target target, double keys) {
    fractions
        .computeIfAbsent(target.scan(), scan -> new HashMap<>())
        .merge(target.position(), Math.min(1, keys / filter.targetValues()), Math::min);
  }

  /**
   * Returns the fraction of a pipeline's estimated rows that remains. Call it before the pipeline's
   * own joins record their keys, because the estimate already accounts for those.
   */
  double fractionOf(Pipeline pipeline) {
    return pipeline.scans().stream()
        .mapToDouble(
            scan ->
                fractions.getOrDefault(scan, Map.of()).values().stream()
                    .reduce(1.0, (a, b) -> a * b))
        .min()
        .orElse(1);
  }

  double fractionOf(TikvScan scan, int position) {
    return fractions.get(scan).get(position);
  }

  /** Returns the estimated number of rows that a pipeline's source returns. */
  double sourceRows(Pipeline pipeline) {
    return pipeline.source().rows() * fractionOf(pipeline.before(0));
  }

  /**
   * Returns the estimated number of rows that reach a step.
   *
   * @param fraction the pipeline's {@link #fractionOf fraction}
   */
  double rowsBefore(Pipeline pipeline, int step, double fraction) {
    double bySource =
        fractionOf(pipeline.before(0))
            * Math.max(pipeline.source().rows(), pipeline.before(step).rows());
    return Math.min(bySource, fraction * pipeline.before(step).rows());
  }

  /**
   * Returns whether to buffer the probe rows of a join first, so that their keys can filter a
   * larger build side. An outer, semi or anti join cannot simply exchange its sides.
   */
  boolean readsProbeFirst(Pipeline.Build build, double probeRows) {
    return probeRows < build.rows().rows() * fractionOf(build.rows())
        && build.probeFilters().stream().anyMatch(filter -> isUseful(filter, probeRows));
  }

  /** Returns whether running a pipeline in the stores saves more rows than it sends to them. */
  boolean pays(Pipeline pipeline, double fraction, double buildRows) {
    return sourceRows(pipeline) - rowsBefore(pipeline, pipeline.steps().size(), fraction)
        > BUILD_ROW_COST * buildRows;
  }
}
