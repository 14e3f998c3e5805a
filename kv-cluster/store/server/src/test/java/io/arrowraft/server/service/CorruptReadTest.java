package io.arrowraft.server.service;

import static io.arrowraft.server.fakes.TikvFixture.context;
import static io.arrowraft.server.fakes.TikvFixture.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanCodec;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.coprocessor.plan.TableScan;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.proto.coprocessor.Request;
import io.arrowraft.proto.coprocessor.Response;
import io.arrowraft.proto.kvrpcpb.PrewriteResponse;
import io.arrowraft.proto.kvrpcpb.RawGetRequest;
import io.arrowraft.proto.kvrpcpb.RawGetResponse;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.server.fakes.TikvFixture;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.EngineIterator;
import io.arrowraft.storage.engine.IterateOptions;
import io.arrowraft.storage.engine.WriteBatch;
import io.arrowraft.storage.mvcc.MvccKeys;
import io.arrowraft.table.ColumnSource;
import io.arrowraft.table.DataType;
import io.arrowraft.table.row.TableKeys;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CorruptReadTest {
  private static final long TABLE = 42;

  private final TikvFixture store = new TikvFixture();

  @AfterEach
  void close() {
    store.close();
  }

  /** Corruption disables the replica, not the whole node (correctness rule 55). */
  @Test
  void corruptValueMarksReplicaAndReturnsRegionNotFound() {
    WriteBatch batch = new WriteBatch();
    batch.put(ColumnFamily.RAW, utf8("k").toByteArray(), new byte[] {77});
    store.regions().engine().write(batch, true);

    RawGetResponse response =
        store.call(
            TikvGrpc.getRawGetMethod(),
            RawGetRequest.newBuilder().setContext(context()).setKey(utf8("k")).build());

    assertThat(response.getRegionError().hasRegionNotFound()).isTrue();
    assertThat(store.regions().damaged()).containsExactly(context().getRegionId());
  }

  @Test
  void prewriteThatReadsCorruptDataWritesNothing() {
    putCorruptWriteRecord(Memcomparable.encode(Bytes.ofUtf8("k")));

    PrewriteResponse response = store.prewriteNow(10, "k", TikvFixture.put("k", "v"));

    assertThat(response.getRegionError().hasRegionNotFound()).isTrue();
    assertThat(response.getErrorsList()).isEmpty();
    assertThat(store.regions().damaged()).containsExactly(context().getRegionId());
    try (EngineIterator locks =
        store.regions().engine().iterator(ColumnFamily.LOCK, IterateOptions.all())) {
      assertThat(locks.seekToFirst()).isFalse();
    }
  }

  @Test
  void planThatReadsCorruptDataReturnsRegionNotFound() {
    putCorruptWriteRecord(Memcomparable.encode(Bytes.wrap(TableKeys.rowKey(TABLE, 3))));
    Response response =
        store.call(
            TikvGrpc.getCoprocessorMethod(),
            Request.newBuilder()
                .setContext(context())
                .setTp(PlanRequest.REQUEST_TYPE)
                .setData(
                    ByteString.copyFrom(
                        PlanCodec.encode(
                            PlanRequest.of(
                                Plan.of(
                                    new TableScan(
                                        TABLE,
                                        List.of(
                                            new ScanColumn(
                                                2,
                                                DataType.BIGINT,
                                                ColumnSource.VALUE,
                                                Optional.empty())),
                                        false))))))
                .setStartTs(30)
                .addRanges(CoprocessorFixture.wholeTable())
                .build());

    assertThat(response.getRegionError().hasRegionNotFound()).isTrue();
    assertThat(store.regions().damaged()).containsExactly(context().getRegionId());
  }

  private void putCorruptWriteRecord(byte[] encodedKey) {
    WriteBatch batch = new WriteBatch();
    batch.put(ColumnFamily.WRITE, MvccKeys.withTimestamp(encodedKey, 7), new byte[] {77});
    store.regions().engine().write(batch, true);
  }
}
