package io.arrowraft.spark.planner.pipeline;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;

/**
 * Formats a pipeline for {@code EXPLAIN}. The inputs of a step are indented below it, and the first
 * input of a join is its probe side.
 *
 * <pre>
 * Vectorized final aggregate
 *   Coprocessor partial aggregate [SUM(total)] group by [city]
 *     Coprocessor inner join on customer_id = id, about 80,000 rows
 *       Coprocessor scan shop.orders ...
 *       Coprocessor scan shop.customers ...
 * </pre>
 *
 * @param expectedInStores the pipelines whose steps the stores are expected to run
 * @param hostPlans describes a plan that the host runs
 * @param actual the measurements of {@code EXPLAIN ANALYZE}
 */
record PipelinePrinter(
    Set<Pipeline> expectedInStores,
    Function<LogicalPlan, List<String>> hostPlans,
    PipelineProfile actual) {
  List<String> lines(Pipeline pipeline) {
    List<String> lines = sourceLines(pipeline.source());
    for (Pipeline.Step step : pipeline.steps()) {
      if (!step.text().isEmpty()) {
        List<String> inputs = new ArrayList<>(lines);
        step.build().ifPresent(build -> inputs.addAll(lines(build.pipeline())));
        lines = tree(stepLine(pipeline, step), inputs);
      }
    }
    return lines;
  }

  private List<String> sourceLines(Pipeline.Source source) {
    if (source instanceof Pipeline.Scan scan) {
      return List.of(actual.annotate(scan, "Coprocessor scan " + scan.scan().description()));
    }
    if (source instanceof Pipeline.Concatenated union) {
      return tree(
          actual.annotate(union, "Vectorized union all"),
          union.branches().stream().flatMap(branch -> lines(branch).stream()).toList());
    }
    if (source instanceof Pipeline.HostRows host) {
      return hostPlans.apply(host.plan());
    }
    Pipeline.Buffered buffered = (Pipeline.Buffered) source;
    return tree(
        actual.annotate(buffered, "Vectorized " + buffered.text()), lines(buffered.input()));
  }

  private String stepLine(Pipeline pipeline, Pipeline.Step step) {
    boolean inStores = actual.ranInStores(step, expectedInStores.contains(pipeline));
    String line = (inStores ? "Coprocessor " : "Vectorized ") + step.text();
    if (step.build().isPresent()) {
      line += String.format(Locale.ROOT, ", about %,.0f rows", step.rows());
    }
    return actual.annotate(step, line);
  }

  static List<String> tree(String heading, List<String> inputs) {
    return Stream.concat(Stream.of(heading), inputs.stream().map(line -> "  " + line)).toList();
  }
}
