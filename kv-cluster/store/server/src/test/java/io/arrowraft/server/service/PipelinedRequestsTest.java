package io.arrowraft.server.service;

import static io.arrowraft.server.fakes.TikvFixture.context;
import static io.arrowraft.server.fakes.TikvFixture.put;
import static io.arrowraft.server.fakes.TikvFixture.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.proto.kvrpcpb.BufferBatchGetRequest;
import io.arrowraft.proto.kvrpcpb.CommitRequest;
import io.arrowraft.proto.kvrpcpb.FlushRequest;
import io.arrowraft.proto.kvrpcpb.FlushResponse;
import io.arrowraft.proto.kvrpcpb.Mutation;
import io.arrowraft.proto.kvrpcpb.Op;
import io.arrowraft.proto.kvrpcpb.ResolveLockRequest;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.server.fakes.TikvFixture;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests pipelined transactions, which flush mutations before the full write set is known. */
class PipelinedRequestsTest {
  private static final long START = 10;
  private static final String LONG = "x".repeat(300);

  private final TikvFixture store = new TikvFixture();

  @AfterEach
  void close() {
    store.close();
  }

  /**
   * Flushed locks must report a large transaction size, because clients resolve locks one by one if
   * a transaction has fewer than 16 keys.
   */
  @Test
  void flushedLocksReportLargeTransactionSize() {
    flush(1, put("a", "1"));

    assertThat(store.get("a", START + 5).getError().getLocked().getTxnSize())
        .isGreaterThan(1 << 20);
  }

  @Test
  void laterFlushReplacesEarlierAndIsReadableByOwnTransaction() {
    assertThat(flush(1, put("a", LONG), put("b", "1")).getErrorsList()).isEmpty();
    assertThat(flush(2, put("a", "2"), delete("b"), put("c", LONG)).getErrorsList()).isEmpty();
    assertThat(flush(1, put("a", LONG), put("b", "1")).getErrorsList())
        .as("a delayed retry")
        .isEmpty();

    assertThat(flushed("a", "b", "c", "d")).isEqualTo(Map.of("a", "2", "b", "", "c", LONG));
    assertThat(store.get("a", START + 5).getError().hasLocked())
        .as("other readers see a lock")
        .isTrue();

    commit("a");
    store.call(
        TikvGrpc.getKvResolveLockMethod(),
        ResolveLockRequest.newBuilder()
            .setContext(context())
            .setStartVersion(START)
            .setCommitVersion(20)
            .build());
    assertThat(store.get("a", 30).getValue().toStringUtf8()).isEqualTo("2");
    assertThat(store.get("b", 30).getNotFound()).isTrue();
    assertThat(store.get("c", 30).getValue().toStringUtf8()).isEqualTo(LONG);
    assertThat(flushed("a")).as("nothing is buffered after the commit").isEmpty();
  }

  @Test
  void insertFailsOnKeyWrittenByAnotherFlush() {
    assertThat(flush(2, insert("a", "1")).getErrorsList()).isEmpty();
    assertThat(flush(2, insert("a", "1")).getErrorsList()).as("a retry").isEmpty();
    for (long other : new long[] {1, 3}) {
      assertThat(flush(other, insert("a", "1")).getErrors(0).getAlreadyExist().getKey())
          .isEqualTo(utf8("a"));
    }
    assertThat(flush(4, delete("a")).getErrorsList()).isEmpty();
    assertThat(flush(5, insert("a", "2")).getErrorsList()).isEmpty();
    assertThat(flushed("a")).isEqualTo(Map.of("a", "2"));
  }

  /**
   * A transaction can have several writers. The upper 32 bits of a flush's generation number
   * identify its writer.
   */
  @Test
  void rejectsChangeToKeyFlushedByAnotherWriter() {
    long second = 1L << 32 | 1;
    assertThat(flush(1, put("a", "1"), delete("b")).getErrorsList()).isEmpty();
    for (Mutation change : List.of(put("a", "2"), delete("a"), put("b", "2"), insert("b", "2"))) {
      assertThat(flush(second, change).getErrors(0).hasAlreadyExist()).as("%s", change).isTrue();
    }
    assertThat(flush(second, delete("b")).getErrorsList()).as("both delete it").isEmpty();
    assertThat(flushed("a", "b")).isEqualTo(Map.of("a", "1", "b", ""));
  }

  @Test
  void finalWriterOfTransactionMayReinsertDeletedKeysButNotOverwriteFlushedValues() {
    long closing = 1L << 62 | 1;
    assertThat(flush(1, put("a", "1"), delete("b")).getErrorsList()).isEmpty();
    assertThat(flush(closing, insert("b", "2")).getErrorsList()).isEmpty();
    assertThat(flush(closing, insert("b", "2")).getErrorsList()).as("a retry").isEmpty();
    for (Mutation taken : List.of(insert("a", "2"), put("a", "2"))) {
      assertThat(flush(closing, taken).getErrors(0).hasAlreadyExist()).isTrue();
    }
    long other = 1L << 62 | 1L << 32 | 1;
    assertThat(flush(other, insert("b", "3")).getErrors(0).hasAlreadyExist()).isTrue();
    assertThat(flushed("a", "b")).isEqualTo(Map.of("a", "1", "b", "2"));
  }

  private static Mutation insert(String key, String value) {
    return put(key, value).toBuilder().setOp(Op.Insert).build();
  }

  @Test
  void flushReturnsLockOfAnotherTransaction() {
    store.prewriteNow(5, "k", put("k", "other"));
    assertThat(flush(1, put("k", "mine")).getErrors(0).getLocked().getLockVersion()).isEqualTo(5);
  }

  @Test
  void rejectsFlushWithGenerationZero() {
    assertThat(flush(0, put("k", "v")).getErrors(0).getAbort()).contains("start at 1");
  }

  private FlushResponse flush(long generation, Mutation... mutations) {
    return store.call(
        TikvGrpc.getKvFlushMethod(),
        FlushRequest.newBuilder()
            .setContext(context())
            .setStartTs(START)
            .setMinCommitTs(START + 1)
            .setPrimaryKey(utf8("a"))
            .setLockTtl(20_000)
            .setGeneration(generation)
            .addAllMutations(List.of(mutations))
            .build());
  }

  private static Mutation delete(String key) {
    return Mutation.newBuilder().setOp(Op.Del).setKey(utf8(key)).build();
  }

  private Map<String, String> flushed(String... keys) {
    BufferBatchGetRequest.Builder request =
        BufferBatchGetRequest.newBuilder().setContext(context()).setVersion(START);
    for (String key : keys) {
      request.addKeys(utf8(key));
    }
    Map<String, String> found = new LinkedHashMap<>();
    store
        .call(TikvGrpc.getKvBufferBatchGetMethod(), request.build())
        .getPairsList()
        .forEach(pair -> found.put(pair.getKey().toStringUtf8(), pair.getValue().toStringUtf8()));
    return found;
  }

  private void commit(String key) {
    assertThat(
            store
                .call(
                    TikvGrpc.getKvCommitMethod(),
                    CommitRequest.newBuilder()
                        .setContext(context())
                        .setStartVersion(START)
                        .setCommitVersion(20)
                        .addKeys(utf8(key))
                        .build())
                .hasError())
        .isFalse();
  }
}
