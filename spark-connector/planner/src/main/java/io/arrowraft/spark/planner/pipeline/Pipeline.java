package io.arrowraft.spark.planner.pipeline;

import io.arrowraft.coprocessor.engine.window.WindowDefinition;
import io.arrowraft.coprocessor.plan.KeySet;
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
 * <pre>{@code
 * SELECT c.city, SUM(o.total) FROM orders o
 *   JOIN customers c ON o.customer_id = c.id GROUP BY c.city
 *
 * Aggregated( Scan(orders) -> join with Build(Scan(customers)) -> partial aggregation )
 * }</pre>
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

  /** A source that reads all rows of another pipeline before it returns any. */
  public sealed interface Buffered extends Source {
    Pipeline input();

    /** Returns its line in {@code EXPLAIN}. */
    String text();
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

  /** The rows of several pipelines with the same types, one after the other. */
  public record Concatenated(List<Pipeline> branches) implements Source {
    @Override
    public List<DataType> types() {
      return branches.get(0).types();
    }

    @Override
    public double rows() {
      return branches.stream().mapToDouble(Pipeline::rows).sum();
    }
  }

  /**
   * The complete groups of another pipeline's rows.
   *
   * @param groupingSets if there are any, the aggregation receives each input row once through each
   *     of these projections
   */
  public record Aggregated(
      Pipeline input,
      List<PlanStep.Projection> groupingSets,
      PlanStep.PartialAggregation aggregation,
      String text,
      double rows)
      implements Buffered {
    @Override
    public List<DataType> types() {
      return aggregation.columns(input.types());
    }
  }

  /** Another pipeline's rows, sorted by keys that refer to its columns. */
  public record Sorted(Pipeline input, List<SortKey> keys, String text) implements Buffered {
    @Override
    public List<DataType> types() {
      return input.types();
    }

    @Override
    public double rows() {
      return input.rows();
    }
  }

  /** Another pipeline's rows and their window functions, sorted by partition and order. */
  public record Windowed(Pipeline input, WindowDefinition window, String text) implements Buffered {
    @Override
    public List<DataType> types() {
      return window.columns(input.types());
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
   * @param buildKeyFilters the scans that the keys of the build side may filter
   * @param probeKeyFilters the scans of the build side that the keys of the probe rows may filter
   */
  public record Build(
      Pipeline pipeline, List<KeyFilter> buildKeyFilters, List<KeyFilter> probeKeyFilters) {}

  /**
   * Permission to drop the rows of scans whose value is not in a column of buffered rows.
   *
   * @param sourceValues the estimated number of distinct values that the column has without any
   *     filter
   * @param targetValues the same for the targets
   */
  public record KeyFilter(
      int column, double sourceValues, double targetValues, List<Target> targets) {
    /** A filter that keeps more of the values than this costs more than it saves. */
    private static final double SELECTIVITY_MAX = 0.8;

    /**
     * Returns whether this many keys fit in a request and exclude enough rows. The ids of the
     * customers {@code WHERE city = 'Oslo'} do, and the ids of all customers do not.
     */
    boolean isWorthSending(double keys) {
      return keys <= KeySet.KEYS_MAX
          && keys < SELECTIVITY_MAX * Math.max(sourceValues, targetValues);
    }

    /** Returns the fraction of a target's rows that have one of this many keys. */
    double selectivity(double keys) {
      return Math.min(1, keys / targetValues);
    }
  }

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

  /** Appends a step that is not a join. */
  public Pipeline then(PlanStep operator, String text, double rows) {
    return then(new Step(operator, text, rows, Optional.empty()));
  }

  /** Returns whether one of the steps is a join. */
  public boolean hasJoin() {
    return steps.stream().anyMatch(step -> step.build().isPresent());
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
            source instanceof Concatenated union ? union.branches().stream() : input().stream(),
            steps.stream().flatMap(step -> step.build().stream()).map(Build::pipeline));
    return Stream.concat(Stream.of(this), inputs.flatMap(Pipeline::tree));
  }

  /** Returns the pipeline that the source aggregates or sorts. */
  Optional<Pipeline> input() {
    return source instanceof Buffered buffered ? Optional.of(buffered.input()) : Optional.empty();
  }

  /** Returns all scans on which the rows depend. */
  public List<TikvScan> scans() {
    return tree().flatMap(pipeline -> pipeline.scansOfSource().stream()).toList();
  }

  private List<TikvScan> scansOfSource() {
    if (source instanceof Scan scan) {
      return List.of(scan.scan());
    }
    return source instanceof HostRows host ? host.scans() : List.of();
  }

  /**
   * Returns the indexes of the joins, starting with the one whose build side reads the fewest rows.
   */
  List<Integer> joinsByCost() {
    Map<Integer, Double> costs = new LinkedHashMap<>();
    for (int i = 0; i < steps.size(); i++) {
      if (steps.get(i).build().isPresent()) {
        costs.put(
            i, build(i).pipeline().scans().stream().mapToDouble(TikvScan::estimateRowsRead).sum());
      }
    }
    return costs.keySet().stream().sorted(Comparator.comparing(costs::get)).toList();
  }

  Build build(int step) {
    return steps.get(step).build().orElseThrow();
  }

  /** Returns whether the stores can run all steps, which must include a join. */
  boolean mayRunInStores() {
    if (!(source instanceof Scan scan) || !hasJoin()) {
      return false;
    }
    PipelineInput input = scan.scan().pipelineInput();
    PlanStep last = steps.get(steps.size() - 1).operator();
    return input.acceptsJoins()
        && (last.isStreaming()
            || (last instanceof PlanStep.TopRows
                ? input.options().pushLimit()
                : input.options().pushAggregates()));
  }
}
