package io.arrowraft.server.txn;

import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.keys.Bytes;
import io.arrowraft.proto.kvrpcpb.CommandPri;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.metapb.RegionEpoch;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.Timer;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.threads.SystemTime;
import io.arrowraft.runtime.threads.ThreadLoopFactory;
import io.arrowraft.server.fakes.InMemoryRegions;
import io.arrowraft.server.fakes.TestCall;
import io.arrowraft.server.flow.SpaceClass;
import io.arrowraft.server.raw.RawCompareAndSwap;
import io.arrowraft.server.raw.RawWrite;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RegionErrorException;
import io.arrowraft.server.region.RegionErrors;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.WriteBatch;
import io.arrowraft.storage.txn.RawValue;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WriteSchedulerTest {
  private static final Duration WAIT_TIMEOUT = Duration.ofSeconds(20);
  private final AtomicReference<Throwable> fault = new AtomicReference<>();
  private final InMemoryRegions regions = new InMemoryRegions();
  private ThreadLoopFactory threads;
  private EventLoop loop;
  private WriteScheduler scheduler;

  @BeforeEach
  void start() {
    threads = new ThreadLoopFactory("test", (component, cause) -> fault.set(cause));
    loop = threads.newLoop("scheduler");
    scheduler = scheduler(SchedulerLimits.defaults());
  }

  private WriteScheduler scheduler(SchedulerLimits limits) {
    return new WriteScheduler(
        regions,
        List.of(loop),
        threads.newPool("workers", 3, 10_000),
        SystemTime.INSTANCE,
        limits,
        new SimpleMeterRegistry());
  }

  @AfterEach
  void stop() {
    threads.close();
    assertThat(fault.get()).isNull();
    assertThat(regions.openSnapshots()).isZero();
  }

  @Test
  void concurrentIncrementsAreNeverLost() {
    List<CompletableFuture<Long>> results = new ArrayList<>();
    for (int i = 0; i < 2_000; i++) {
      results.add(submit(new Increment("counter" + i % 7)));
    }
    results.forEach(WriteSchedulerTest::join);
    long sum = 0;
    for (int i = 0; i < 7; i++) {
      sum += Increment.decode(regions.engine().get(ColumnFamily.RAW, key("counter" + i)));
    }
    assertThat(sum).isEqualTo(2_000);
  }

  @Test
  void holdsLatchesUntilWriteIsApplied() {
    regions.holdWrites();
    CompletableFuture<Long> first = submit(new Increment("k"));
    await("pending writes", WAIT_TIMEOUT).until(() -> regions.heldWrites() == 1);
    CompletableFuture<Long> second = submit(new Increment("k"));
    assertThat(second).isNotDone();

    regions.applyHeld();

    assertThat(join(first)).isEqualTo(1);
    assertThat(join(second)).isEqualTo(2);
  }

  @Test
  void rejectsWriteWhenTermChangedSinceSnapshot() {
    regions.holdWrites();
    CompletableFuture<Long> first = submit(new Increment("k"));
    await("pending writes", WAIT_TIMEOUT).until(() -> regions.heldWrites() == 1);
    regions.loseLeadership();
    regions.regainLeadership();
    regions.applyHeld();

    assertThatThrownBy(() -> join(first))
        .isInstanceOfSatisfying(
            RegionErrorException.class,
            rejected -> assertThat(rejected.error().hasStaleCommand()).isTrue());
    assertThat(join(submit(new Increment("k")))).isEqualTo(1);
  }

  @Test
  void acknowledgedIncrementsSurviveChangesOfLeader() {
    List<CompletableFuture<Boolean>> results = new ArrayList<>();
    for (int i = 0; i < 3_000; i++) {
      results.add(submit(new Increment("counter" + i % 5)).handle((v, failure) -> failure == null));
      if (i % 100 == 50) {
        regions.holdWrites();
      }
      if (i % 100 == 60) {
        regions.loseLeadership();
        regions.regainLeadership();
        regions.applyHeld();
      }
    }
    regions.applyHeld();
    long acknowledged = results.stream().filter(WriteSchedulerTest::join).count();
    long sum = 0;
    for (int i = 0; i < 5; i++) {
      sum += Increment.decode(regions.engine().get(ColumnFamily.RAW, key("counter" + i)));
    }
    assertThat(sum).isEqualTo(acknowledged).isPositive();
  }

  /**
   * After a split, every client sends the old epoch. These requests are rejected on the calling
   * thread, so that they do not occupy the worker threads that valid requests need.
   */
  @Test
  void rejectsStaleEpochOnCallingThread() {
    regions.split(request(), List.of(key("m")));

    CompletableFuture<Long> late = submit(new Increment("k"));

    assertThat(late).isCompletedExceptionally();
    assertThatThrownBy(() -> join(late))
        .isInstanceOfSatisfying(
            RegionErrorException.class,
            rejected -> assertThat(rejected.error().hasEpochNotMatch()).isTrue());
  }

  /**
   * Regression test: a store with a full disk returned DiskFull even after it had transferred its
   * leaders away, so clients kept retrying that store until their deadline.
   */
  @Test
  void returnsNotLeaderInsteadOfDiskFullAfterLeadershipLoss() {
    scheduler.flow().observeSpace("5 bytes are left", SpaceClass.DATA);
    assertThatThrownBy(() -> join(submit(new Increment("k"))))
        .isInstanceOfSatisfying(
            RegionErrorException.class,
            rejected -> assertThat(rejected.error().hasDiskFull()).isTrue());
    regions.loseLeadership();
    assertThatThrownBy(() -> join(submit(new Increment("k"))))
        .isInstanceOfSatisfying(
            RegionErrorException.class,
            rejected -> assertThat(rejected.error().hasNotLeader()).isTrue());
  }

  @Test
  void returnsServerIsBusyAbovePendingCommandLimit() {
    scheduler = scheduler(new SchedulerLimits(2, 1 << 20));
    regions.holdWrites();
    CompletableFuture<Long> first = submit(new Increment("k"));
    CompletableFuture<Long> second = submit(new Increment("k"));
    CompletableFuture<Long> third = submit(new Increment("k"));

    assertThatThrownBy(() -> join(third))
        .isInstanceOfSatisfying(
            RegionErrorException.class,
            rejected -> assertThat(rejected.error().hasServerIsBusy()).isTrue());
    await("pending writes", WAIT_TIMEOUT).until(() -> regions.heldWrites() == 1);
    regions.applyHeld();
    join(first);
    join(second);
    await("the command to complete", WAIT_TIMEOUT)
        .until(() -> submit(new Increment("k")).handle((v, f) -> f == null).join());
  }

  @Test
  void admitsALockHeartbeatWhileOtherWritesFillTheByteLimit() {
    scheduler = scheduler(new SchedulerLimits(100, 16));
    regions.holdWrites();
    CompletableFuture<Long> bulk = submit(new Increment("k"));
    await("pending writes", WAIT_TIMEOUT).until(() -> regions.heldWrites() == 1);
    RegionContext normal = request();
    RegionContext urgent =
        RegionContext.of(
            Context.newBuilder()
                .setRegionId(1)
                .setRegionEpoch(normal.epoch())
                .setPeer(normal.peer())
                .setPriority(CommandPri.High)
                .build(),
            normal.deadline());

    assertThat(scheduler.submit(normal, new Heartbeat(), new TestCall()))
        .isCompletedExceptionally();
    assertThat(scheduler.submit(urgent, new Increment("other"), new TestCall()))
        .isCompletedExceptionally();
    assertThat(join(scheduler.submit(urgent, new Heartbeat(), new TestCall()))).isZero();
    regions.applyHeld();
    join(bulk);
  }

  private record Heartbeat() implements WriteCommand<Long> {
    @Override
    public List<Bytes> latchKeys() {
      return List.of(Bytes.ofUtf8("primary"));
    }

    @Override
    public long byteSize() {
      return 16;
    }

    @Override
    public boolean addsData() {
      return false;
    }

    @Override
    public WriteOutcome<Long> evaluate(RegionSnapshot snapshot) {
      return new WriteOutcome<>(0L, List.of());
    }
  }

  @Test
  void cancelledCommandStopsWaitingForLatches() {
    regions.holdWrites();
    CompletableFuture<Long> first = submit(new Increment("k"));
    await("pending writes", WAIT_TIMEOUT).until(() -> regions.heldWrites() == 1);
    TestCall call = new TestCall();
    CompletableFuture<Long> second = scheduler.submit(request(), new Increment("k"), call);
    call.cancel();

    assertThatThrownBy(() -> join(second)).isInstanceOf(RpcException.class);
    regions.applyHeld();
    assertThat(join(first)).isEqualTo(1);
    assertThat(join(submit(new Increment("k")))).isEqualTo(2);
  }

  @Test
  void releasesPendingCountsExactlyOnceWhenCancelledBeforeAcquiringLatches() {
    SimpleMeterRegistry meters = new SimpleMeterRegistry();
    List<Runnable> queued = new ArrayList<>();
    EventLoop stepped = new SteppedLoop(queued);
    WriteScheduler one =
        new WriteScheduler(
            regions,
            List.of(stepped),
            threads.newPool("workers", 1, 100),
            SystemTime.INSTANCE,
            SchedulerLimits.defaults(),
            meters);
    TestCall call = new TestCall();
    CompletableFuture<Long> cancelled = one.submit(request(), new Increment("k"), call);
    call.cancel();
    queued.remove(queued.size() - 1).run();
    queued.remove(0).run();

    assertThat(cancelled).isCompletedExceptionally();
    assertThat(queued).isEmpty();
    assertThat(meters.get("arrowraft_server_scheduler_pending_commands").gauge().value()).isZero();
    assertThat(meters.get("arrowraft_server_scheduler_pending_bytes").gauge().value()).isZero();
    assertThat(regions.engine().get(ColumnFamily.RAW, key("k"))).isNull();
  }

  @Test
  void batchesCommandsIntoOneEntryButEvaluatesEachSeparately() {
    List<Runnable> queued = Collections.synchronizedList(new ArrayList<>());
    WriteScheduler one =
        new WriteScheduler(
            regions,
            List.of(new SteppedLoop(queued)),
            threads.newPool("workers", 1, 100),
            SystemTime.INSTANCE,
            SchedulerLimits.defaults(),
            new SimpleMeterRegistry());
    regions.holdWrites();
    CompletableFuture<Long> first = one.submit(request(), new Increment("a"), new TestCall());
    CompletableFuture<Long> rejected =
        one.submit(request(), new FailingCommand("b"), new TestCall());
    CompletableFuture<Long> second = one.submit(request(), new Increment("c"), new TestCall());
    CompletableFuture<Long> again = one.submit(request(), new Increment("a"), new TestCall());
    queued.remove(0).run();
    await("pending writes", WAIT_TIMEOUT)
        .until(() -> regions.heldWrites() == 1 && !queued.isEmpty());
    queued.remove(0).run();
    assertThatThrownBy(() -> join(rejected)).isInstanceOf(RegionErrorException.class);
    assertThat(first).isNotDone();

    regions.applyHeld();
    runUntil(queued, again::isDone);
    assertThat(join(first)).isEqualTo(1);
    assertThat(join(second)).isEqualTo(1);
    assertThat(join(again)).isEqualTo(2);
  }

  @Test
  void failsAllCommandsOfRejectedEntry() {
    List<Runnable> queued = Collections.synchronizedList(new ArrayList<>());
    WriteScheduler one =
        new WriteScheduler(
            regions,
            List.of(new SteppedLoop(queued)),
            threads.newPool("workers", 1, 100),
            SystemTime.INSTANCE,
            SchedulerLimits.defaults(),
            new SimpleMeterRegistry());
    regions.holdWrites();
    CompletableFuture<Long> first = one.submit(request(), new Increment("a"), new TestCall());
    CompletableFuture<Long> second = one.submit(request(), new Increment("b"), new TestCall());
    queued.remove(0).run();
    await("pending writes", WAIT_TIMEOUT).until(() -> regions.heldWrites() == 1);
    regions.loseLeadership();
    regions.regainLeadership();
    regions.applyHeld();
    runUntil(queued, () -> first.isDone() && second.isDone());
    assertThatThrownBy(() -> join(first)).isInstanceOf(RegionErrorException.class);
    assertThatThrownBy(() -> join(second)).isInstanceOf(RegionErrorException.class);
    assertThat(regions.engine().get(ColumnFamily.RAW, key("a"))).isNull();
    assertThat(regions.engine().get(ColumnFamily.RAW, key("b"))).isNull();
  }

  /** Runs the tasks of a stepped loop as the workers queue them, until the condition holds. */
  private static void runUntil(List<Runnable> queued, BooleanSupplier condition) {
    await("the command to complete", WAIT_TIMEOUT)
        .until(
            () -> {
              if (!queued.isEmpty()) {
                queued.remove(0).run();
              }
              return condition.getAsBoolean();
            });
  }

  /** An event loop that only queues tasks, so that the test can run them one at a time. */
  private record SteppedLoop(List<Runnable> queued) implements EventLoop {
    @Override
    public String name() {
      return "stepped";
    }

    @Override
    public void execute(Runnable task) {
      queued.add(task);
    }

    @Override
    public Timer schedule(Duration delay, Runnable task) {
      return () -> {};
    }

    @Override
    public boolean inLoop() {
      return true;
    }
  }

  @Test
  void doesNotRunCommandWhoseDeadlineExpiresWhileWaiting() {
    regions.holdWrites();
    CompletableFuture<Long> first = submit(new Increment("k"));
    await("pending writes", WAIT_TIMEOUT).until(() -> regions.heldWrites() == 1);
    RegionContext hasty = request(Deadline.after(Duration.ofMillis(20), SystemTime.INSTANCE));
    CompletableFuture<Long> second = scheduler.submit(hasty, new Increment("k"), new TestCall());

    assertThatThrownBy(() -> join(second))
        .isInstanceOf(RpcException.class)
        .hasMessageContaining("deadline");
    regions.applyHeld();
    assertThat(join(first)).isEqualTo(1);
    assertThat(join(submit(new Increment("k")))).isEqualTo(2);
  }

  @Test
  void blindWriteNeedsNoSnapshotAndSurvivesTermChange() {
    regions.holdWrites();
    CompletableFuture<Void> put = scheduler.submit(request(), put("k", false), new TestCall());
    assertThat(regions.heldWrites()).isEqualTo(1);
    regions.loseLeadership();
    regions.regainLeadership();
    regions.applyHeld();

    join(put);
    assertThat(regions.engine().get(ColumnFamily.RAW, key("k"))).isNotNull();
  }

  @Test
  void atomicModePutWaitsForLatches() {
    regions.holdWrites();
    CompletableFuture<Long> first = submit(new Increment("k"));
    await("pending writes", WAIT_TIMEOUT).until(() -> regions.heldWrites() == 1);
    CompletableFuture<Void> put = scheduler.submit(request(), put("k", true), new TestCall());
    assertThat(put).isNotDone();

    regions.applyHeld();
    assertThat(join(first)).isEqualTo(1);
    join(put);
  }

  @Test
  void blindWritesDoNotWaitForEachOther() {
    regions.holdWrites();
    CompletableFuture<Void> first = scheduler.submit(request(), put("k", true), new TestCall());
    CompletableFuture<Void> second = scheduler.submit(request(), put("k", true), new TestCall());
    await("pending writes", WAIT_TIMEOUT).until(() -> regions.heldWrites() == 2);
    regions.applyHeld();
    join(first);
    join(second);
  }

  /**
   * A compare-and-swap must be evaluated after the preceding put is applied, so that it sees the
   * put's value.
   */
  @Test
  void compareAndSwapWaitsForInFlightPut() {
    regions.holdWrites();
    CompletableFuture<Void> put = scheduler.submit(request(), put("k", true), new TestCall());
    await("pending writes", WAIT_TIMEOUT).until(() -> regions.heldWrites() == 1);
    CompletableFuture<RawCompareAndSwap.Result> swap =
        scheduler.submit(
            request(),
            new RawCompareAndSwap(
                Optional.empty(),
                new RawWrite.Change(
                    ColumnFamily.RAW, key("k"), RawValue.withTtl(Bytes.ofUtf8("swapped"), 0, 0)),
                0),
            new TestCall());
    regions.applyHeld();
    join(put);
    assertThat(join(swap).swapped()).isFalse();
  }

  @Test
  void rejectsBlindWriteOutsideRegion() {
    regions.addRegion(1, "a", "m");

    assertThatThrownBy(() -> join(scheduler.submit(request(), put("z", false), new TestCall())))
        .isInstanceOfSatisfying(
            RegionErrorException.class,
            rejected -> assertThat(rejected.error().hasKeyNotInRegion()).isTrue());
    assertThat(regions.engine().get(ColumnFamily.RAW, key("z"))).isNull();
  }

  private static RawWrite put(String key, boolean atomicMode) {
    return new RawWrite(
        List.of(
            new RawWrite.Change(ColumnFamily.RAW, key(key), RawValue.withTtl(Bytes.EMPTY, 0, 0))),
        atomicMode);
  }

  private CompletableFuture<Long> submit(Increment command) {
    return scheduler.submit(request(), command, new TestCall());
  }

  private static RegionContext request() {
    return request(Deadline.after(Duration.ofSeconds(20), SystemTime.INSTANCE));
  }

  private static RegionContext request(Deadline deadline) {
    return new RegionContext(
        1,
        RegionEpoch.newBuilder().setConfVer(1).setVersion(1).build(),
        InMemoryRegions.peer(),
        0,
        false,
        deadline);
  }

  private static <T> T join(CompletableFuture<T> future) {
    try {
      return future.orTimeout(20, TimeUnit.SECONDS).join();
    } catch (CompletionException failed) {
      throw (RuntimeException) Async.cause(failed);
    }
  }

  private static byte[] key(String name) {
    return Bytes.ofUtf8(name).toByteArray();
  }

  /** A command whose evaluation always fails with a region error. */
  private record FailingCommand(String name) implements WriteCommand<Long> {
    @Override
    public List<Bytes> latchKeys() {
      return List.of(Bytes.ofUtf8(name));
    }

    @Override
    public long byteSize() {
      return 16;
    }

    @Override
    public WriteOutcome<Long> evaluate(RegionSnapshot snapshot) {
      throw RegionErrors.staleCommand("refused");
    }
  }

  /** A command that increments a counter. */
  private record Increment(String name) implements WriteCommand<Long> {
    @Override
    public List<Bytes> latchKeys() {
      return List.of(Bytes.ofUtf8(name));
    }

    @Override
    public long byteSize() {
      return 16;
    }

    @Override
    public WriteOutcome<Long> evaluate(RegionSnapshot snapshot) {
      byte[] stored = snapshot.data().get(ColumnFamily.RAW, key(name));
      long next = decode(stored) + 1;
      return new WriteOutcome<>(
          next,
          List.of(
              new WriteBatch.Put(
                  ColumnFamily.RAW,
                  key(name),
                  ByteBuffer.allocate(Long.BYTES).putLong(next).array())));
    }

    static long decode(byte[] stored) {
      return stored == null ? 0 : ByteBuffer.wrap(stored).getLong();
    }
  }
}
