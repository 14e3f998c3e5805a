package io.arrowraft.server.gc;

import static io.arrowraft.server.fakes.TikvFixture.prewrite;
import static io.arrowraft.server.fakes.TikvFixture.put;
import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.proto.kvrpcpb.PrewriteResponse;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.runtime.Priority;
import io.arrowraft.runtime.WorkerPool;
import io.arrowraft.runtime.threads.SystemTime;
import io.arrowraft.server.fakes.TestCall;
import io.arrowraft.server.fakes.TikvFixture;
import io.arrowraft.server.peer.TestPd;
import io.arrowraft.server.region.RegionErrorException;
import io.arrowraft.server.txn.MemoryLocks;
import io.arrowraft.server.txn.SnapshotReads;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.LockType;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests how a store checks that a region has no locks older than the GC target timestamp. Once the
 * store has reported this, no in-flight or later prewrite may add such a lock (correctness rule
 * 40).
 */
class GcLockResolverTest {
  private static final long TARGET = 500;

  private final TikvFixture store = new TikvFixture();
  private final GcLockResolver sweep =
      new GcLockResolver(
          new SnapshotReads(store.regions(), new SameThread(), SystemTime.INSTANCE),
          store.services().commands(),
          store.services().memoryLocks(),
          new TxnStatusResolver(
              new StoreCalls(new TestPd().client(), null, null, Duration.ofSeconds(1))),
          SystemTime.INSTANCE,
          new SimpleMeterRegistry().counter("settled"));

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void asyncCommitAfterLockResolutionGetsTimestampAboveGcTarget() {
    assertThat(sweep()).isCompletedWithValue(TARGET);

    PrewriteResponse late =
        store.call(
            TikvGrpc.getKvPrewriteMethod(),
            prewrite(10, "a", put("a", "1")).setUseAsyncCommit(true).build());
    assertThat(late.getMinCommitTs()).isGreaterThan(TARGET);
  }

  @Test
  void lockResolutionFailsWhileOlderAsyncPrewriteIsInFlight() throws Exception {
    store.regions().holdWrites();
    CompletableFuture<PrewriteResponse> inFlight =
        store.start(
            TikvGrpc.getKvPrewriteMethod(),
            prewrite(10, "a", put("a", "1")).setUseAsyncCommit(true).build(),
            new TestCall());
    await("a pending write").until(() -> store.regions().heldWrites() > 0);

    assertThatThrownBy(() -> sweep().join())
        .isInstanceOf(RegionErrorException.class)
        .hasMessageContaining("started before the GC target");

    store.regions().applyHeld();
    assertThat(inFlight.get(20, TimeUnit.SECONDS).getErrorsList()).isEmpty();
  }

  @Test
  void onlyMemoryLocksInsideRegionBlockLockResolution() {
    byte[] middle = Memcomparable.encode(Bytes.ofUtf8("m"));
    store.regions().addRegion(1, middle, new byte[0]);
    MemoryLocks.Held other = hold("a");
    assertThat(sweep()).isCompletedWithValue(TARGET);

    MemoryLocks.Held own = hold("z");
    assertThatThrownBy(() -> sweep().join()).hasMessageContaining("started before the GC target");

    own.close();
    assertThat(sweep()).isCompletedWithValue(TARGET);
    other.close();
  }

  private MemoryLocks.Held hold(String key) {
    Bytes user = Bytes.ofUtf8(key);
    return store
        .services()
        .memoryLocks()
        .hold(user, seen -> Lock.twoPhase(LockType.PUT, user, 10, 3_000, Bytes.EMPTY, 1, seen + 1));
  }

  private CompletableFuture<Long> sweep() {
    return sweep.run(store.regions().region(1).orElseThrow(), TARGET, 0).toCompletableFuture();
  }

  /** A worker pool that runs each task on the calling thread. */
  private static final class SameThread implements WorkerPool {
    @Override
    public String name() {
      return "same thread";
    }

    @Override
    public void execute(Runnable task, Priority priority) {
      task.run();
    }
  }
}
