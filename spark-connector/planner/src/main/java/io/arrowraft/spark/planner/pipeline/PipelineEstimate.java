package io.arrowraft.spark.planner.pipeline;

import io.arrowraft.table.DataType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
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
  private double received;
  private double bytes;

  PipelineEstimate(Pipeline root) {
    this.root = root;
    rows = visit(root);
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
    return received;
  }

  /** Returns the heap bytes of the rows that the host buffers. */
  public double bufferedBytes() {
    return bytes;
  }

  /** Returns whether the stores are expected to run the steps of the outermost pipeline. */
  public boolean runsInStores() {
    return inStores.contains(root);
  }

  /** Adds the work of a pipeline, and returns its number of rows. */
  private double visit(Pipeline pipeline) {
    double fraction = filters.fractionOf(pipeline);
    double buildRows = 0;
    double sentBytes = 0;
    boolean streams = true;
    for (int step : pipeline.joinsByCost()) {
      Pipeline.Build build = pipeline.build(step);
      double probeRows = filters.rowsBefore(pipeline, step, fraction);
      if (filters.readsProbeFirst(build, probeRows)) {
        streams = false;
        buffer(pipeline.before(step).types(), probeRows, build.probeFilters());
      }
      double rows = visit(build.rows());
      buffer(build.rows().types(), rows, build.filters());
      buildRows += rows;
      sentBytes += rows * SENT_VALUE_BYTES * build.rows().types().size();
    }
    double result = filters.rowsBefore(pipeline, pipeline.steps().size(), fraction);
    if (streams
        && pipeline.mayRunInStores()
        && sentBytes <= PipelineExecution.SENT_BYTES_MAX
        && filters.pays(pipeline, fraction, buildRows)) {
      inStores.add(pipeline);
      received += result;
    } else if (pipeline.input().isPresent()) {
      buffer(pipeline.source().types(), filters.sourceRows(pipeline), List.of());
      visit(pipeline.input().get());
    } else if (pipeline.source() instanceof Pipeline.Scan) {
      received += filters.sourceRows(pipeline);
    }
    return result;
  }

  private void buffer(List<DataType> types, double rows, List<Pipeline.KeyFilter> keys) {
    bytes +=
        rows
            * (ENTRY_BYTES
                + types.stream()
                    .mapToInt(type -> type.isByteString() ? STRING_BYTES : NUMBER_BYTES)
                    .sum());
    for (Pipeline.KeyFilter filter : keys) {
      if (KeyFilters.isUseful(filter, rows)) {
        filter.targets().forEach(target -> filters.record(filter, target, rows));
      }
    }
  }

  /**
   * Returns the lines for {@code EXPLAIN}. The inputs of a step are indented below it, and the
   * first input of a join is its probe side.
   *
   * @param hostPlans describes a plan that the host runs
   */
  public List<String> describe(
      Function<LogicalPlan, List<String>> hostPlans, PipelineProfile actual) {
    return describe(root, hostPlans, actual);
  }

  private List<String> describe(
      Pipeline pipeline, Function<LogicalPlan, List<String>> hostPlans, PipelineProfile actual) {
    List<String> lines;
    if (pipeline.source() instanceof Pipeline.Scan scan) {
      lines = List.of(actual.annotate(scan, "Coprocessor scan " + scan.scan().description()));
    } else if (pipeline.source() instanceof Pipeline.HostRows host) {
      lines = hostPlans.apply(host.plan());
    } else {
      String text =
          pipeline.source() instanceof Pipeline.Sorted sorted
              ? sorted.text()
              : ((Pipeline.Aggregated) pipeline.source()).text();
      lines =
          below(
              actual.annotate(pipeline.source(), "Vectorized " + text),
              describe(pipeline.input().orElseThrow(), hostPlans, actual));
    }
    for (Pipeline.Step step : pipeline.steps()) {
      String place =
          actual.ranInStores(step, inStores.contains(pipeline)) ? "Coprocessor " : "Vectorized ";
      if (step.build().isPresent()) {
        List<String> inputs = new ArrayList<>(lines);
        inputs.addAll(describe(step.build().get().rows(), hostPlans, actual));
        lines =
            below(
                actual.annotate(
                    step,
                    String.format(
                        Locale.ROOT, "%s%s, about %,.0f rows", place, step.text(), step.rows())),
                inputs);
      } else if (!step.text().isEmpty()) {
        lines = below(actual.annotate(step, place + step.text()), lines);
      }
    }
    return lines;
  }

  private static List<String> below(String heading, List<String> lines) {
    return Stream.concat(Stream.of(heading), lines.stream().map(line -> "  " + line)).toList();
  }
}
