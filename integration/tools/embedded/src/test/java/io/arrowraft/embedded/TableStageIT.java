package io.arrowraft.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.lease.SchemaLease;
import io.arrowraft.catalog.stage.StageWriter;
import io.arrowraft.catalog.stage.TableStage;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.bulk.ImportOptions;
import io.arrowraft.kv.bulk.PairSource;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.proto.importsst.MultiIngestRequest;
import io.arrowraft.proto.ingest.CopyToReplicasRequest;
import io.arrowraft.proto.kvrpcpb.PrewriteRequest;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.rpc.grpc.GrpcRpcClient;
import io.arrowraft.rpc.grpc.GrpcTransportOptions;
import io.arrowraft.runtime.Environment;
import io.arrowraft.runtime.FaultHandler;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.rpc.RpcStream;
import io.arrowraft.runtime.threads.SystemRandom;
import io.arrowraft.runtime.threads.SystemTime;
import io.arrowraft.runtime.threads.ThreadLoopFactory;
import io.arrowraft.table.DataType;
import io.arrowraft.table.SchemaState;
import io.arrowraft.table.row.TableKeyFormatter;
import io.arrowraft.table.row.TableKeys;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests staging tables, which several writers load before the table becomes visible. Some of the
 * writers are abandoned.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TableStageIT {
  /**
   * Row size in bytes that is large enough for 100 rows to be ingested as an SST file instead of
   * written in a transaction.
   */
  private static final int FILES = 4_000;

  private static final int TRANSACTIONS = 1;

  private final Connections connections = new Connections();
  private ThreadLoopFactory loops;
  private EmbeddedCluster cluster;
  private AsyncClient client;

  /** Client for a writer whose requests can be delayed. */
  private AsyncClient other;

  @BeforeAll
  void start(@TempDir Path directory) {
    cluster = EmbeddedCluster.start(EmbeddedOptions.defaults(directory));
    ClientOptions options = ClientOptions.of(cluster.pdAddress());
    client = AsyncClient.connect(options);
    FaultHandler faults =
        (component, cause) -> {
          throw new AssertionError(component, cause);
        };
    loops = new ThreadLoopFactory("other", faults);
    other =
        new AsyncClient(
            new Environment(
                SystemTime.INSTANCE, new SystemRandom(), loops, faults, new SimpleMeterRegistry()),
            connections,
            options.withBatchedCommands(false));
  }

  @AfterAll
  void stop() {
    cluster.check();
    other.close();
    loops.close();
    connections.real.close();
    client.close();
    cluster.close();
  }

  /** RPC client that can delay ingest and prewrite requests and block file uploads to one store. */
  private static final class Connections implements RpcClient {
    private final GrpcRpcClient real = new GrpcRpcClient("other", GrpcTransportOptions.defaults());
    private volatile CompletableFuture<Void> reached = new CompletableFuture<>();
    private volatile CompletableFuture<Void> proceed = CompletableFuture.completedFuture(null);
    private volatile String unreachable = "";

    /** Whether the stores appear to run a release that cannot copy files. */
    private volatile boolean oldStores;

    private final AtomicInteger rawUploads = new AtomicInteger();

    @Override
    public RpcClient withHeaders(Supplier<Map<String, String>> headers) {
      return real.withHeaders(headers);
    }

    @Override
    public <Q, R> CompletableFuture<R> call(
        String address, RpcMethod<Q, R> method, Q request, Duration timeout) {
      if (request instanceof MultiIngestRequest
          || (request instanceof PrewriteRequest prewrite && prewrite.getMutationsCount() > 1)) {
        reached.complete(null);
        return proceed.thenCompose(now -> real.call(address, method, request, timeout));
      }
      if (oldStores && request instanceof CopyToReplicasRequest) {
        return CompletableFuture.failedFuture(
            new RpcException(RpcStatus.UNIMPLEMENTED, "unknown method"));
      }
      return real.call(address, method, request, timeout);
    }

    @Override
    public <Q, R> RpcStream<Q> open(
        String address, RpcMethod<Q, R> method, Duration timeout, RpcReceiver<R> responses) {
      if (method.name().equals("RawWrite")) {
        rawUploads.incrementAndGet();
      }
      return real.open(
          address.equals(unreachable) ? "127.0.0.1:1" : address, method, timeout, responses);
    }
  }

  private TableStage stage(String name) {
    return client.await(
        client
            .tables()
            .stages()
            .stage(
                TableDefinition.named("staged." + name)
                    .required("id", DataType.BIGINT)
                    .required("mail", DataType.STRING)
                    .required("note", DataType.STRING)
                    .primaryKey("id")
                    .uniqueIndex("by_mail", "mail")
                    .build()));
  }

  /**
   * Writes 100 rows with ids starting at {@code from}. Each row's mail is {@code mark} followed by
   * its offset.
   */
  private static CompletableFuture<List<Long>> write(
      AsyncClient by, TableStage stage, long from, String mark, int size) {
    StageWriter writer = by.tables().stages().stageWriter(stage.state(), 1 << 20);
    for (int i = 99; i >= 0; i--) {
      by.await(writer.add(from + i, mark + i, "x".repeat(size)));
    }
    return writer.finish();
  }

  private void create(TableStage stage, List<Long> runs) {
    client.await(stage.seal(runs));
    client.await(stage.create());
    client.await(stage.release());
  }

  private List<KeyValue> stored(TableStage stage) {
    KeyRange keys = KeyRange.prefix(TableKeys.tablePrefix(stage.schema().tableId()));
    return client
        .await(client.await(client.snapshot()).scan(keys.start(), keys.end(), 1_000))
        .pairs();
  }

  private void assertHasOnlyGoodRows(TableStage stage) {
    TableHandle table = client.await(client.tables().open(stage.schema().tableName().toString()));
    assertThat(
            client.await(table.scan(client.await(client.snapshot()), RowQuery.all(), 1_000)).rows())
        .extracting(each -> each.row().getString("mail"))
        .isEqualTo(IntStream.range(0, 100).mapToObj(i -> "good" + i).toList());
    assertThat(stored(stage).size()).as("rows and their entries").isEqualTo(200);
  }

  private static void assertFails(ThrowingCallable call, ErrorCode code) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            ArrowraftException.class, failure -> assertThat(failure.code()).isEqualTo(code));
  }

  @ParameterizedTest
  @ValueSource(ints = {FILES, TRANSACTIONS})
  void discardsRowsOfAbandonedWriters(int size) {
    TableStage stage = stage("lost" + size);
    client.await(write(client, stage, 50, "early", size));
    List<Long> runs = client.await(write(client, stage, 100, "good", size));
    client.await(write(client, stage, 150, "late", size));

    create(stage, runs);

    assertHasOnlyGoodRows(stage);
  }

  @ParameterizedTest
  @ValueSource(ints = {FILES, TRANSACTIONS})
  void ignoresRequestThatArrivesAfterSeal(int size) {
    TableStage stage = stage("slept" + size);
    List<Long> runs = client.await(write(client, stage, 100, "good", size));
    connections.reached = new CompletableFuture<>();
    connections.proceed = new CompletableFuture<>();
    CompletableFuture<List<Long>> delayed = write(other, stage, 150, "slept", size);
    client.await(connections.reached);

    create(stage, runs);
    connections.proceed.complete(null);

    assertFails(() -> other.await(delayed), ErrorCode.TRANSACTION_FINISHED);
    assertHasOnlyGoodRows(stage);
  }

  @ParameterizedTest
  @CsvSource({"99, b, primary key (99)", "100, a, index by_mail"})
  void reportsKeyDuplicatedAcrossWriters(long from, String mark, String named) {
    TableStage stage = stage("twice");
    List<Long> runs = new ArrayList<>(client.await(write(client, stage, 0, "a", FILES)));
    runs.addAll(client.await(write(client, stage, from, mark, FILES)));

    assertThatThrownBy(() -> client.await(stage.seal(runs)))
        .isInstanceOfSatisfying(
            InvalidRequestException.class,
            twice ->
                assertThat(
                        TableKeyFormatter.of(
                            stage.schema(), twice.key().orElseThrow().toByteArray()))
                    .startsWith(named));
    assertThatThrownBy(stage::create).hasMessageContaining("is not sealed");
    client.await(stage.release());
  }

  @ParameterizedTest
  @CsvSource({"false, 1", "true, 3"})
  void uploadsPairsOnlyToTheLeaderUnlessItCannotCopyFiles(boolean oldStores, int uploads) {
    Bytes key = Bytes.ofUtf8("copied-" + oldStores);
    // Incompressible, so that the file is sent in several chunks.
    byte[] value = new byte[1 << 20];
    new Random(1).nextBytes(value);
    // The read caches the region's leader.
    assertThat(other.await(other.raw().get(key))).isEmpty();
    connections.rawUploads.set(0);
    connections.oldStores = oldStores;
    try {
      PairSource pairs = PairSource.of(List.of(new KeyValue(key, Bytes.wrap(value))).iterator());
      other.await(other.imports().raw(pairs, ImportOptions.defaults(), done -> {}));
    } finally {
      connections.oldStores = false;
    }

    assertThat(connections.rawUploads).hasValue(uploads);
    assertThat(client.await(client.raw().get(key))).contains(Bytes.wrap(value));
  }

  @Test
  void writerSucceedsWhenOneStoreIsUnreachableForUploads() {
    TableStage stage = stage("degraded");
    connections.unreachable = cluster.storeAddresses().get(0);
    try {
      create(stage, other.await(write(other, stage, 0, "good", FILES)));
    } finally {
      connections.unreachable = "";
    }
    assertHasOnlyGoodRows(stage);
  }

  /**
   * Creates a table with 100 rows, and returns a sealed staging table with different rows that can
   * replace it.
   */
  private TableStage replacementOf(String name) {
    TableStage first = stage(name);
    create(first, client.await(write(client, first, 0, "good", TRANSACTIONS)));
    TableStage second = client.await(client.tables().stages().stageLike(first.schema()));
    client.await(second.seal(client.await(write(client, second, 0, "other", TRANSACTIONS))));
    return second;
  }

  /**
   * The table has more regions than one page of a change query covers, and the conflicting write is
   * in the last region.
   */
  @Test
  void replaceIfUnchangedChecksAllRegions() {
    TableStage stage = replacementOf("checked");
    TableHandle table = client.await(client.tables().open("staged.checked"));
    List<Bytes> splits = LongStream.range(1, 36).mapToObj(id -> table.rowKey(id)).toList();
    client.await(client.split(KeySpace.TRANSACTIONAL, splits));
    long id = table.schema().tableId();
    Timestamp beforeWrite = client.await(client.timestamp());
    client.await(table.autoCommit().delete(99L));

    assertThat(client.await(stage.replaceIfUnchanged(id, beforeWrite))).isFalse();
    assertThat(client.await(stage.replaceIfUnchanged(id, client.await(client.timestamp()))))
        .isTrue();
    client.await(stage.release());
  }

  /**
   * A transaction that began before the table was closed to writes may still commit for the
   * duration of one schema lease.
   */
  @Test
  void replaceIfUnchangedKeepsWriteThatCommitsAfterTableWasClosedToWrites() {
    TableStage stage = replacementOf("late");
    TableHandle table = other.await(other.tables().open("staged.late"));
    Timestamp readAt = client.await(client.timestamp());
    connections.reached = new CompletableFuture<>();
    connections.proceed = new CompletableFuture<>();
    CompletableFuture<?> insert = table.autoCommit().insert(table.row(500L, "late", ""));
    client.await(connections.reached);

    CompletableFuture<Boolean> swap = stage.replaceIfUnchanged(table.schema().tableId(), readAt);
    SchemaState state;
    do {
      state = client.await(client.tables().open("staged.late")).schema().state();
    } while (state == SchemaState.PUBLIC && !swap.isDone());
    connections.proceed.complete(null);
    other.await(insert);
    client.await(swap);

    // The row must exist in either case: on a slow machine, the insert's schema lease expires and
    // the insert is retried after the table was replaced.
    assertThat(client.await(table.get(client.await(client.snapshot()), 500L))).isPresent();
    client.await(stage.release());
  }

  @Test
  void reclaimsUnpublishedStageAndKeepsExistingTableWritable() {
    TableStage first = stage("kept");
    create(first, client.await(write(client, first, 0, "good", FILES)));
    TableStage second = client.await(client.tables().stages().stageLike(first.schema()));
    client.await(second.seal(client.await(write(client, second, 0, "other", FILES))));
    client.await(client.tables().changes().reclaim());

    assertThat(client.await(second.replaceIfEmpty())).isFalse();
    assertThat(client.await(second.rows(Optional.empty())).rows()).hasSize(100);
    client.await(second.release());
    Timestamp leasesEnd = SchemaLease.endOf(client.await(client.timestamp()));
    client.await(
        client
            .placement()
            .advanceGcSafePoint(client.await(client.transactions().after(leasesEnd))));
    client.await(client.tables().changes().reclaim());

    assertThat(stored(second)).isEmpty();
    assertFails(() -> client.await(second.rows(Optional.empty())), ErrorCode.TIMESTAMP_TOO_OLD);
    assertHasOnlyGoodRows(first);
    assertThat(
            client.await(client.await(client.tables().open("staged.kept")).autoCommit().delete(1L)))
        .isTrue();
  }
}
