package io.arrowraft.server.store;

import io.arrowraft.pd.client.PdClient;
import io.arrowraft.proto.metapb.Store;
import io.arrowraft.proto.pd.FenceStoreRequest;
import io.arrowraft.proto.pd.FenceStoreResponse;
import io.arrowraft.proto.pd.PdRecoveryGrpc;
import io.arrowraft.proto.pd.RecoveryRecord;
import io.arrowraft.proto.pd.StoreSurvey;
import io.arrowraft.proto.pd.SurveyStoreRequest;
import io.arrowraft.proto.pd.SyncRecoveryRecordRequest;
import io.arrowraft.proto.pd.SyncRecoveryRecordResponse;
import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.proto.store.StoreIdent;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.storage.engine.Engine;
import io.arrowraft.storage.engine.WriteBatch;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the record from which a lost placement driver is rebuilt, and serves it to the recovery
 * tool (decision record 0045). A record is acknowledged only after it has been synced.
 *
 * <p>Confined to the store's single-threaded worker, which orders fences and updates.
 */
final class RecoveryRecordKeeper {
  static final RpcMethod<SurveyStoreRequest, StoreSurvey> SURVEY =
      RpcMethods.of(PdRecoveryGrpc.getSurveyStoreMethod());
  private static final RpcMethod<FenceStoreRequest, FenceStoreResponse> FENCE =
      RpcMethods.of(PdRecoveryGrpc.getFenceStoreMethod());
  private static final Logger LOG = LoggerFactory.getLogger(RecoveryRecordKeeper.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration URGENT_INTERVAL = Duration.ofMillis(20);

  /** The time for which a placement driver leader relies on this store's confirmation. */
  private static final Duration CONTACT = Duration.ofSeconds(10);

  private final Engine engine;
  private final StoreIdent ident;
  private final PdClient pd;
  private final EventLoop timers;
  private final Executor worker;
  private final TimeSource time;

  private RecoveryRecord record;
  private long token;
  private Deadline contact;
  private boolean stopped;

  RecoveryRecordKeeper(
      Engine engine, PdClient pd, EventLoop timers, Executor worker, TimeSource time) {
    this.engine = engine;
    this.ident = RegionRecords.ident(engine).orElseThrow();
    this.record = RegionRecords.recoveryRecord(engine);
    this.pd = pd;
    this.timers = timers;
    this.worker = worker;
    this.time = time;
    this.contact = Deadline.after(Duration.ZERO, time);
  }

  /**
   * Returns the service that the recovery tool calls.
   *
   * @param self describes this store
   */
  RpcService service(Supplier<Store> self) {
    return RpcService.named(SURVEY.service())
        .unary(
            SURVEY,
            (request, call) -> CompletableFuture.supplyAsync(() -> survey(self.get()), worker))
        .unary(
            FENCE, (request, call) -> CompletableFuture.supplyAsync(() -> fence(request), worker))
        .build();
  }

  /** Acknowledges the record and fetches the current one, now and periodically. */
  void sync() {
    if (stopped) {
      return;
    }
    pd.syncRecoveryRecord(
            SyncRecoveryRecordRequest.newBuilder()
                .setStoreId(ident.getStoreId())
                .setGeneration(record.getGeneration())
                .setTimestampCeiling(record.getTimestampCeiling())
                .setCopyVersion(record.getCopy().getVersion())
                .setToken(token)
                .build())
        .whenComplete(
            (response, failure) -> {
              if (failure == null) {
                timers.execute(() -> onWorker(() -> onResponse(response)));
              } else {
                LOG.debug("Failed to update the recovery record", failure);
                syncAfter(INTERVAL);
              }
            });
  }

  void stop() {
    stopped = true;
  }

  private void onResponse(SyncRecoveryRecordResponse response) {
    if (stopped) {
      return;
    }
    boolean urgent = response.getUrgent();
    try {
      contact = Deadline.after(CONTACT, time);
      token = response.getToken();
      RecoveryRecord offered = response.getRecord();
      // A response can arrive after a fence, from a placement driver that has been replaced.
      if (response.hasRecord() && offered.getGeneration() >= record.getGeneration()) {
        long ceiling = Math.max(offered.getTimestampCeiling(), record.getTimestampCeiling());
        RecoveryRecord next =
            offered.toBuilder()
                .setTimestampCeiling(ceiling)
                .setCopy(offered.hasCopy() ? offered.getCopy() : record.getCopy())
                .build();
        if (!next.equals(record)) {
          persist(next);
          urgent = true;
        }
      }
    } finally {
      syncAfter(urgent ? URGENT_INTERVAL : INTERVAL);
    }
  }

  private void syncAfter(Duration delay) {
    timers.execute(() -> timers.schedule(delay, () -> onWorker(this::sync)));
  }

  /** Timestamps depend on this cycle, so it must outlive a full queue. */
  private void onWorker(Runnable task) {
    try {
      worker.execute(task);
    } catch (RejectedExecutionException full) {
      LOG.debug("Deferred the recovery record update because the worker queue is full", full);
      syncAfter(INTERVAL);
    }
  }

  private StoreSurvey survey(Store self) {
    StoreSurvey.Builder survey =
        StoreSurvey.newBuilder()
            .setClusterId(ident.getClusterId())
            .setStore(self)
            .setRecord(record)
            .setSafePoint(RegionRecords.safePoint(engine))
            .setBootstrapPending(RegionRecords.preparedBootstrap(engine).isPresent())
            .setInContact(!contact.isExpired(time));
    RegionRecords.allRegionStates(engine).stream()
        .filter(state -> state.getPhase() != RegionPhase.TOMBSTONE)
        .forEach(state -> survey.addRegions(state.getRegion()));
    return survey.build();
  }

  private FenceStoreResponse fence(FenceStoreRequest request) {
    String problem = "";
    if (request.getStoreId() != ident.getStoreId()) {
      problem = "the request is for store " + request.getStoreId();
    } else if (request.getGeneration() <= record.getGeneration()) {
      problem = "another recovery has already started generation " + record.getGeneration();
    } else if (!contact.isExpired(time)) {
      problem = "it is in contact with a placement driver";
    }
    if (!problem.isEmpty()) {
      throw new RpcException(
          RpcStatus.FAILED_PRECONDITION,
          "Store %d rejects the recovery: %s.".formatted(ident.getStoreId(), problem));
    }
    persist(record.toBuilder().setGeneration(request.getGeneration()).build());
    LOG.atWarn()
        .addKeyValue("store", ident.getStoreId())
        .addKeyValue("generation", request.getGeneration())
        .log("The placement driver is being rebuilt; rejecting its earlier generations");
    return FenceStoreResponse.newBuilder().setRecord(record.toBuilder().clearCopy()).build();
  }

  private void persist(RecoveryRecord next) {
    WriteBatch batch = new WriteBatch();
    RegionRecords.putRecoveryRecord(batch, next);
    engine.write(batch, true);
    record = next;
  }
}
