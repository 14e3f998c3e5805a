package io.arrowraft.spark.planner.pipeline;

import io.arrowraft.table.DataType;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;

/** Predicts the work of a {@link PipelineExecution} by following its decisions with estimates. */
public final class PipelineEstimate {
  /** Heap bytes of a buffered value, including the spare capacity of a vector that doubles. */
  private static final int NUMBER_BYTES = 14;

  private static final int STRING_BYTES = 60;

  /** Heap bytes of a row's entries in a hash table or a sort order. */
  private static final int ENTRY_BYTES = 20;

  /** Encoded bytes of a typical value of a build side. */
  private static final int SENT_VALUE_BYTES = 3;

  private final Pipeline root;
  private final KeyFilters filters = new KeyFilters();
  private final Set<Pipeline> inStores = Collections.newSetFromMap(new IdentityHashMap<>());
  private final double rows;
  private double rowsReceived;
  private double bufferedBytes;

  public PipelineEstimate(Pipeline root) {
    this.root = root;
    rows = simulate(root);
  }

  /** Returns the number of rows in the result. */
  public double rows() {
    return rows;
  }

  /** Returns the number of rows that the stores read, other than for the host's own plans. */
  public double rowsRead() {
    return root.tree()
        .mapToDouble(
            each ->
                each.source() instanceof Pipeline.Scan scan ? scan.scan().estimateRowsRead() : 0)
        .sum();
  }

  /** Returns the number of rows that the host receives if it runs the whole pipeline. */
  public double rowsReceived() {
    return rowsReceived;
  }

  /** Returns the heap bytes of the rows that the host buffers. */
  public double bufferedBytes() {
    return bufferedBytes;
  }

  /** Returns whether the stores are expected to run the steps of the outermost pipeline. */
  public boolean runsInStores() {
    return inStores.contains(root);
  }

  /**
   * Returns the lines for {@code EXPLAIN}.
   *
   * @param hostPlans describes a plan that the host runs
   */
  public List<String> describe(
      Function<LogicalPlan, List<String>> hostPlans, PipelineProfile actual) {
    return new PipelinePrinter(inStores, hostPlans, actual).lines(root);
  }

  /**
   * The build sides of one pipeline.
   *
   * @param buffersProbe whether a join reads its probe side first, which is then already in the
   *     host
   */
  private record BuildSides(double rows, double encodedBytes, boolean buffersProbe) {
    boolean canBeSent() {
      return !buffersProbe && encodedBytes <= PipelineExecution.SENT_BYTES_MAX;
    }
  }

  /** Adds the work of a pipeline, and returns its number of rows. */
  private double simulate(Pipeline pipeline) {
    PipelineCosts costs = new PipelineCosts(pipeline, filters);
    BuildSides builds = simulateBuildSides(pipeline, costs);
    int end = pipeline.steps().size();
    double resultRows = costs.rowsBefore(end);
    if (builds.canBeSent()
        && pipeline.mayRunInStores()
        && costs.isCheaperInStores(end, builds.rows())) {
      inStores.add(pipeline);
      rowsReceived += resultRows;
    } else if (pipeline.input().isPresent()) {
      buffer(pipeline.source().types(), costs.sourceRows());
      simulate(pipeline.input().get());
    } else if (pipeline.source() instanceof Pipeline.Concatenated union) {
      union.branches().forEach(this::simulate);
    } else if (pipeline.source() instanceof Pipeline.Scan) {
      rowsReceived += costs.sourceRows();
    }
    return resultRows;
  }

  private BuildSides simulateBuildSides(Pipeline pipeline, PipelineCosts costs) {
    double totalRows = 0;
    double encodedBytes = 0;
    boolean buffersProbe = false;
    for (int step : pipeline.joinsByCost()) {
      Pipeline.Build build = pipeline.build(step);
      if (costs.shouldReadProbeFirst(step)) {
        buffersProbe = true;
        double probeRows = costs.rowsBefore(step);
        buffer(pipeline.before(step).types(), probeRows);
        publishKeys(probeRows, build.probeKeyFilters());
      }
      double buildRows = simulate(build.pipeline());
      buffer(build.pipeline().types(), buildRows);
      publishKeys(buildRows, build.buildKeyFilters());
      totalRows += buildRows;
      encodedBytes += buildRows * SENT_VALUE_BYTES * build.pipeline().types().size();
    }
    return new BuildSides(totalRows, encodedBytes, buffersProbe);
  }

  private void buffer(List<DataType> types, double rowCount) {
    int valueBytes =
        types.stream().mapToInt(type -> type.isByteString() ? STRING_BYTES : NUMBER_BYTES).sum();
    bufferedBytes += rowCount * (ENTRY_BYTES + valueBytes);
  }

  private void publishKeys(double keys, List<Pipeline.KeyFilter> allowed) {
    for (Pipeline.KeyFilter filter : allowed) {
      if (filter.isWorthSending(keys)) {
        filter.targets().forEach(target -> filters.record(target, filter.selectivity(keys)));
      }
    }
  }
}
