package io.arrowraft.spark.planner.pipeline;

import io.arrowraft.coprocessor.engine.QueryProfile;
import io.arrowraft.coprocessor.engine.QueryProfile.Actuals;
import io.arrowraft.coprocessor.engine.StepProbes;
import io.arrowraft.coprocessor.engine.source.BatchReader;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.read.ReadStatistics;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Measures the sources and steps of a query's pipelines for {@code EXPLAIN ANALYZE}. Confined to
 * the thread of the query.
 */
public final class PipelineProfile {
  /** Measures nothing. */
  static final PipelineProfile OFF = new PipelineProfile(null);

  private final @Nullable QueryProfile profile;
  private final Set<Pipeline.Step> inStores = Collections.newSetFromMap(new IdentityHashMap<>());

  /**
   * Creates a profile.
   *
   * @param profile null to measure nothing
   */
  public PipelineProfile(@Nullable QueryProfile profile) {
    this.profile = profile;
  }

  /** Adds the work of the stores to the values of a scan. */
  public static void record(Actuals scan, ReadStatistics read) {
    scan.add("requests", read.regions() + read.retries())
        .add("scanned", read.rowsScanned())
        .add("from_chunks", read.rowsFromChunks())
        .add("store_time", read.storeTime().toNanos());
  }

  /** Records a finished scan, whose request also contained the steps of {@code pushed}. */
  void afterScan(Pipeline pushed, Supplier<ReadStatistics> read) {
    if (profile == null) {
      return;
    }
    record(profile.of(pushed.source()), read.get());
    if (!pushed.steps().isEmpty()) {
      inStores.addAll(pushed.steps());
      long sent = read.get().rowsReturned();
      profile.of(pushed.source()).add("sent", sent);
      for (int i = pushed.steps().size() - 1; i >= 0; i--) {
        profile.of(pushed.steps().get(i)).add(QueryProfile.ROWS, sent);
        if (!(pushed.steps().get(i).operator() instanceof PlanStep.Projection)) {
          break;
        }
      }
    }
  }

  <T> T time(Object node, Supplier<T> work) {
    return profile == null ? work.get() : profile.time(profile.of(node), work);
  }

  void run(Object node, Runnable work) {
    if (profile == null) {
      work.run();
    } else {
      profile.run(profile.of(node), work);
    }
  }

  BatchReader timed(Pipeline.Source source, BatchReader reader) {
    return profile == null ? reader : batch -> time(source, () -> reader.read(batch));
  }

  /**
   * Returns a wrapper that charges a sink to the current operator, on whichever thread it is
   * called.
   */
  <T> UnaryOperator<Consumer<T>> sinkTimer() {
    if (profile == null) {
      return UnaryOperator.identity();
    }
    Actuals owner = profile.current();
    return sink -> value -> profile.run(owner, () -> sink.accept(value));
  }

  /**
   * Returns the probes for steps, or null. The time of a step without a line of its own, such as a
   * partial aggregation, is charged to the operator that consumes the pipeline.
   *
   * @param source null if the rows of the input are counted elsewhere
   */
  @Nullable StepProbes probes(Pipeline.@Nullable Source source, List<Pipeline.Step> steps) {
    if (profile == null) {
      return null;
    }
    List<Actuals> rows =
        new ArrayList<>(List.of(source == null ? new Actuals() : profile.of(source)));
    List<Actuals> times = new ArrayList<>();
    for (Pipeline.Step step : steps) {
      rows.add(profile.of(step));
      times.add(step.text().isEmpty() ? profile.current() : profile.of(step));
    }
    times.add(profile.current());
    return new StepProbes(profile, rows, times);
  }

  boolean ranInStores(Pipeline.Step step, boolean expected) {
    return profile == null ? expected : inStores.contains(step);
  }

  String annotate(Object node, String line) {
    return profile == null ? line : profile.of(node).annotate(line);
  }
}
