package io.arrowraft.server.ingest;

import static io.arrowraft.server.ingest.ImportFixture.meta;
import static io.arrowraft.server.ingest.ImportFixture.raw;
import static io.arrowraft.server.ingest.ImportFixture.versions;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.proto.importsst.GetModeRequest;
import io.arrowraft.proto.importsst.ImportSSTGrpc;
import io.arrowraft.proto.importsst.SSTMeta;
import io.arrowraft.proto.importsst.SwitchMode;
import io.arrowraft.proto.importsst.SwitchModeRequest;
import io.arrowraft.proto.importsst.WriteRequest;
import io.arrowraft.proto.importsst.WriteResponse;
import io.arrowraft.proto.ingest.ReceiveRequest;
import io.arrowraft.proto.ingest.ReceiveResponse;
import io.arrowraft.proto.kvrpcpb.APIVersion;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.StagedFile;
import io.arrowraft.runtime.Environment;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.rpc.RpcStream;
import io.arrowraft.runtime.security.Role;
import io.arrowraft.runtime.threads.SystemRandom;
import io.arrowraft.runtime.threads.SystemTime;
import io.arrowraft.runtime.threads.ThreadLoopFactory;
import io.arrowraft.server.fakes.InMemoryRegions;
import io.arrowraft.server.fakes.RecordingStream;
import io.arrowraft.server.fakes.TikvFixture;
import io.arrowraft.server.flow.FlowController;
import io.arrowraft.server.flow.FlowLimits;
import io.arrowraft.server.flow.MemoryReservation;
import io.arrowraft.server.flow.SpaceClass;
import io.arrowraft.server.grants.GrantGuard;
import io.arrowraft.server.region.RewriteRecorder;
import io.arrowraft.server.txn.MaxTsLimit;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.EnginePressure;
import io.arrowraft.storage.mvcc.MvccKeys;
import io.arrowraft.storage.mvcc.Write;
import io.arrowraft.storage.mvcc.WriteType;
import io.arrowraft.storage.txn.RawValue;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ImportServicesTest {
  private static final long TS = 1_000L << 18;

  private final AtomicReference<Throwable> fault = new AtomicReference<>();
  private final ThreadLoopFactory threads =
      new ThreadLoopFactory("test", (component, cause) -> fault.set(cause));
  private final InMemoryRegions regions = new InMemoryRegions();
  private final Environment environment =
      new Environment(
          SystemTime.INSTANCE,
          new SystemRandom(),
          threads,
          (component, cause) -> fault.set(cause),
          new SimpleMeterRegistry());
  private final FlowController flow =
      new FlowController(FlowLimits.defaults(), SystemTime.INSTANCE, new SimpleMeterRegistry());
  private ImportFixture imports = serving(IngestConfig.defaults());

  /** Stub for a single-store cluster, where there are no other replicas to check. */
  private static final class AgreeingReplicas implements ReplicaFiles {
    @Override
    public CompletionStage<RpcStream<ReceiveRequest>> send(
        long storeId, Duration timeout, RpcReceiver<ReceiveResponse> responses) {
      return CompletableFuture.failedFuture(
          new IllegalStateException("the test has only one store"));
    }

    @Override
    public CompletionStage<List<String>> hold(long storeId, List<StagedFile> files) {
      return CompletableFuture.completedFuture(List.of());
    }

    @Override
    public CompletionStage<Long> since(long storeId, ByteString uuid) {
      return CompletableFuture.failedFuture(
          new IllegalStateException("the test has only one store"));
    }
  }

  private ImportFixture serving(IngestConfig config) {
    return new ImportFixture(
        new ImportServices(
            environment,
            regions.engine(),
            regions,
            config,
            new ImportServices.Admission(
                flow,
                new MaxTsLimit(SystemTime.INSTANCE, () -> CompletableFuture.completedFuture(TS)),
                RewriteRecorder.NONE,
                GrantGuard.NONE),
            new AgreeingReplicas(),
            threads.newLoop("timers")));
  }

  @AfterEach
  void stop() {
    threads.close();
    assertThat(fault.get()).isNull();
  }

  @Test
  void versionsAreStoredAsCommitRecordsWithShortValuesInline() {
    String longValue = "x".repeat(256);
    RecordingStream<WriteResponse> responses =
        imports.write(meta("a", region()), versions(TS, "k1", "v1"), versions(TS, "k2", longValue));

    List<SSTMeta> metas = responses.await(1).get(0).getMetasList();
    assertThat(metas).extracting(SSTMeta::getCfName).containsExactly("default", "write");
    assertThat(metas).extracting(SSTMeta::getTotalKvs).containsExactly(1L, 2L);
    assertThat(metas.get(1).getRange().getStart().toByteArray())
        .isEqualTo(Memcomparable.encode(Bytes.ofUtf8("k1")));
    assertThat(metas.get(1).getCrc32()).isNotZero();

    assertThat(ingest(metas)).isEmpty();

    Write write = Write.decode(regions.engine().get(ColumnFamily.WRITE, version("k1")));
    assertThat(write.type()).isEqualTo(WriteType.PUT);
    assertThat(write.startTs()).isEqualTo(TS);
    assertThat(write.shortValue()).isEqualTo(Bytes.ofUtf8("v1"));
    assertThat(Write.decode(regions.engine().get(ColumnFamily.WRITE, version("k2"))).shortValue())
        .isNull();
    assertThat(regions.engine().get(ColumnFamily.DEFAULT, version("k2"))).hasSize(256);
  }

  @Test
  void rejectsUploadWhenTooManySmallFilesAreStaged() {
    imports = serving(IngestConfig.defaults().withBytes(512L << 20, 1 << 20));
    for (int i = 0; i < 1024; i++) {
      SSTMeta meta =
          meta("a", region()).toBuilder()
              .setUuid(ByteString.copyFromUtf8("%016d".formatted(i)))
              .build();
      assertThat(imports.rawWrite(meta, raw(0, 0, "k", "v")).await(1)).hasSize(1);
    }

    var rejected = imports.rawWrite(meta("b", region()), raw(0, 0, "k", "v"));

    assertThat(rejected.await(1)).isEmpty();
    assertThat(rejected.failure()).hasMessageContaining("1024 imported files are waiting");
  }

  @Test
  void computesRawExpiryFromBatchTimestamp() {
    List<SSTMeta> metas =
        imports.rawWrite(meta("a", region()), raw(60, TS, "k", "v")).await(1).get(0).getMetasList();
    assertThat(ingest(metas)).isEmpty();

    RawValue stored =
        RawValue.decode(
            regions.engine().get(ColumnFamily.RAW, "k".getBytes(StandardCharsets.UTF_8)));
    assertThat(stored.expiresAtSeconds()).isEqualTo(1 + 60);
  }

  @Test
  void computesRawExpiryFromLeaderClockWithoutBatchTimestamp() {
    long before = SystemTime.INSTANCE.wallMillis() / 1000;
    List<SSTMeta> metas =
        imports
            .rawWrite(meta("a", region()), raw(60, 0, "k", "v"), raw(60, 0, "l", "w"))
            .await(1)
            .get(0)
            .getMetasList();
    assertThat(ingest(metas)).isEmpty();

    RawValue stored =
        RawValue.decode(
            regions.engine().get(ColumnFamily.RAW, "l".getBytes(StandardCharsets.UTF_8)));
    assertThat(stored.expiresAtSeconds()).isBetween(before + 60, before + 90);
  }

  @Test
  void rejectsInvalidStreamsAndLeavesNoFiles() {
    SSTMeta good = meta("a", region());
    assertThat(rejectionMessage(good, versions(TS, "b", "1", "a", "2")))
        .contains("must be unique and in ascending order");
    assertThat(rejectionMessage(good, versions(TS, "a", "1"), versions(TS, "a", "2")))
        .contains("ascend");
    assertThat(rejectionMessage(good, versions(0, "a", "1"))).contains("commit_ts");
    assertThat(rejectionMessage(good, versions(TS, "", "1"))).contains("key");
    assertThat(rejectionMessage(good.toBuilder().clearUuid().build())).contains("uuid");
    assertThat(rejectionMessage(good.toBuilder().clearRegionId().build())).contains("region");
    assertThat(rejectionMessage(good.toBuilder().setApiVersion(APIVersion.V2).build()))
        .contains("V2");
    RecordingStream<WriteResponse> responses = new RecordingStream<>(1);
    RpcReceiver<WriteRequest> requests = imports.open(ImportSSTGrpc.getWriteMethod(), responses);
    requests.onMessage(versions(TS, "a", "1"));
    assertThat(responses.await(1)).isEmpty();
    assertThat(responses.failure().getMessage()).contains("must start with a meta message");
    assertThat(regions.engine().sortedFiles().names()).isEmpty();
    assertThat(regions.engine().sortedFiles().byteSize()).isZero();
  }

  private String rejectionMessage(SSTMeta meta, WriteRequest... batches) {
    RecordingStream<WriteResponse> responses = imports.write(meta, batches);
    assertThat(responses.await(1)).isEmpty();
    assertThat(responses.failure().status()).isEqualTo(RpcStatus.INVALID_ARGUMENT);
    return responses.failure().getMessage();
  }

  @Test
  void rejectsOverwriteOfStagedFile() {
    SSTMeta meta = meta("a", region());
    List<SSTMeta> metas =
        imports.write(meta, versions(TS, "k", "v1")).await(1).get(0).getMetasList();

    RecordingStream<WriteResponse> again = imports.write(meta, versions(TS, "k", "v2"));
    assertThat(again.await(1)).isEmpty();
    assertThat(again.failure().status()).isEqualTo(RpcStatus.ALREADY_EXISTS);

    assertThat(ingest(metas)).isEmpty();
    assertThat(Write.decode(regions.engine().get(ColumnFamily.WRITE, version("k"))).shortValue())
        .isEqualTo(Bytes.ofUtf8("v1"));
  }

  @Test
  void enforcesStreamAndTotalStagedSizeLimits() {
    imports = serving(IngestConfig.defaults().withBytes(200, 150));
    assertThat(imports.write(meta("a", region()), versions(TS, "k", "x".repeat(100))).await(1))
        .hasSize(1);
    RecordingStream<WriteResponse> large =
        imports.write(meta("b", region()), versions(TS, "k", "x".repeat(200)));
    assertThat(large.await(1)).isEmpty();
    assertThat(large.failure().getMessage()).contains("An import stream can carry at most");
    // The stream can never succeed, so the status must not be RESOURCE_EXHAUSTED, which clients
    // retry.
    assertThat(large.failure().status()).isEqualTo(RpcStatus.INVALID_ARGUMENT);
    assertThat(imports.write(meta("c", region()), versions(TS, "k", "x".repeat(100))).await(1))
        .hasSize(1);
    RecordingStream<WriteResponse> further =
        imports.write(meta("d", region()), versions(TS, "k", "x"));
    assertThat(further.await(1)).isEmpty();
    assertThat(further.failure().status()).isEqualTo(RpcStatus.RESOURCE_EXHAUSTED);
    assertThat(further.failure().getMessage())
        .contains("waiting to be ingested", "import.max-staged-size");
  }

  @Test
  void reservesStoreMemoryForMessagesUntilWritten() {
    MemoryReservation others = flow.memory().open();
    others.resize(flow.memory().bytesMax());
    MemoryReservation oneMore = flow.memory().open();
    oneMore.add(1 << 20); // Exceeds the pool's limit; only one reservation at a time may do so.
    WriteRequest large = versions(TS, "k", "x".repeat(200_000));

    RecordingStream<WriteResponse> rejectedStream = imports.write(meta("a", region()), large);
    assertThat(rejectedStream.await(1)).isEmpty();
    assertThat(rejectedStream.failure().status()).isEqualTo(RpcStatus.RESOURCE_EXHAUSTED);
    assertThat(rejectedStream.failure().getMessage()).contains("memory").contains("retry later");

    others.close();
    oneMore.close();
    assertThat(imports.write(meta("b", region()), large).await(1)).hasSize(1);
    assertThat(flow.memory().usedBytes()).isZero();
  }

  @Test
  void rejectsStagingAndIngestWhenDiskIsNearlyFull() {
    List<SSTMeta> metas =
        imports.write(meta("a", region()), versions(TS, "k", "v")).await(1).get(0).getMetasList();
    flow.observeSpace("the disk is nearly full", SpaceClass.DATA);

    RecordingStream<WriteResponse> rejectedStream =
        imports.write(meta("b", region()), versions(TS, "k", "v"));
    assertThat(rejectedStream.await(1)).isEmpty();
    assertThat(rejectedStream.failure().getMessage()).contains("nearly full");
    assertThat(ingest(metas)).contains("nearly full");
  }

  @Test
  void recordsMetricsForStagedIngestedAndRejectedFiles() {
    List<SSTMeta> metas =
        imports.write(meta("a", region()), versions(TS, "k", "v")).await(1).get(0).getMetasList();
    assertThat(ingest(metas)).isEmpty();
    assertThat(ingest(List.of(meta("b", region()).toBuilder().setCfName("write").build())))
        .contains("is not staged");

    assertThat(counted("staged_files")).isEqualTo(1);
    assertThat(counted("staged_bytes")).isEqualTo(metas.get(0).getTotalBytes()).isPositive();
    assertThat(counted("ingested_files")).isEqualTo(1);
    assertThat(counted("refused")).isEqualTo(1);
    assertThat(environment.meters().get("arrowraft_import_ingest_seconds").timer().count())
        .isEqualTo(1);
  }

  private long counted(String what) {
    return (long) environment.meters().get("arrowraft_import_" + what + "_total").counter().count();
  }

  @Test
  void clientCanRepeatAnImportButCannotReplaceAStoredVersion() {
    imports.useRole(Role.CLIENT);
    String large = "x".repeat(1_000);
    WriteRequest original = versions(TS, "large", large, "small", "v");
    assertThat(ingest(imports.write(meta("a", region()), original).await(1).get(0).getMetasList()))
        .isEmpty();

    assertThat(imports.write(meta("b", region()), original).await(1)).hasSize(1);
    for (String key : List.of("large", "small")) {
      RecordingStream<WriteResponse> other =
          imports.write(meta(key, region()), versions(TS, key, large + "y"));
      assertThat(other.await(1)).isEmpty();
      assertThat(other.failure().status()).isEqualTo(RpcStatus.PERMISSION_DENIED);
    }
    imports.useRole(Role.ADMINISTRATOR);
    assertThat(imports.write(meta("c", region()), versions(TS, "small", "w")).await(1)).hasSize(1);
  }

  @Test
  void rejectsIngestOfFileThatWasNeverStaged() {
    assertThat(ingest(List.of(meta("a", region()).toBuilder().setCfName("write").build())))
        .contains("is not staged on this store");
  }

  /** TiDB Lightning sends an ingest request with no files as a probe before it uploads any data. */
  @Test
  void emptyIngestReportsWhetherStoreIsBusy() {
    assertThat(ingest(List.of())).isEmpty();
    flow.observe(new EnginePressure(1_000, 0, 0, false), 0);
    assertThat(ingest(List.of())).contains("busy");
    flow.observeSpace("no room", SpaceClass.DATA);
    assertThat(ingest(List.of())).contains("disk full: no room");
  }

  @Test
  void importModeDisablesThrottlingOnEnginePressure() {
    EnginePressure behind = new EnginePressure(1_000, 0, 0, false);
    flow.observe(behind, 0);
    assertThat(flow.severity()).isPositive();

    mode(SwitchMode.Import);
    assertThat(modeNow()).isEqualTo(SwitchMode.Import);
    flow.observe(behind, 0);
    assertThat(flow.severity()).isZero();

    mode(SwitchMode.Normal);
    flow.observe(behind, 0);
    assertThat(flow.severity()).isPositive();
  }

  @Test
  void importModeExpiresUnlessRenewed() {
    long[] now = {0};
    boolean[] importing = {false};
    ImportMode mode =
        new ImportMode(
            new io.arrowraft.runtime.TimeSource() {
              @Override
              public long nanos() {
                return now[0];
              }

              @Override
              public long wallMillis() {
                return 0;
              }
            },
            java.time.Duration.ofMinutes(10),
            on -> importing[0] = on);
    mode.set(true);
    now[0] = TimeUnit.MINUTES.toNanos(9);
    mode.set(true);
    now[0] = TimeUnit.MINUTES.toNanos(18);
    mode.sweep();
    assertThat(importing[0]).isTrue();
    now[0] = TimeUnit.MINUTES.toNanos(19);
    mode.sweep();
    assertThat(importing[0]).isFalse();
    assertThat(mode.isImporting()).isFalse();
  }

  private void mode(SwitchMode mode) {
    imports
        .call(
            ImportSSTGrpc.getSwitchModeMethod(),
            SwitchModeRequest.newBuilder().setMode(mode).build())
        .join();
  }

  private SwitchMode modeNow() {
    return imports
        .call(ImportSSTGrpc.getGetModeMethod(), GetModeRequest.getDefaultInstance())
        .join()
        .getMode();
  }

  private Region region() {
    return regions.region(1).orElseThrow().region();
  }

  /** Ingests the files and returns the error message, or an empty string on success. */
  private String ingest(List<SSTMeta> metas) {
    return imports
        .ingest(TikvFixture.context(), metas)
        .orTimeout(20, TimeUnit.SECONDS)
        .join()
        .getError()
        .getMessage();
  }

  private static byte[] version(String key) {
    return MvccKeys.withTimestamp(Memcomparable.encode(Bytes.ofUtf8(key)), TS);
  }
}
