package io.arrowraft.server.service;

import static io.arrowraft.server.fakes.TikvFixture.context;
import static io.arrowraft.server.fakes.TikvFixture.prewrite;
import static io.arrowraft.server.fakes.TikvFixture.put;
import static io.arrowraft.server.fakes.TikvFixture.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.proto.kvrpcpb.APIVersion;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.kvrpcpb.FlushRequest;
import io.arrowraft.proto.kvrpcpb.GetRequest;
import io.arrowraft.proto.kvrpcpb.KeyRange;
import io.arrowraft.proto.kvrpcpb.KvPair;
import io.arrowraft.proto.kvrpcpb.Mutation;
import io.arrowraft.proto.kvrpcpb.Op;
import io.arrowraft.proto.kvrpcpb.PrewriteResponse;
import io.arrowraft.proto.kvrpcpb.RawBatchGetRequest;
import io.arrowraft.proto.kvrpcpb.RawChecksumRequest;
import io.arrowraft.proto.kvrpcpb.RawChecksumResponse;
import io.arrowraft.proto.kvrpcpb.RawDeleteRangeRequest;
import io.arrowraft.proto.kvrpcpb.RawGetKeyTTLRequest;
import io.arrowraft.proto.kvrpcpb.RawGetRequest;
import io.arrowraft.proto.kvrpcpb.RawPutRequest;
import io.arrowraft.proto.kvrpcpb.RawPutResponse;
import io.arrowraft.proto.kvrpcpb.RawScanRequest;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.threads.SystemTime;
import io.arrowraft.server.fakes.TikvFixture;
import io.arrowraft.server.raw.ApiVersion;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.storage.engine.ColumnFamily;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests a cluster started with {@code storage.api-version = 2}. */
class ApiVersionTwoTest {
  private static final int KEYSPACE = 5;

  private final TikvFixture store =
      new TikvFixture(ServiceConfig.defaults().withApi(ApiVersion.V2));

  @AfterEach
  void close() {
    store.close();
  }

  private static Context v2Context() {
    return context(1).setApiVersion(APIVersion.V2).setKeyspaceId(KEYSPACE).build();
  }

  private static ByteString key(char kind, String key) {
    return ByteString.copyFrom(new byte[] {(byte) kind, 0, 0, KEYSPACE}).concat(utf8(key));
  }

  private RawPutResponse putRaw(Context context, ByteString key, String value) {
    return store.call(
        TikvGrpc.getRawPutMethod(),
        RawPutRequest.newBuilder()
            .setContext(context)
            .setKey(key)
            .setValue(utf8(value))
            .setTtl(1_000)
            .build());
  }

  private List<KvPair> scan(ByteString from, ByteString to, boolean reverse) {
    return store
        .call(
            TikvGrpc.getRawScanMethod(),
            RawScanRequest.newBuilder()
                .setContext(v2Context())
                .setStartKey(from)
                .setEndKey(to)
                .setReverse(reverse)
                .setLimit(10)
                .build())
        .getKvsList();
  }

  @Test
  void readsRawDataByUnencodedClientKeys() {
    for (String name : List.of("a", "a-key-of-more-than-one-group", "b")) {
      assertThat(putRaw(v2Context(), key('r', name), "value of " + name).getError()).isEmpty();
    }
    assertThat(
            store
                .call(
                    TikvGrpc.getRawGetMethod(),
                    RawGetRequest.newBuilder()
                        .setContext(v2Context())
                        .setKey(key('r', "a"))
                        .build())
                .getValue())
        .isEqualTo(utf8("value of a"));
    assertThat(
            store
                .call(
                    TikvGrpc.getRawGetKeyTTLMethod(),
                    RawGetKeyTTLRequest.newBuilder()
                        .setContext(v2Context())
                        .setKey(key('r', "a"))
                        .build())
                .getTtl())
        .isBetween(900L, 1_000L);
    assertThat(scan(key('r', ""), key('r', "b"), false))
        .extracting(KvPair::getKey)
        .containsExactly(key('r', "a"), key('r', "a-key-of-more-than-one-group"));
    assertThat(scan(key('r', "c"), key('r', "a-"), true))
        .extracting(KvPair::getKey)
        .containsExactly(key('r', "b"), key('r', "a-key-of-more-than-one-group"));
    assertThat(
            store
                .call(
                    TikvGrpc.getRawBatchGetMethod(),
                    RawBatchGetRequest.newBuilder()
                        .setContext(v2Context())
                        .addKeys(key('r', "b"))
                        .addKeys(key('r', "c"))
                        .build())
                .getPairsList())
        .extracting(KvPair::getKey)
        .containsExactly(key('r', "b"));
  }

  @Test
  void storesRawKeysInMemcomparableEncoding() {
    putRaw(v2Context(), key('r', "a"), "v");
    byte[] encoded = Memcomparable.encode(Bytes.wrap(key('r', "a").toByteArray()));
    try (RegionSnapshot snapshot =
        store
            .regions()
            .snapshot(RegionContext.of(v2Context(), soon()))
            .toCompletableFuture()
            .join()) {
      assertThat(snapshot.data().get(ColumnFamily.RAW, encoded)).isNotNull();
    }
  }

  private static Deadline soon() {
    return Deadline.after(Duration.ofSeconds(10), SystemTime.INSTANCE);
  }

  @Test
  void checksumsAndDeletesRawRange() {
    putRaw(v2Context(), key('r', "a"), "12");
    putRaw(v2Context(), key('r', "b"), "34");
    RawChecksumResponse sum =
        store.call(
            TikvGrpc.getRawChecksumMethod(),
            RawChecksumRequest.newBuilder()
                .setContext(v2Context())
                .addRanges(KeyRange.newBuilder().setStartKey(key('r', "")).setEndKey(key('r', "c")))
                .build());
    assertThat(sum.getTotalKvs()).isEqualTo(2);
    assertThat(sum.getTotalBytes())
        .as("total bytes, counting unencoded keys")
        .isEqualTo(2 * (5 + 2));
    store.call(
        TikvGrpc.getRawDeleteRangeMethod(),
        RawDeleteRangeRequest.newBuilder()
            .setContext(v2Context())
            .setStartKey(key('r', "a"))
            .setEndKey(key('r', "b"))
            .build());
    assertThat(scan(key('r', ""), key('r', "z"), false))
        .extracting(KvPair::getKey)
        .containsExactly(key('r', "b"));
  }

  @Test
  void rejectsV1RawRequestsWithConfigurationHint() {
    assertThat(putRaw(context(), utf8("plain"), "v").getError())
        .contains("storage.api-version = 2", "Set the client's API version");
    assertThat(putRaw(v2Context(), utf8("plain"), "v").getError()).contains("must start with r");
    assertThat(putRaw(v2Context(), key('x', "a"), "v").getError()).contains("must start with r");
  }

  @Test
  void acceptsTransactionsOnKeyspaceAndTableKeys() {
    Mutation own =
        Mutation.newBuilder().setOp(Op.Put).setKey(key('x', "a")).setValue(utf8("v")).build();
    PrewriteResponse inKeyspace =
        store.call(
            TikvGrpc.getKvPrewriteMethod(),
            prewrite(10, "x", own).setContext(v2Context()).setPrimaryLock(key('x', "a")).build());
    assertThat(inKeyspace.getErrorsList()).isEmpty();
    assertThat(
            store
                .call(
                    TikvGrpc.getKvGetMethod(),
                    GetRequest.newBuilder()
                        .setContext(v2Context())
                        .setKey(key('x', "a"))
                        .setVersion(20)
                        .build())
                .getError()
                .getLocked()
                .getKey())
        .isEqualTo(key('x', "a"));
    assertThat(store.prewriteNow(10, "t1", put("t1", "a row")).getErrorsList()).isEmpty();
    assertThat(store.prewriteNow(10, "m1", put("m1", "a schema")).getErrorsList()).isEmpty();
  }

  @Test
  void rejectsV1TransactionalKeysOutsideTables() {
    assertThat(store.prewriteNow(10, "k", put("k", "v")).getErrors(0).getAbort())
        .contains("storage.api-version = 2", "Set the client's API version");
    FlushRequest pipelined =
        FlushRequest.newBuilder()
            .setContext(context())
            .setGeneration(1)
            .setStartTs(10)
            .setPrimaryKey(utf8("k"))
            .addMutations(put("k", "v"))
            .build();
    assertThat(store.call(TikvGrpc.getKvFlushMethod(), pipelined).getErrors(0).getAbort())
        .contains("storage.api-version = 2");
  }
}
