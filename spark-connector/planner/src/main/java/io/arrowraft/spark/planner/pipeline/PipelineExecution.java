package io.arrowraft.spark.planner.pipeline;

import io.arrowraft.coprocessor.engine.BatchExecutor;
import io.arrowraft.coprocessor.engine.StepProbes;
import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import io.arrowraft.coprocessor.engine.expression.ExpressionCompiler;
import io.arrowraft.coprocessor.engine.join.BuildRowsCodec;
import io.arrowraft.coprocessor.engine.join.JoinTable;
import io.arrowraft.coprocessor.engine.memory.MemoryBudget;
import io.arrowraft.coprocessor.engine.sort.SortedRows;
import io.arrowraft.coprocessor.engine.source.BatchReader;
import io.arrowraft.coprocessor.engine.vector.BufferedRows;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.window.WindowReader;
import io.arrowraft.coprocessor.plan.BuildSide;
import io.arrowraft.coprocessor.plan.PlanCodec;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.read.TableReader;
import io.arrowraft.keys.Bytes;
import io.arrowraft.runtime.threads.SystemRandom;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.scan.PipelineInput;
import io.arrowraft.spark.planner.scan.TikvScan;
import io.arrowraft.table.DataType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.function.UnaryOperator;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.jspecify.annotations.Nullable;

/** One execution of a pipeline. It owns the build sides until it is closed. */
final class PipelineExecution implements AutoCloseable {
  /** Maximum encoded size of the build sides in one plan. The rest of a plan is for key sets. */
  static final int SENT_BYTES_MAX = PlanCodec.PLAN_BYTES_MAX / 4 * 3;

  private static final int HOST_BATCH_BYTES = 1 << 20;
  static final int ROWS_PER_THREAD_MIN = 50_000;
  private static final SystemRandom RANDOM = new SystemRandom();

  private final PipelineRun run;
  private final PipelineHost host;
  private final Pipeline pipeline;
  private final PipelineCosts costs;
  private final MemoryBudget memory;
  private final WorkMeter meter;

  /** The build side of each join that has been computed, by the index of its step. */
  private final BufferedRows[] builds;

  private final List<Runnable> cleanups = new ArrayList<>();

  /** The input of the step {@link #nextStep}, if the steps before it have run. */
  private @Nullable BufferedRows bufferedProbe;

  private int nextStep;

  /** A source and the steps that remain for this process. */
  private record Work(
      BatchReader source,
      List<DataType> types,
      List<PlanStep> steps,
      Map<BuildSide, JoinTable> tables,
      int threads,
      @Nullable StepProbes probes) {}

  PipelineExecution(PipelineRun run, Pipeline pipeline) {
    this.run = run;
    this.pipeline = pipeline;
    host = run.host;
    costs = new PipelineCosts(pipeline, run.filters);
    memory = run.bufferBudget();
    meter = run.meter(() -> false);
    builds = new BufferedRows[pipeline.steps().size()];
  }

  /** Computes the build sides of the steps before {@code end}, and passes on their keys. */
  private void computeBuildSides(int end) {
    for (int step : pipeline.joinsByCost()) {
      if (step >= end || builds[step] != null) {
        continue;
      }
      Pipeline.Build build = pipeline.build(step);
      if (costs.shouldReadProbeFirst(step)) {
        BufferedRows probe = new BufferedRows(pipeline.before(step).types(), memory);
        run.profile.run(pipeline.steps().get(step), () -> drain(step, probe::append));
        bufferedProbe = probe;
        nextStep = step;
        run.publish(probe, build.probeKeyFilters());
      }
      builds[step] = new BufferedRows(build.pipeline().types(), memory);
      run.profile.run(
          pipeline.steps().get(step), () -> drain(build.pipeline(), builds[step]::append));
      run.publish(builds[step], build.buildKeyFilters());
    }
  }

  /**
   * Computes the build sides, and returns the scan with all steps if the stores should run them.
   *
   * @param rowsMax if the scan alone would return more rows, the steps go to the stores at any cost
   */
  Optional<PipelineInput> inStores(double rowsMax) {
    computeBuildSides(builds.length);
    return inStores(pipeline, rowsMax);
  }

  /** Returns the estimated number of rows that this process would read from the stores next. */
  double sourceRows() {
    return bufferedProbe == null && pipeline.source() instanceof Pipeline.Scan
        ? costs.sourceRows()
        : 0;
  }

  private Optional<PipelineInput> inStores(Pipeline part, double rowsMax) {
    return shouldRunInStores(part, rowsMax) ? requestWithBuildSides(part) : Optional.empty();
  }

  private boolean shouldRunInStores(Pipeline part, double rowsMax) {
    int end = part.steps().size();
    List<BufferedRows> sides = Arrays.stream(builds, 0, end).filter(Objects::nonNull).toList();
    boolean canRunInStores =
        bufferedProbe == null && part.mayRunInStores() && JoinTable.fitInStore(sides);
    long buildRows = sides.stream().mapToLong(BufferedRows::count).sum();
    return canRunInStores
        && (costs.sourceRows() > rowsMax || costs.isCheaperInStores(end, buildRows));
  }

  /**
   * Adds the steps and their build sides to the scan. Returns empty if they exceed the limits of a
   * request.
   */
  private Optional<PipelineInput> requestWithBuildSides(Pipeline part) {
    List<PlanStep> steps = new ArrayList<>();
    Map<UUID, byte[]> sent = new HashMap<>();
    int bytesLeft = SENT_BYTES_MAX;
    for (Pipeline.Step step : part.steps()) {
      PlanStep operator = step.operator();
      if (operator instanceof PlanStep.HashJoin join) {
        builds[steps.size()].useDictionaries(meter);
        Optional<Bytes> rows = BuildRowsCodec.encode(builds[steps.size()], bytesLeft, memory);
        if (rows.isEmpty()) {
          return Optional.empty();
        }
        UUID id = newId();
        sent.put(id, rows.get().unsafeArray());
        bytesLeft -= rows.get().length();
        operator =
            join.withBuild(
                new BuildSide(id, join.build().types(), join.build().keys(), Optional.empty()));
      }
      steps.add(operator);
    }
    TikvScan scan = ((Pipeline.Scan) part.source()).scan();
    return scan.pipelineInput().then(steps, sent).map(input -> run.start(scan, input));
  }

  /** Returns an unpredictable id. Each generator has a seed from the operating system. */
  private static UUID newId() {
    return new UUID(
        RANDOM.generator("build side").nextLong(), RANDOM.generator("build side").nextLong());
  }

  /** Starts the source of the steps before {@code end}. */
  private Work open(int end) {
    computeBuildSides(end);
    Pipeline part = pipeline.before(end);
    Optional<PipelineInput> pushed = inStores(part, Double.POSITIVE_INFINITY);
    return pushed.isPresent() ? openInStores(part, pushed.get()) : openInHost(part);
  }

  private Work openInStores(Pipeline part, PipelineInput request) {
    BatchReader result = run.profile.timed(part.source(), reader(part, request));
    return new Work(
        result, part.types(), List.of(), Map.of(), /* threads= */ 1, /* probes= */ null);
  }

  private Work openInHost(Pipeline part) {
    List<Pipeline.Step> remaining = part.steps().subList(nextStep, part.steps().size());
    List<PlanStep> steps = remaining.stream().map(Pipeline.Step::operator).toList();
    Map<BuildSide, JoinTable> tables = hashTables(part.steps().size());
    int threads = steps.isEmpty() ? 1 : threadCount();
    BatchReader source =
        bufferedProbe == null
            ? run.profile.timed(part.source(), run.profile.time(part.source(), this::openSource))
            : BatchReader.of(bufferedProbe, IntUnaryOperator.identity());
    StepProbes probes = run.profile.probes(bufferedProbe == null ? part.source() : null, remaining);
    return new Work(source, pipeline.before(nextStep).types(), steps, tables, threads, probes);
  }

  /** Builds the hash tables of the remaining joins before {@code end}. */
  private Map<BuildSide, JoinTable> hashTables(int end) {
    Map<BuildSide, JoinTable> tables = new IdentityHashMap<>();
    for (int i = nextStep; i < end; i++) {
      Pipeline.Step step = pipeline.steps().get(i);
      if (step.operator() instanceof PlanStep.HashJoin join) {
        BufferedRows rows = builds[i];
        tables.put(
            join.build(),
            run.profile.time(step, () -> new JoinTable(rows, join.build().keys(), memory, meter)));
      }
    }
    return tables;
  }

  /**
   * The host's operators and the branches of a union start on this thread, and sorted rows must
   * keep their order.
   */
  private boolean hasSerialSource() {
    return bufferedProbe == null
        && !(pipeline.source() instanceof Pipeline.Scan
            || pipeline.source() instanceof Pipeline.Windowed
            || pipeline.source() instanceof Pipeline.Aggregated);
  }

  private int threadCount() {
    double rows = bufferedProbe == null ? costs.sourceRows() : bufferedProbe.count();
    return (int) Math.max(1, Math.min(host.threads(), rows / ROWS_PER_THREAD_MIN));
  }

  private BatchReader openSource() {
    Pipeline.Source source = pipeline.source();
    if (source instanceof Pipeline.Scan scan) {
      return reader(Pipeline.of(scan), run.start(scan.scan(), scan.scan().pipelineInput()));
    } else if (source instanceof Pipeline.Concatenated union) {
      BranchReader branches = new BranchReader(run, union.branches());
      cleanups.add(branches::close);
      return branches;
    } else if (source instanceof Pipeline.HostRows hosted) {
      return openHostRows(hosted);
    } else if (source instanceof Pipeline.Sorted sorted) {
      return sort(sorted);
    } else if (source instanceof Pipeline.Windowed windowed) {
      return new WindowReader(
          windowed.window(), buffer(windowed.input()), memory, new HostTasks(run));
    }
    return aggregate((Pipeline.Aggregated) source);
  }

  private BatchReader openHostRows(Pipeline.HostRows hosted) {
    PipelineHost.Rows rows = host.open(hosted.plan());
    cleanups.add(rows::close);
    List<Attribute> columns = List.copyOf(Trees.list(hosted.plan().output()));
    return batch -> VectorValues.fill(batch, rows, columns, HOST_BATCH_BYTES);
  }

  private BatchReader sort(Pipeline.Sorted sorted) {
    BufferedRows rows = buffer(sorted.input());
    SortedRows order = new SortedRows(sorted.keys(), rows, memory, new HostTasks(run));
    return BatchReader.of(rows, order::row);
  }

  private BufferedRows buffer(Pipeline input) {
    BufferedRows rows = new BufferedRows(input.types(), memory);
    drain(input, rows::append);
    return rows;
  }

  private BatchReader aggregate(Pipeline.Aggregated groups) {
    BufferedRows rows = new BufferedRows(groups.types(), memory);
    new ParallelAggregation(run, groups).appendTo(rows);
    return BatchReader.of(rows, IntUnaryOperator.identity());
  }

  /** Opens a request that contains the scan and the steps of {@code pushed}. */
  private BatchReader reader(Pipeline pushed, PipelineInput input) {
    MemoryBudget inFlight = run.bufferBudget();
    TableReader scan = input.open();
    ScanReader reader = new ScanReader(scan, host, inFlight);
    cleanups.add(() -> run.profile.afterScan(pushed, scan::statistics));
    cleanups.add(() -> host.onScanned(scan::statistics));
    cleanups.add(reader::close);
    return reader;
  }

  private void drain(Pipeline input, Consumer<RowBatch> sink) {
    try (PipelineExecution execution = new PipelineExecution(run, input)) {
      execution.drain(input.steps().size(), sink);
    }
  }

  /** Runs the steps before {@code end}. The sink is called by one thread at a time. */
  private void drain(int end, Consumer<RowBatch> sink) {
    Object lock = new Object();
    Consumer<RowBatch> serialized =
        batch -> {
          synchronized (lock) {
            sink.accept(batch);
          }
        };
    drain(end, /* sinkThreads= */ 1, compiler -> serialized);
  }

  /**
   * Runs the steps before {@code end}, with a sink for each thread.
   *
   * @param sinkThreads the number of threads that the work of the sinks justifies
   * @param sinks creates a sink from the compiler, and thus the memory, of its thread
   */
  void drain(int end, int sinkThreads, Function<ExpressionCompiler, Consumer<RowBatch>> sinks) {
    Work work = open(end);
    UnaryOperator<Consumer<RowBatch>> timed = run.profile.sinkTimer();
    Workers.run(
        host.executor(),
        hasSerialSource() ? 1 : Math.max(work.threads(), sinkThreads),
        stopped -> {
          MemoryBudget budget = run.workerBudget();
          try {
            WorkMeter workMeter = run.meter(stopped);
            BatchExecutor executor = executor(work, budget, workMeter);
            Consumer<RowBatch> sink = timed.apply(sinks.apply(run.compiler(budget, workMeter)));
            for (RowBatch batch = executor.next(); batch != null; batch = executor.next()) {
              sink.accept(batch);
            }
          } finally {
            budget.close();
          }
        });
  }

  /** Returns the result as rows, which this thread computes on demand. Closing them closes this. */
  PipelineHost.Rows rows() {
    return new BatchRows(this::startOnThisThread, this::close);
  }

  BatchExecutor startOnThisThread() {
    MemoryBudget budget = run.workerBudget();
    cleanups.add(budget::close);
    return executor(open(builds.length), budget, meter);
  }

  private BatchExecutor executor(Work work, MemoryBudget budget, WorkMeter workMeter) {
    return new BatchExecutor(
        work.source(),
        work.types(),
        work.steps(),
        work.tables()::get,
        run.compiler(budget, workMeter),
        budget,
        work.probes());
  }

  @Override
  public void close() {
    try {
      cleanups.forEach(Runnable::run);
    } finally {
      cleanups.clear();
      Arrays.fill(builds, null);
      bufferedProbe = null;
      memory.close();
    }
  }
}
