package io.arrowraft.server.coprocessor;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.TableScan;
import io.arrowraft.proto.coprocessor.KeyRange;
import io.arrowraft.proto.coprocessor.Request;
import io.arrowraft.proto.coprocessor.Response;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.Priority;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.WorkerPool;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.threads.SystemTime;
import io.arrowraft.server.activity.QueryRegistry;
import io.arrowraft.server.activity.QueryTask;
import io.arrowraft.server.activity.TrafficSampler;
import io.arrowraft.server.fakes.InMemoryRegions;
import io.arrowraft.server.fakes.TestCall;
import io.arrowraft.server.fakes.TikvFixture;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RegionErrorException;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.slowlog.SlowLog;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlanExecutionTest {
  private final InMemoryRegions regions = new InMemoryRegions();
  private final CoprocessorCounters counters = new CoprocessorCounters(new SimpleMeterRegistry());
  private final QueuedPool pool = new QueuedPool();
  private final RecordingSink sink = new RecordingSink();
  private int ends;
  private int closes;
  private int batchesProduced;
  private boolean hasChunks;
  private long nanos;
  private long writes;
  private final PlanScheduler scheduler =
      new PlanScheduler(
          pool,
          2,
          new TimeSource() {
            @Override
            public long nanos() {
              return nanos;
            }

            @Override
            public long wallMillis() {
              return 0;
            }
          },
          () -> writes);

  @AfterEach
  void assertNoOpenSnapshots() {
    assertThat(regions.openSnapshots()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"false,20", "true,0"})
  void countsScanTowardRegionLoadOnlyWithoutColumnChunks(boolean chunks, long keys) {
    hasChunks = chunks;
    execution(2).signal();
    pool.runAll();

    assertThat(sink.completed).isTrue();
    assertThat(regions.load(TikvFixture.context().getRegionId()).take().keysRead()).isEqualTo(keys);
  }

  @Test
  void producesNoBatchWhileReceiverIsNotReady() {
    PlanExecution execution = execution(5);
    sink.capacity = 2;
    execution.signal();
    pool.runAll();
    assertThat(batchesProduced).isEqualTo(2);
    assertThat(pool.tasks).isEmpty();

    sink.capacity = 1;
    execution.signal();
    pool.runAll();
    assertThat(batchesProduced).isEqualTo(3);

    sink.capacity = 100;
    execution.signal();
    pool.runAll();
    assertThat(batchesProduced).isEqualTo(5);
    assertThat(sink.completed).isTrue();
    Response last = sink.sent.get(sink.sent.size() - 1);
    assertThat(last.getData().isEmpty()).isTrue();
    assertThat(last.hasRange()).isTrue();
    assertThat(last.getExecDetailsV2().getScanDetailV2().getProcessedVersions()).isEqualTo(50);
    assertThat(closes).isEqualTo(1);
    assertThat(ends).isEqualTo(1);
    assertThat(counters.values()).isEqualTo(new CoprocessorCounters.Values(1, 50, 25, 5, 5, 1, 0));
  }

  @Test
  void longPlanYieldsWorkerPeriodically() {
    PlanExecution execution = execution(20);
    execution.signal();
    pool.runOne();
    assertThat(batchesProduced).isEqualTo(8);
    assertThat(pool.tasks).hasSize(1);
    pool.runAll();
    assertThat(sink.completed).isTrue();
  }

  @Test
  void cancellingStalledPlanReleasesResources() {
    PlanExecution execution = execution(5);
    sink.capacity = 1;
    execution.signal();
    pool.runAll();
    execution.cancel(new RpcException(RpcStatus.CANCELLED, "gone"));
    execution.cancel(new RpcException(RpcStatus.DEADLINE_EXCEEDED, "late"));
    pool.runAll();
    assertThat(sink.failure.status()).isEqualTo(RpcStatus.CANCELLED);
    assertThat(closes).isEqualTo(1);
    assertThat(ends).isEqualTo(1);
  }

  @Test
  void sendsFailureAsLastResponse() {
    PlanExecution execution = execution(-1);
    execution.signal();
    pool.runAll();
    assertThat(sink.sent).hasSize(1);
    assertThat(sink.sent.get(0).getOtherError()).isEqualTo("broken");
    assertThat(sink.completed).isTrue();
    assertThat(closes).isEqualTo(1);
  }

  @Test
  void returnsServerIsBusyWhenWorkerPoolIsFull() {
    PlanExecution execution = execution(5);
    pool.full = true;
    execution.signal();
    assertThat(sink.sent.get(0).getRegionError().hasServerIsBusy()).isTrue();
    assertThat(ends).isEqualTo(1);
    pool.full = false;
    execution.signal();
    pool.runAll();
    assertThat(sink.sent).hasSize(1);
  }

  @Test
  void shortPlanOvertakesLongAggregations() {
    List<Aggregation> heavy = aggregations(2);
    pool.run(20);
    Aggregation light = new Aggregation(12);
    pool.run(3);
    assertThat(light.receiver.completed).isTrue();
    assertThat(heavy).extracting(plan -> plan.millis).containsExactly(50, 50);
    pool.runAll();
    assertThat(heavy).allMatch(plan -> plan.receiver.completed);
  }

  @Test
  void stalledHeavyPlanReleasesPermitToWaitingPlans() {
    List<Aggregation> heavy = aggregations(4);
    pool.run(42);
    assertThat(heavy).extracting(plan -> plan.millis).containsExactly(75, 75, 25, 25);
    heavy.get(0).receiver.capacity = 0;
    heavy.get(1).receiver.capacity = 0;
    heavy.get(2).execution.cancel(new RpcException(RpcStatus.CANCELLED, "gone"));
    pool.runAll();
    assertThat(heavy).extracting(plan -> plan.millis).containsExactly(75, 75, 25, 1_000);
    heavy.forEach(plan -> plan.execution.cancel(new RpcException(RpcStatus.CANCELLED, "gone")));
    pool.runAll();
    assertThat(ends).isEqualTo(4);
  }

  @Test
  void limitsHeavyPlansToHalfOfWorkersDuringWrites() {
    aggregations(2);
    pool.run(20);
    assertThat(pool.lowTasks).hasSize(2);
    writes++;
    pool.run(10);
    assertThat(pool.lowTasks).hasSize(1);
    pool.run(40);
    assertThat(pool.lowTasks).hasSize(2);
    pool.runAll();
  }

  @Test
  void returnsServerIsBusyWhenHeavyPlanQueueIsFull() {
    List<Aggregation> heavy = aggregations(2 + 2 * PlanScheduler.WAITING_PER_WORKER + 3);
    pool.runAll();
    assertThat(heavy)
        .filteredOn(plan -> plan.receiver.sent.get(0).getRegionError().hasServerIsBusy())
        .hasSize(3);
  }

  @Test
  void heavyPlanCompletesWhileMuchLongerPlansHoldAllPermits() {
    List<Aggregation> longest = List.of(new Aggregation(60_000), new Aggregation(60_000));
    pool.run(20);
    Aggregation heavy = new Aggregation(100);
    pool.run(1_000);
    boolean completed = heavy.receiver.completed;
    pool.runAll();
    assertThat(completed).isTrue();
    assertThat(longest).allMatch(plan -> plan.receiver.completed);
  }

  private List<Aggregation> aggregations(int count) {
    return Stream.generate(() -> new Aggregation(1_000)).limit(count).toList();
  }

  /** A running plan that yields every millisecond and produces no output until it completes. */
  private final class Aggregation implements PlanCursor {
    private final RecordingSink receiver = new RecordingSink();
    private final PlanExecution execution = execution(receiver, () -> this);
    private final int millisNeeded;
    private int millis;

    Aggregation(int millisNeeded) {
      this.millisNeeded = millisNeeded;
      execution.signal();
    }

    @Override
    public StepResult next() {
      nanos += 1_000_000;
      return ++millis < millisNeeded
          ? new StepResult.Yielded()
          : new StepResult.End(KeyRange.getDefaultInstance());
    }

    @Override
    public Cost cost() {
      return Cost.NONE;
    }

    @Override
    public void close() {}
  }

  private PlanExecution execution(int batches) {
    return execution(sink, () -> new CountedCursor(batches));
  }

  private PlanExecution execution(ResponseSink receiver, Supplier<PlanCursor> cursor) {
    RegionContext request =
        RegionContext.of(TikvFixture.context(), new Deadline(Long.MAX_VALUE / 4));
    RegionSnapshot snapshot = regions.snapshot(request).toCompletableFuture().join();
    return new PlanExecution(
        new PlanExecution.Callbacks(
            scheduler,
            request.priority(),
            failure ->
                failure instanceof RegionErrorException rejected
                    ? Response.newBuilder().setRegionError(rejected.error()).build()
                    : Response.newBuilder().setOtherError(failure.getMessage()).build(),
            counters,
            task(),
            () -> ends++),
        receiver,
        snapshot,
        0,
        new PlanShape(true, false),
        cursor);
  }

  private static QueryTask task() {
    TimeSource time = SystemTime.INSTANCE;
    return new QueryRegistry(
            time,
            new SlowLog(Duration.ofHours(1), time, new SimpleMeterRegistry()),
            new TrafficSampler(id -> Optional.empty(), time, new SplittableRandom(1)))
        .begin(
            Request.getDefaultInstance(),
            new TestCall(),
            new Plan(new TableScan(1, List.of(), false), List.of()),
            io.arrowraft.keys.KeyRange.ALL);
  }

  private final class CountedCursor implements PlanCursor {
    private final int batches;

    CountedCursor(int batches) {
      this.batches = batches;
    }

    @Override
    public StepResult next() {
      if (batches < 0) {
        throw new IllegalStateException("broken");
      }
      if (batchesProduced == batches) {
        return new StepResult.End(KeyRange.getDefaultInstance());
      }
      batchesProduced++;
      return new StepResult.Batch(ByteString.copyFromUtf8("x"), 5);
    }

    @Override
    public Cost cost() {
      return new Cost(10L * batchesProduced, 0, 0, 0, hasChunks, false);
    }

    @Override
    public void close() {
      closes++;
    }
  }

  private static final class RecordingSink implements ResponseSink {
    private final List<Response> sent = new ArrayList<>();
    private int capacity = 1_000;
    private boolean completed;
    private RpcException failure;

    @Override
    public boolean isReady() {
      return capacity > 0;
    }

    @Override
    public void send(Response response) {
      capacity--;
      sent.add(response);
    }

    @Override
    public void complete() {
      completed = true;
    }

    @Override
    public void fail(RpcException cause) {
      failure = cause;
    }
  }

  /** A worker pool that queues tasks until the test runs them. */
  private static final class QueuedPool implements WorkerPool {
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private final Deque<Runnable> lowTasks = new ArrayDeque<>();
    private boolean full;

    @Override
    public String name() {
      return "queued";
    }

    @Override
    public void execute(Runnable task, Priority priority) {
      if (full) {
        throw new RejectedExecutionException("full");
      }
      (priority == Priority.LOW ? lowTasks : tasks).add(task);
    }

    void runOne() {
      (tasks.isEmpty() ? lowTasks : tasks).remove().run();
    }

    void run(int turns) {
      for (int i = 0; i < turns; i++) {
        runOne();
      }
    }

    void runAll() {
      while (!tasks.isEmpty() || !lowTasks.isEmpty()) {
        runOne();
      }
    }
  }
}
