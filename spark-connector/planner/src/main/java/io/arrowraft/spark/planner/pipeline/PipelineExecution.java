package io.arrowraft.spark.planner.pipeline;

import io.arrowraft.coprocessor.engine.BatchExecutor;
import io.arrowraft.coprocessor.engine.StepProbes;
import io.arrowraft.coprocessor.engine.aggregate.FinalAggregation;
import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import io.arrowraft.coprocessor.engine.expression.ExpressionCompiler;
import io.arrowraft.coprocessor.engine.join.BuildRowsCodec;
import io.arrowraft.coprocessor.engine.join.JoinTable;
import io.arrowraft.coprocessor.engine.memory.MemoryAccount;
import io.arrowraft.coprocessor.engine.memory.MemoryBudget;
import io.arrowraft.coprocessor.engine.operator.RowOrder;
import io.arrowraft.coprocessor.engine.source.BatchReader;
import io.arrowraft.coprocessor.engine.vector.BufferedRows;
import io.arrowraft.coprocessor.engine.vector.EvaluationException;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.plan.BuildSide;
import io.arrowraft.coprocessor.plan.PlanCodec;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.read.ReadFailedException;
import io.arrowraft.coprocessor.read.TableReader;
import io.arrowraft.keys.Bytes;
import io.arrowraft.runtime.threads.SystemRandom;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.error.ClusterFailures;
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
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;

/** One execution of a pipeline. It owns the build sides until it is closed. */
final class PipelineExecution implements AutoCloseable {
  /** Maximum encoded size of the build sides in one plan. The rest of a plan is for key sets. */
  static final int SENT_BYTES_MAX = PlanCodec.PLAN_BYTES_MAX / 4 * 3;

  /** A worker emits partial groups at this size, because larger tables miss the CPU caches. */
  private static final long PARTIAL_BYTES_MAX = 4L << 20;

  private static final int HOST_BATCH_BYTES = 1 << 20;
  private static final int ROWS_PER_THREAD_MIN = 50_000;
  private static final SystemRandom RANDOM = new SystemRandom();

  private final PipelineRun run;
  private final PipelineHost host;
  private final Pipeline pipeline;
  private final double fraction;
  private final MemoryBudget memory;
  private final WorkMeter meter;
  private final BufferedRows[] builds;
  private final List<Runnable> cleanups = new ArrayList<>();

  /** The input of the step {@link #first}, if the steps before it have run. */
  private BufferedRows buffered;

  private int first;

  /** A source and the steps that remain for this process. */
  private record Work(
      BatchReader source,
      List<DataType> types,
      List<PlanStep> steps,
      Map<BuildSide, JoinTable> tables,
      int threads,
      StepProbes probes) {}

  PipelineExecution(PipelineRun run, Pipeline pipeline) {
    this.run = run;
    this.pipeline = pipeline;
    host = run.host;
    fraction = run.filters.fractionOf(pipeline);
    memory = budget(false);
    meter = meter(() -> false);
    builds = new BufferedRows[pipeline.steps().size()];
  }

  /** Computes the build sides of the steps before {@code end}, and passes on their keys. */
  private void prepare(int end) {
    for (int step : pipeline.joinsByCost()) {
      if (step >= end || builds[step] != null) {
        continue;
      }
      Pipeline.Build build = pipeline.build(step);
      if (run.filters.readsProbeFirst(build, run.filters.rowsBefore(pipeline, step, fraction))) {
        BufferedRows probe = new BufferedRows(pipeline.before(step).types(), memory);
        run.profile.run(pipeline.steps().get(step), () -> drain(step, probe::append));
        buffered = probe;
        first = step;
        run.publish(probe, build.probeFilters());
      }
      builds[step] = new BufferedRows(build.rows().types(), memory);
      run.profile.run(pipeline.steps().get(step), () -> drain(build.rows(), builds[step]::append));
      run.publish(builds[step], build.filters());
    }
  }

  /**
   * Computes the build sides, and returns the scan with all steps if the stores should run them.
   *
   * @param rowsMax if the scan alone would return more rows, the steps go to the stores at any cost
   */
  Optional<PipelineInput> inStores(double rowsMax) {
    prepare(builds.length);
    return inStores(pipeline, rowsMax);
  }

  /** Returns the estimated number of rows that this process would read from the stores next. */
  double sourceRows() {
    return buffered == null && pipeline.source() instanceof Pipeline.Scan
        ? run.filters.sourceRows(pipeline)
        : 0;
  }

  private Optional<PipelineInput> inStores(Pipeline part, double rowsMax) {
    List<BufferedRows> sides =
        Arrays.stream(builds, 0, part.steps().size()).filter(Objects::nonNull).toList();
    if (buffered != null
        || !part.mayRunInStores()
        || !JoinTable.fitInStore(sides)
        || !(run.filters.sourceRows(part) > rowsMax
            || run.filters.pays(
                part, fraction, sides.stream().mapToLong(BufferedRows::count).sum()))) {
      return Optional.empty();
    }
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
    prepare(end);
    Pipeline part = pipeline.before(end);
    Optional<PipelineInput> pushed = inStores(part, Double.POSITIVE_INFINITY);
    if (pushed.isPresent()) {
      return new Work(
          run.profile.timed(part.source(), reader(part, pushed.get())),
          part.types(),
          List.of(),
          Map.of(),
          1,
          null);
    }
    List<Pipeline.Step> remaining = part.steps().subList(first, end);
    List<PlanStep> steps = remaining.stream().map(Pipeline.Step::operator).toList();
    Map<BuildSide, JoinTable> tables = new IdentityHashMap<>();
    for (int i = 0; i < steps.size(); i++) {
      if (steps.get(i) instanceof PlanStep.HashJoin join) {
        BufferedRows rows = builds[first + i];
        tables.put(
            join.build(),
            run.profile.time(
                remaining.get(i), () -> new JoinTable(rows, join.build().keys(), memory, meter)));
      }
    }
    // The host's operators are confined to this thread, and sorted rows must keep their order.
    boolean serial =
        steps.isEmpty()
            || (buffered == null
                && (part.source() instanceof Pipeline.HostRows
                    || part.source() instanceof Pipeline.Sorted));
    double rows = buffered == null ? run.filters.sourceRows(part) : buffered.count();
    int threads =
        serial ? 1 : (int) Math.max(1, Math.min(host.threads(), rows / ROWS_PER_THREAD_MIN));
    BatchReader source =
        buffered == null
            ? run.profile.timed(part.source(), run.profile.time(part.source(), this::source))
            : BatchReader.of(buffered, IntUnaryOperator.identity());
    StepProbes probes = run.profile.probes(buffered == null ? part.source() : null, remaining);
    return new Work(source, pipeline.before(first).types(), steps, tables, threads, probes);
  }

  private BatchReader source() {
    Pipeline.Source source = pipeline.source();
    if (source instanceof Pipeline.Scan scan) {
      return reader(pipeline.before(0), run.start(scan.scan(), scan.scan().pipelineInput()));
    } else if (source instanceof Pipeline.HostRows plan) {
      PipelineHost.Rows rows = host.open(plan.plan());
      cleanups.add(rows::close);
      List<Attribute> columns = List.copyOf(Trees.list(plan.plan().output()));
      return batch -> VectorValues.fill(batch, rows, columns, HOST_BATCH_BYTES);
    }
    BufferedRows rows = new BufferedRows(source.types(), memory);
    if (source instanceof Pipeline.Sorted sorted) {
      drain(sorted.input(), rows::append);
      int[] order = RowOrder.of(rows, sorted.keys(), memory, meter);
      return BatchReader.of(rows, position -> order[position]);
    }
    Pipeline.Aggregated groups = (Pipeline.Aggregated) source;
    MemoryBudget state = budget(false);
    try {
      FinalAggregation aggregation =
          new FinalAggregation(
              groups.aggregation(), new ExpressionCompiler(run.ansi, state, meter), state, rows);
      drain(groups.input(), aggregation::add);
      aggregation.finish();
    } finally {
      state.close();
    }
    return BatchReader.of(rows, IntUnaryOperator.identity());
  }

  /** Opens a request that contains the scan and the steps of {@code pushed}. */
  private BatchReader reader(Pipeline pushed, PipelineInput input) {
    MemoryBudget inFlight = budget(false);
    TableReader scan = input.open();
    ScanReader reader = new ScanReader(scan, host, inFlight);
    cleanups.add(() -> run.profile.afterScan(pushed, scan::statistics));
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
    Work work = open(end);
    Consumer<RowBatch> timed = run.profile.timed(sink);
    Workers.run(
        host.executor(),
        work.threads(),
        stopped -> {
          MemoryBudget own = budget(true);
          try {
            BatchExecutor executor = executor(work, own, meter(stopped));
            for (RowBatch batch = executor.next(); batch != null; batch = executor.next()) {
              synchronized (work) {
                timed.accept(batch);
              }
            }
          } finally {
            own.close();
          }
        });
  }

  /** Returns the result as rows, which this thread computes on demand. Closing them closes this. */
  PipelineHost.Rows rows() {
    return new PipelineHost.Rows() {
      private BatchExecutor executor;
      private RowBatch batch = new RowBatch(0);
      private int position;

      @Override
      public InternalRow next() {
        while (batch != null && position == batch.count) {
          batch = nextBatch();
          position = 0;
        }
        if (batch == null) {
          return null;
        }
        Object[] values = new Object[batch.columns.length];
        for (int c = 0; c < values.length; c++) {
          values[c] = VectorValues.get(batch.resolved(c), position);
        }
        position++;
        return new GenericInternalRow(values);
      }

      @Override
      public boolean isBuffered() {
        return batch == null || position < batch.count;
      }

      private RowBatch nextBatch() {
        try {
          if (executor == null) {
            MemoryBudget own = budget(true);
            cleanups.add(own::close);
            executor = executor(open(builds.length), own, meter);
          }
          return executor.next();
        } catch (EvaluationException failed) {
          throw ClusterFailures.translate(
              ReadFailedException.planFailed(failed.getMessage(), failed.error().number()));
        }
      }

      @Override
      public void close() {
        batch = null;
        executor = null;
        PipelineExecution.this.close();
      }
    };
  }

  private BatchExecutor executor(Work work, MemoryBudget budget, WorkMeter own) {
    return new BatchExecutor(
        work.source(),
        work.types(),
        work.steps(),
        work.tables()::get,
        new ExpressionCompiler(run.ansi, budget, own),
        budget,
        work.probes());
  }

  private WorkMeter meter(BooleanSupplier stopped) {
    return new WorkMeter(
        () -> {
          host.checkCancelled();
          return stopped.getAsBoolean();
        });
  }

  /** Returns a budget that only the host limits. */
  private MemoryBudget budget(boolean emitsPartialResults) {
    MemoryAccount account = MemoryAccount.of(host::reserve, host::release);
    long unlimited = Long.MAX_VALUE / 2;
    return new MemoryBudget(
        emitsPartialResults ? PARTIAL_BYTES_MAX : unlimited,
        unlimited,
        account,
        emitsPartialResults);
  }

  @Override
  public void close() {
    try {
      cleanups.forEach(Runnable::run);
    } finally {
      cleanups.clear();
      Arrays.fill(builds, null);
      buffered = null;
      memory.close();
    }
  }
}
