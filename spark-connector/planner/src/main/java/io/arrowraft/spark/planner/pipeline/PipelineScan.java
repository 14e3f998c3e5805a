package io.arrowraft.spark.planner.pipeline;

import io.arrowraft.coprocessor.read.ReadStatistics;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.pushdown.PlanningSession;
import io.arrowraft.spark.planner.scan.PipelineInput;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.types.DataTypeUtils;
import org.apache.spark.sql.connector.metric.CustomMetric;
import org.apache.spark.sql.connector.read.Batch;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.connector.read.PartitionReaderFactory;
import org.apache.spark.sql.connector.read.Scan;
import org.apache.spark.sql.connector.read.Statistics;
import org.apache.spark.sql.connector.read.SupportsReportStatistics;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2ScanRelation;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;

/**
 * A pipeline as the scan of a Catalyst relation. The SQL server runs it with a {@link PipelineRun}.
 * In Spark, the driver first computes the build sides, and the scan's tasks run only if there is no
 * {@link #replacement}. Thread-safe.
 */
public final class PipelineScan implements Batch, SupportsReportStatistics {
  private final Pipeline pipeline;
  private final List<Attribute> output;
  private final LogicalPlan equivalent;
  private final boolean ansi;
  private final PipelineEstimate estimate;
  private @Nullable DriverExecution execution;

  /**
   * Creates a scan in the current session's evaluation mode.
   *
   * @param equivalent computes the same result, or equivalent partial aggregates, with the
   *     operators of the host
   */
  public PipelineScan(Pipeline pipeline, List<Attribute> output, LogicalPlan equivalent) {
    this.pipeline = pipeline;
    this.output = List.copyOf(output);
    this.equivalent = equivalent;
    this.ansi = PlanningSession.current().ansi();
    this.estimate = new PipelineEstimate(pipeline);
  }

  public static Optional<PipelineScan> of(LogicalPlan plan) {
    return plan instanceof DataSourceV2ScanRelation relation
            && relation.scan() instanceof PipelineScan scan
        ? Optional.of(scan)
        : Optional.empty();
  }

  public Pipeline pipeline() {
    return pipeline;
  }

  public PipelineEstimate estimate() {
    return estimate;
  }

  List<Attribute> output() {
    return output;
  }

  /** Returns this scan and, recursively, those below the host's operators in its pipeline. */
  public Stream<PipelineScan> withNestedScans() {
    Stream<PipelineScan> nested =
        hostPlans()
            .flatMap(plan -> Trees.list(plan.collectLeaves()).stream())
            .flatMap(leaf -> of(leaf).stream());
    return Stream.concat(Stream.of(this), nested.flatMap(PipelineScan::withNestedScans));
  }

  private Stream<LogicalPlan> hostPlans() {
    return pipeline
        .tree()
        .flatMap(
            part ->
                part.source() instanceof Pipeline.HostRows host
                    ? Stream.of(host.plan())
                    : Stream.empty());
  }

  /**
   * Returns whether a Spark driver has all host operators of the pipeline, and can hold its result.
   */
  public boolean canRunOnDriver() {
    return DriverExecution.fits(pipeline.rows(), readSchema())
        && hostPlans().allMatch(DriverOperators::canRun);
  }

  /**
   * Returns the work of the scans if the driver has computed the result. Tasks report their own.
   */
  public ReadStatistics readByDriver() {
    return execution().read();
  }

  /** Returns false if the driver would compute a result that is too large to hand to Spark. */
  public boolean resultFitsDriver() {
    return estimate.runsInStores() || DriverExecution.fits(pipeline.rows(), readSchema());
  }

  /**
   * Computes the build sides on the Spark driver, once. Returns the plan that Spark must run
   * instead of the scan's tasks: the result, if the driver has computed it, or the original join.
   */
  public Optional<LogicalPlan> replacement() {
    return execution().replacement();
  }

  private synchronized DriverExecution execution() {
    if (execution == null) {
      execution = DriverExecution.run(pipeline, ansi, output, equivalent);
    }
    return execution;
  }

  @Override
  public InputPartition[] planInputPartitions() {
    return execution().inStores().map(PipelineInput::tasks).orElseGet(() -> new InputPartition[0]);
  }

  @Override
  public PartitionReaderFactory createReaderFactory() {
    return execution().inStores().orElseThrow().readers(readSchema());
  }

  @Override
  public Batch toBatch() {
    return this;
  }

  @Override
  public StructType readSchema() {
    return DataTypeUtils.fromAttributes(Trees.seq(output));
  }

  @Override
  public Scan.ColumnarSupportMode columnarSupportMode() {
    return Scan.ColumnarSupportMode.SUPPORTED;
  }

  @Override
  public CustomMetric[] supportedCustomMetrics() {
    return pipeline.scans().get(0).supportedCustomMetrics();
  }

  @Override
  public Statistics estimateStatistics() {
    record Size(OptionalLong sizeInBytes, OptionalLong numRows) implements Statistics {}
    double rows = Math.max(1, pipeline.rows());
    return new Size(
        OptionalLong.of((long) (rows * (Long.BYTES + readSchema().defaultSize()))),
        OptionalLong.of((long) rows));
  }

  @Override
  public String description() {
    return "tikv pipeline"
        + lines().stream().map(line -> "\n          " + line).collect(Collectors.joining());
  }

  List<String> lines() {
    return estimate.describe(DriverOperators::describe, PipelineProfile.OFF);
  }

  @Override
  public boolean equals(Object other) {
    return this == other
        || (other instanceof PipelineScan that
            && ansi == that.ansi
            && pipeline.equals(that.pipeline));
  }

  @Override
  public int hashCode() {
    return pipeline.source().hashCode();
  }
}
