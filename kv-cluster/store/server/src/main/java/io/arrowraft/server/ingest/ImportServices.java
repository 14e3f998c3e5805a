package io.arrowraft.server.ingest;

import io.arrowraft.proto.importsst.GetModeResponse;
import io.arrowraft.proto.importsst.ImportSSTGrpc;
import io.arrowraft.proto.importsst.IngestResponse;
import io.arrowraft.proto.importsst.SSTMeta;
import io.arrowraft.proto.importsst.SwitchMode;
import io.arrowraft.proto.importsst.SwitchModeResponse;
import io.arrowraft.proto.ingest.CopyToReplicasResponse;
import io.arrowraft.proto.ingest.HoldRequest;
import io.arrowraft.proto.ingest.HoldResponse;
import io.arrowraft.proto.ingest.ImportCopiesGrpc;
import io.arrowraft.proto.ingest.ReceiveRequest;
import io.arrowraft.proto.ingest.ReceiveResponse;
import io.arrowraft.proto.ingest.SinceRequest;
import io.arrowraft.proto.ingest.SinceResponse;
import io.arrowraft.proto.ingest.StagedFilesGrpc;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.Environment;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.Timer;
import io.arrowraft.runtime.WorkerPool;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.rpc.RpcStream;
import io.arrowraft.runtime.security.Role;
import io.arrowraft.server.flow.FlowController;
import io.arrowraft.server.grants.GrantGuard;
import io.arrowraft.server.region.BusyCause;
import io.arrowraft.server.region.InvalidCommandException;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RegionErrorException;
import io.arrowraft.server.region.RegionErrors;
import io.arrowraft.server.region.RegionStore;
import io.arrowraft.server.region.RewriteRecorder;
import io.arrowraft.server.region.SafePointPassedException;
import io.arrowraft.server.region.UndeterminedResultException;
import io.arrowraft.server.txn.MaxTsLimit;
import io.arrowraft.storage.engine.Engine;
import io.arrowraft.storage.engine.EngineException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The bulk import RPC services of a store. Thread-safe. */
public final class ImportServices {
  private static final Logger LOG = LoggerFactory.getLogger(ImportServices.class);
  private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(30);
  private static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(60);
  private static final int TASKS_MAX = 1_024;

  /** Store-to-store RPC that checks for staged files and renews their TTL. */
  public static final RpcMethod<HoldRequest, HoldResponse> HOLD =
      RpcMethods.of(StagedFilesGrpc.getHoldMethod());

  /**
   * Store-to-store RPC that fetches the time from which the TTLs of an import stream's key-value
   * pairs are counted.
   */
  public static final RpcMethod<SinceRequest, SinceResponse> SINCE =
      RpcMethods.of(StagedFilesGrpc.getSinceMethod());

  /** Store-to-store RPC that stages copies of the leader's files. */
  public static final RpcMethod<ReceiveRequest, ReceiveResponse> RECEIVE =
      RpcMethods.of(StagedFilesGrpc.getReceiveMethod());

  private final Environment environment;
  private final Engine engine;
  private final RegionStore regions;
  private final IngestConfig config;
  private final FlowController flow;
  private final MaxTsLimit maxTsLimit;
  private final RewriteRecorder rewrites;
  private final GrantGuard grants;
  private final EventLoop timers;
  private final WorkerPool workers;
  private final StagedFiles staged;
  private final Ingestion ingestion;
  private final ReplicaCopies copies;
  private final StreamTtlStartTimes times;
  private final ImportMode mode;
  private final ImportMeters meters;
  private final AtomicInteger streams = new AtomicInteger();
  private volatile Timer timer;
  private volatile boolean stopped;

  /**
   * The store's admission controls for imported data.
   *
   * @param flow notified of import mode changes, and consulted for free disk space
   * @param maxTsLimit upper limit on the commit timestamps of imported versions
   * @param rewrites makes the imports of other clients known to backups
   */
  public record Admission(
      FlowController flow, MaxTsLimit maxTsLimit, RewriteRecorder rewrites, GrantGuard grants) {}

  /**
   * Creates the services.
   *
   * @param timers event loop that schedules the expiry checks
   */
  public ImportServices(
      Environment environment,
      Engine engine,
      RegionStore regions,
      IngestConfig config,
      Admission admission,
      ReplicaFiles replicas,
      EventLoop timers) {
    this.environment = environment;
    this.engine = engine;
    this.regions = regions;
    this.config = config;
    this.flow = admission.flow();
    this.maxTsLimit = admission.maxTsLimit();
    this.rewrites = admission.rewrites();
    this.grants = admission.grants();
    this.timers = timers;
    this.workers = environment.loops().newBackgroundPool("import", config.threads(), TASKS_MAX);
    this.staged = new StagedFiles(engine, config, environment.time());
    this.ingestion = new Ingestion(regions, staged, replicas);
    this.copies =
        new ReplicaCopies(
            regions, staged, engine.sortedFiles(), replicas, workers, config.streamsMax());
    this.times = new StreamTtlStartTimes(regions, replicas, environment.time(), timers);
    this.meters = new ImportMeters(environment.meters(), environment.time(), config);
    this.mode = new ImportMode(environment.time(), config.importModeMax(), this::switched);
  }

  /** Cleans up after any earlier crash and starts the periodic expiry checks. Performs disk I/O. */
  public void start() {
    staged.open();
    scheduleSweep();
  }

  public void stop() {
    stopped = true;
    Timer armed = timer;
    if (armed != null) {
      armed.cancel();
    }
  }

  /** Returns the services to register with the store's RPC server. */
  public List<RpcService> services() {
    return List.of(
        RpcService.named(ImportSSTGrpc.SERVICE_NAME)
            .unary(
                RpcMethods.of(ImportSSTGrpc.getSwitchModeMethod()),
                (request, call) -> {
                  mode.set(request.getMode() == SwitchMode.Import);
                  return CompletableFuture.completedFuture(SwitchModeResponse.getDefaultInstance());
                })
            .unary(
                RpcMethods.of(ImportSSTGrpc.getGetModeMethod()),
                (request, call) ->
                    CompletableFuture.completedFuture(
                        GetModeResponse.newBuilder()
                            .setMode(mode.isImporting() ? SwitchMode.Import : SwitchMode.Normal)
                            .build()))
            .stream(
                RpcMethods.of(ImportSSTGrpc.getWriteMethod()),
                (responses, call) -> stream(new UploadForms.Transactional(), responses, call))
            .stream(
                RpcMethods.of(ImportSSTGrpc.getRawWriteMethod()),
                (responses, call) -> stream(new UploadForms.Raw(), responses, call))
            .unary(
                RpcMethods.of(ImportSSTGrpc.getIngestMethod()),
                (request, call) ->
                    ingest(
                        request.getContext(),
                        request.hasSst() ? List.of(request.getSst()) : List.of(),
                        rewrites,
                        call))
            .unary(
                RpcMethods.of(ImportSSTGrpc.getMultiIngestMethod()),
                (request, call) ->
                    ingest(
                        request.getContext(),
                        request.getSstsList(),
                        request.getSkipRewriteRecord() ? unlessTrusted(call) : rewrites,
                        call))
            .build(),
        RpcService.named(ImportCopiesGrpc.SERVICE_NAME)
            .unary(
                RpcMethods.of(ImportCopiesGrpc.getCopyToReplicasMethod()),
                (request, call) -> work(() -> copy(request.getMeta(), call)))
            .build(),
        RpcService.named(StagedFilesGrpc.SERVICE_NAME).stream(
                RECEIVE, (responses, call) -> stream(new UploadForms.Copied(), responses, call))
            .unary(HOLD, (request, call) -> work(() -> hold(request)))
            .unary(
                SINCE,
                (request, call) ->
                    CompletableFuture.completedFuture(
                        SinceResponse.newBuilder()
                            .setSeconds(times.assign(request.getUuid()))
                            .build()))
            .build());
  }

  private CompletionStage<HoldResponse> hold(HoldRequest request) {
    return CompletableFuture.completedFuture(
        HoldResponse.newBuilder().addAllMissing(staged.hold(request.getFilesList())).build());
  }

  private CompletionStage<CopyToReplicasResponse> copy(SSTMeta meta, RpcCall call) {
    // Leave the client time to upload to a store that this store cannot reach.
    Duration share = deadlineOf(call).remaining(environment.time()).dividedBy(2);
    return copies
        .copy(meta, share.compareTo(TIMEOUT_DEFAULT) < 0 ? share.plusMillis(1) : TIMEOUT_DEFAULT)
        .thenApply(stores -> CopyToReplicasResponse.newBuilder().addAllStoreIds(stores).build());
  }

  private Deadline deadlineOf(RpcCall call) {
    return call.deadline().orElseGet(() -> Deadline.after(TIMEOUT_DEFAULT, environment.time()));
  }

  // Upload streams.

  private <Q, R> RpcReceiver<Q> stream(
      UploadStream.Form<Q, R> form, RpcStream<R> responses, RpcCall call) {
    if (streams.incrementAndGet() > config.streamsMax()) {
      streams.decrementAndGet();
      responses.fail(
          new RpcException(
              RpcStatus.RESOURCE_EXHAUSTED,
              "This store accepts at most "
                  + config.streamsMax()
                  + " concurrent import streams. Retry later."));
      return new Ignored<>();
    }
    return new UploadStream<>(
        form,
        responses,
        new UploadStream.Dependencies(
            workers, meta -> begin(meta, call), times::of, this::toRpcException, flow.memory()),
        streams::decrementAndGet);
  }

  private Upload begin(SSTMeta meta, RpcCall call) {
    FileNames.check(meta);
    requireSpace();
    staged.checkCount();
    return new Upload(
        engine,
        staged,
        config,
        this::requireImportable,
        meters,
        meta,
        call.caller().may(Role.ADMINISTRATOR));
  }

  private void requireImportable(long commitTimestamp) {
    SafePointPassedException.requireImportable(commitTimestamp, regions.safePoint());
    if (!maxTsLimit.covers(commitTimestamp)) {
      maxTsLimit.refresh(); // Refresh the limit, in case of a clock jump.
      throw FileNames.invalid(
          "commit_ts "
              + Long.toUnsignedString(commitTimestamp)
              + " is ahead of the placement driver's timestamps by more than"
              + " storage.max-ts.max-drift. Use a timestamp from the placement driver.");
    }
  }

  private void requireSpace() {
    String full = flow.noSpace();
    if (!full.isEmpty()) {
      throw new RpcException(RpcStatus.RESOURCE_EXHAUSTED, full);
    }
    long bytes = staged.byteSize();
    meters.waiting(bytes);
    if (bytes > config.stagedBytesMax()) {
      throw new RpcException(
          RpcStatus.RESOURCE_EXHAUSTED,
          "Staged files of "
              + bytes
              + " bytes are waiting to be ingested on this store, and the limit is "
              + config.stagedBytesMax()
              + ". Ingest them, wait until they expire, or raise import.max-staged-size.");
    }
  }

  private RpcException toRpcException(Throwable failure) {
    Throwable cause = Async.cause(failure);
    meters.rejected();
    if (cause instanceof RpcException status) {
      return status;
    }
    if (cause instanceof InvalidCommandException invalid) {
      return new RpcException(RpcStatus.INVALID_ARGUMENT, invalid.getMessage(), invalid);
    }
    if (cause instanceof SafePointPassedException passed) {
      return new RpcException(RpcStatus.FAILED_PRECONDITION, passed.getMessage(), passed);
    }
    if (cause instanceof EngineException rejected) {
      return switch (rejected.kind()) {
        case CLOSED, BUSY -> new RpcException(RpcStatus.UNAVAILABLE, "The store is shutting down.");
        case STAGING -> new RpcException(RpcStatus.UNAVAILABLE, rejected.getMessage());
        case DISK_FULL -> new RpcException(RpcStatus.RESOURCE_EXHAUSTED, rejected.getMessage());
        case CORRUPTION, DATA_LOST, IO, IN_USE, FOREIGN_DIRECTORY -> fatal(rejected);
      };
    }
    LOG.error("Import failed with an unexpected error", cause);
    return new RpcException(RpcStatus.INTERNAL, "The import failed: " + cause, cause);
  }

  private RpcException fatal(EngineException failure) {
    environment.faults().fatal("import", failure);
    return new RpcException(RpcStatus.INTERNAL, "The import failed: " + failure, failure);
  }

  /** Discards the remaining messages of a rejected stream. */
  private static final class Ignored<T> implements RpcReceiver<T> {
    @Override
    public void onMessage(T message) {}

    @Override
    public void onComplete() {}

    @Override
    public void onError(RpcException failure) {}
  }

  // Ingestion.

  /** A restricted user could claim falsely that the catalog announces its import. */
  private RewriteRecorder unlessTrusted(RpcCall call) {
    return grants
        .authorityOver(call)
        .map(
            authority ->
                rewrites.unless(
                    range -> authority.mayImportUnrecorded(call.caller().certificate(), range)))
        .orElse(RewriteRecorder.NONE);
  }

  private CompletionStage<IngestResponse> ingest(
      Context context, List<SSTMeta> metas, RewriteRecorder recorder, RpcCall call) {
    if (metas.isEmpty()) {
      return CompletableFuture.completedFuture(readiness());
    }
    Deadline deadline = deadlineOf(call);
    long since = meters.nanos();
    return this.<Void>work(
            () -> {
              String full = flow.noSpace();
              if (!full.isEmpty()) {
                throw RegionErrors.diskFull(regions.storeId(), full);
              }
              return ingestion.ingest(RegionContext.of(context, deadline), metas, recorder);
            })
        .handle(
            (none, failure) -> {
              if (failure != null) {
                return errorResponse(failure);
              }
              meters.ingested(since, metas);
              return IngestResponse.getDefaultInstance();
            });
  }

  /**
   * Handles an ingest request without files, which clients send to check whether the store is ready
   * to ingest.
   */
  private IngestResponse readiness() {
    String full = flow.noSpace();
    if (!full.isEmpty()) {
      return errorResponse(RegionErrors.diskFull(regions.storeId(), full));
    }
    return flow.severity() >= 1
        ? errorResponse(
            RegionErrors.serverIsBusy(
                BusyCause.ENGINE_BEHIND, "the storage engine has a compaction backlog"))
        : IngestResponse.getDefaultInstance();
  }

  private IngestResponse errorResponse(Throwable failure) {
    Throwable cause = Async.cause(failure);
    if (cause instanceof RegionErrorException rejected) {
      meters.rejected();
      return IngestResponse.newBuilder().setError(rejected.error()).build();
    }
    if (cause instanceof UndeterminedResultException unknown) {
      throw new RpcException(RpcStatus.UNKNOWN, unknown.getMessage(), unknown);
    }
    throw toRpcException(cause);
  }

  /** Runs a task on a worker, because it performs disk I/O. */
  private <T> CompletionStage<T> work(Supplier<CompletionStage<T>> task) {
    CompletableFuture<T> result = new CompletableFuture<>();
    try {
      workers.execute(
          () -> {
            try {
              task.get().whenComplete((value, failure) -> Async.complete(result, value, failure));
            } catch (RuntimeException failure) {
              result.completeExceptionally(failure);
            }
          });
    } catch (RejectedExecutionException full) {
      result.completeExceptionally(
          new RpcException(
              RpcStatus.RESOURCE_EXHAUSTED,
              "Too many imports are running on this store. Retry later."));
    }
    return result;
  }

  // Housekeeping.

  private void switched(boolean importing) {
    LOG.info("Import mode {}", importing ? "enabled" : "disabled");
    flow.importing(importing);
  }

  private void scheduleSweep() {
    if (!stopped) {
      timer = timers.schedule(SWEEP_INTERVAL, this::sweep);
    }
  }

  private void sweep() {
    mode.sweep();
    try {
      workers.execute(
          () -> {
            try {
              staged.sweep(regions);
              meters.waiting(staged.byteSize());
            } catch (EngineException failure) {
              toRpcException(failure);
            } finally {
              scheduleSweep();
            }
          });
    } catch (RejectedExecutionException full) {
      scheduleSweep();
    }
  }
}
