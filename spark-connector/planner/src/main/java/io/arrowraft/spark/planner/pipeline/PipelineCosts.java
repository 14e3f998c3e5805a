package io.arrowraft.spark.planner.pipeline;

/**
 * Decides which side of a join is read first, and where the steps of one pipeline run. It corrects
 * the planner's estimates by the {@link KeyFilters} that are known at the time of each call. An
 * execution and its estimate both use it, so that they follow the same rules.
 */
final class PipelineCosts {
  /** The cost of sending a build row to the stores, relative to that of receiving a row. */
  private static final double BUILD_ROW_COST = 4;

  private final Pipeline pipeline;
  private final KeyFilters filters;

  /**
   * The selectivity of the keys from joins outside the pipeline, for which the planner's estimates
   * do not account.
   */
  private final double externalSelectivity;

  /** Must be called before the pipeline's own joins record their keys. */
  PipelineCosts(Pipeline pipeline, KeyFilters filters) {
    this.pipeline = pipeline;
    this.filters = filters;
    this.externalSelectivity = filters.pipelineSelectivity(pipeline);
  }

  /**
   * Returns whether to buffer the probe rows of a join first, so that their keys can filter a
   * larger build side. {@code customers c LEFT JOIN orders o ON o.customer_id = c.id WHERE c.city =
   * 'Oslo'} cannot exchange its sides, and would otherwise buffer all orders.
   */
  boolean shouldReadProbeFirst(int joinStep) {
    Pipeline.Build build = pipeline.build(joinStep);
    double probeRows = rowsBefore(joinStep);
    double buildRows = build.pipeline().rows() * filters.pipelineSelectivity(build.pipeline());
    return probeRows < buildRows
        && build.probeKeyFilters().stream().anyMatch(filter -> filter.isWorthSending(probeRows));
  }

  /**
   * Returns whether running the steps before {@code end} in the stores saves more than sending
   * their build sides costs. It does for {@code orders JOIN shops ... GROUP BY city}, which sends a
   * few shops and receives a few groups. Without {@code GROUP BY}, every order is received either
   * way.
   */
  boolean isCheaperInStores(int end, double buildRows) {
    double savedRows = sourceRows() - rowsBefore(end);
    return savedRows > BUILD_ROW_COST * buildRows;
  }

  /** Estimates the rows that the source returns. */
  double sourceRows() {
    return pipeline.source().rows() * sourceSelectivity();
  }

  /**
   * Estimates the rows that reach a step. This is the planner's estimate, unless the keys have
   * shown that the source cannot supply that many.
   */
  double rowsBefore(int step) {
    double planned = pipeline.before(step).rows();
    double upperBound = sourceSelectivity() * Math.max(pipeline.source().rows(), planned);
    return Math.min(upperBound, externalSelectivity * planned);
  }

  private double sourceSelectivity() {
    return filters.pipelineSelectivity(Pipeline.of(pipeline.source()));
  }
}
