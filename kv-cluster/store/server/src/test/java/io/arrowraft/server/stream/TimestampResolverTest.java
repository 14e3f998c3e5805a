package io.arrowraft.server.stream;

import static io.arrowraft.server.fakes.TikvFixture.prewrite;
import static io.arrowraft.server.fakes.TikvFixture.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.keys.Bytes;
import io.arrowraft.proto.kvrpcpb.PrewriteRequest;
import io.arrowraft.proto.kvrpcpb.PrewriteResponse;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.threads.SystemTime;
import io.arrowraft.server.fakes.TikvFixture;
import io.arrowraft.server.region.ReadBlockedException;
import io.arrowraft.server.txn.MemoryLocks;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.LockType;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests resolved timestamps (correctness rule 48). */
class TimestampResolverTest {
  private final TikvFixture store = new TikvFixture();
  private final ChangeStream stream =
      store.streams().subscribe(1, new Subscriber("test", 0, () -> {}));

  @AfterEach
  void close() {
    store.close();
  }

  private long resolve(long timestamp) {
    Deadline deadline = Deadline.after(Duration.ofSeconds(20), SystemTime.INSTANCE);
    return store
        .services()
        .resolver()
        .resolve(stream, timestamp, deadline)
        .orTimeout(20, TimeUnit.SECONDS)
        .join();
  }

  private PrewriteResponse send(PrewriteRequest.Builder request) {
    PrewriteResponse response = store.call(TikvGrpc.getKvPrewriteMethod(), request.build());
    assertThat(response.getErrorsList()).isEmpty();
    return response;
  }

  @Test
  void resolvedTimestampStaysBelowMinCommitTimestampOfLocks() {
    send(prewrite(200, "a", put("a", "1")));
    assertThat(resolve(100)).isEqualTo(100);
    send(prewrite(10, "b", put("b", "1")).setMinCommitTs(150));
    assertThat(resolve(300)).isEqualTo(149);
    assertThat(store.regions().openSnapshots()).isZero();
  }

  @Test
  void laterAsyncAndOnePhaseCommitsAreAboveResolvedTimestamp() {
    long resolved = resolve(store.placementTimestamp().get() + 1_000);

    assertThat(send(prewrite(10, "a", put("a", "1")).setUseAsyncCommit(true)).getMinCommitTs())
        .isGreaterThan(resolved);
    assertThat(send(prewrite(20, "b", put("b", "1")).setTryOnePc(true)).getOnePcCommitTs())
        .isGreaterThan(resolved);
  }

  @Test
  void doesNotAdvancePastMemoryLock() {
    Bytes key = Bytes.ofUtf8("a");
    Lock lock =
        new Lock(
            LockType.PUT,
            key,
            10,
            3_000,
            key,
            0,
            1,
            50,
            true,
            List.of(),
            List.of(),
            0,
            false,
            0,
            List.of(),
            0,
            Bytes.EMPTY,
            Bytes.EMPTY);
    MemoryLocks.Held held = store.services().memoryLocks().hold(key, maxTs -> lock);

    assertThat(resolve(49)).isEqualTo(49);
    assertThatThrownBy(() -> resolve(50)).hasCauseInstanceOf(ReadBlockedException.class);
    held.close();
    assertThat(resolve(50)).isEqualTo(50);
  }
}
