package io.arrowraft.spark.planner.pipeline;

import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.plan.SortKey;
import io.arrowraft.spark.planner.scan.PipelineInput;
import io.arrowraft.spark.planner.scan.TikvScan;
import io.arrowraft.table.DataType;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;

/**
 * A source of rows and the steps that they pass through. All columns are scalar.
 *
 * @param steps only the last may be a partial aggregation or a top-N
 */
public record Pipeline(Source source, List<Step> steps) {
  /** The origin of a pipeline's rows. */
  public sealed interface Source {
    List<DataType> types();

    /** Returns the estimated number of rows. */
    double rows();
  }

  /** A scan in the stores. */
  public record Scan(TikvScan scan, List<DataType> types, double rows) implements Source {}

  /**
   * The rows of a plan that the host runs with its own operators.
   *
   * @param scans all scans below it
   */
  public record HostRows(LogicalPlan plan, List<TikvScan> scans, List<DataType> types, double rows)
      implements Source {}

  /** The complete groups of another pipeline's rows. */
  public record Aggregated(
      Pipeline input, PlanStep.PartialAggregation aggregation, String text, double rows)
      implements Source {
    @Override
    public List<DataType> types() {
      return aggregation.columns(input.types());
    }
  }

  /** Another pipeline's rows, sorted by keys that refer to its columns. */
  public record Sorted(Pipeline input, List<SortKey> keys, String text) implements Source {
    @Override
    public List<DataType> types() {
      return input.types();
    }

    @Override
    public double rows() {
      return input.rows();
    }
  }

  /**
   * A step.
   *
   * @param text its line in {@code EXPLAIN}; empty to omit it
   * @param rows the estimated number of output rows
   * @param build present for a join
   */
  public record Step(PlanStep operator, String text, double rows, Optional<Build> build) {}

  /**
   * The build side of a join.
   *
   * @param filters the scans that the keys of the build side may filter
   * @param probeFilters the scans of the build side that the keys of the probe rows may filter
   */
  public record Build(Pipeline rows, List<KeyFilter> filters, List<KeyFilter> probeFilters) {}

  /**
   * Permission to drop the rows of scans whose value is not in a column of buffered rows.
   *
   * @param values the estimated number of distinct values that the column has without any filter
   * @param targetValues the same for the targets
   */
  public record KeyFilter(int column, double values, double targetValues, List<Target> targets) {}

  /** A column of a scan, by its position in the table. */
  public record Target(TikvScan scan, int position) {}

  public Pipeline {
    steps = List.copyOf(steps);
  }

  public static Pipeline of(Source source) {
    return new Pipeline(source, List.of());
  }

  public Pipeline then(Step step) {
    return new Pipeline(source, Stream.concat(steps.stream(), Stream.of(step)).toList());
  }

  /** Returns the pipeline that ends before a step. */
  public Pipeline before(int step) {
    return new Pipeline(source, steps.subList(0, step));
  }

  public List<DataType> types() {
    List<DataType> types = source.types();
    for (Step step : steps) {
      types = step.operator().columns(types);
    }
    return types;
  }

  /** Returns the estimated number of output rows. */
  public double rows() {
    return steps.isEmpty() ? source.rows() : steps.get(steps.size() - 1).rows();
  }

  /** Returns this pipeline and, recursively, those of its source and of its build sides. */
  public Stream<Pipeline> tree() {
    Stream<Pipeline> inputs =
        Stream.concat(
            input().stream(),
            steps.stream().flatMap(step -> step.build().stream()).map(Build::rows));
    return Stream.concat(Stream.of(this), inputs.flatMap(Pipeline::tree));
  }

  /** Returns the pipeline that the source aggregates or sorts. */
  Optional<Pipeline> input() {
    return source instanceof Aggregated groups
        ? Optional.of(groups.input())
        : source instanceof Sorted sorted ? Optional.of(sorted.input()) : Optional.empty();
  }

  /** Returns all scans on which the rows depend. */
  public List<TikvScan> scans() {
    return tree()
        .map(Pipeline::source)
        .flatMap(
            each ->
                each instanceof Scan scan
                    ? Stream.of(scan.scan())
                    : each instanceof HostRows host ? host.scans().stream() : Stream.empty())
        .toList();
  }

  /**
   * Returns the indexes of the joins, starting with the one whose build side reads the fewest rows.
   */
  List<Integer> joinsByCost() {
    Map<Integer, Double> costs = new LinkedHashMap<>();
    for (int i = 0; i < steps.size(); i++) {
      if (steps.get(i).build().isPresent()) {
        costs.put(
            i, build(i).rows().scans().stream().mapToDouble(TikvScan::estimateRowsRead).sum());
      }
    }
    return costs.keySet().stream().sorted(Comparator.comparing(costs::get)).toList();
  }

  Build build(int step) {
    return steps.get(step).build().orElseThrow();
  }

  /** Returns whether the stores can run all steps, which must include a join. */
  boolean mayRunInStores() {
    if (!(source instanceof Scan scan) || steps.stream().allMatch(step -> step.build().isEmpty())) {
      return false;
    }
    PipelineInput input = scan.scan().pipelineInput();
    PlanStep last = steps.get(steps.size() - 1).operator();
    return input.acceptsJoins()
        && (last.isStreaming()
            || (last instanceof PlanStep.TopN
                ? input.options().pushLimit()
                : input.options().pushAggregates()));
  }
}
