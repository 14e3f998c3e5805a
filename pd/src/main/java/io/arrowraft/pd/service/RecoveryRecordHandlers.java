package io.arrowraft.pd.service;

import io.arrowraft.pd.rebuild.AllocationGate;
import io.arrowraft.pd.rebuild.StateCopyCache;
import io.arrowraft.pd.state.NotLeaderException;
import io.arrowraft.pd.state.PdState;
import io.arrowraft.pd.state.StateCopies;
import io.arrowraft.proto.pd.RecoveryRecord;
import io.arrowraft.proto.pd.RecoveryRecordsGrpc;
import io.arrowraft.proto.pd.StateCopy;
import io.arrowraft.proto.pd.SyncRecoveryRecordRequest;
import io.arrowraft.proto.pd.SyncRecoveryRecordResponse;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.ProtocolVersion;
import io.arrowraft.runtime.rpc.RpcService;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles the RPC with which stores keep their recovery records current. */
public final class RecoveryRecordHandlers {
  private static final Logger LOG = LoggerFactory.getLogger(RecoveryRecordHandlers.class);

  private final PdState state;
  private final AllocationGate gate;
  private final StateCopyCache copies;
  private final Runnable retire;

  private RecoveryRecordHandlers(
      PdState state, AllocationGate gate, StateCopyCache copies, Runnable retire) {
    this.state = state;
    this.gate = gate;
    this.copies = copies;
    this.retire = retire;
  }

  /**
   * Creates the service.
   *
   * @param retire permanently stops this member
   */
  public static RpcService of(
      LeaderState leader, AllocationGate gate, EventLoop loop, TimeSource time, Runnable retire) {
    StateCopyCache copies =
        new StateCopyCache(leader.state(), time, () -> leader.timestamps().next(1));
    RecoveryRecordHandlers handlers =
        new RecoveryRecordHandlers(leader.state(), gate, copies, retire);
    RpcService.Builder service = RpcService.named(RecoveryRecordsGrpc.SERVICE_NAME);
    new PdRpcBindings(service, leader, loop)
        .always(
            RecoveryRecordsGrpc.getSyncRecoveryRecordMethod(),
            SyncRecoveryRecordRequest::getHeader,
            (request, ok, call) ->
                CompletableFuture.completedFuture(handlers.sync(request).setHeader(ok).build()));
    return service.build();
  }

  private SyncRecoveryRecordResponse.Builder sync(SyncRecoveryRecordRequest request) {
    SyncRecoveryRecordResponse.Builder response =
        SyncRecoveryRecordResponse.newBuilder().setToken(gate.token());
    if (!state.clusterVersion().isAtLeast(ProtocolVersion.KEEPS_RECOVERY_RECORDS)) {
      return response;
    }
    long generation = StateCopies.generation(state);
    if (request.getGeneration() > generation) {
      LOG.atError()
          .addKeyValue("generation", generation)
          .addKeyValue("store", request.getStoreId())
          .addKeyValue("storeGeneration", request.getGeneration())
          .log("This placement driver has been replaced by `arrowraft recover pd`; retiring");
      retire.run();
      throw new NotLeaderException("this placement driver has been replaced by a recovery");
    }
    OptionalLong ceiling = gate.onSync(request);
    Optional<StateCopy> copy = copies.newerThan(request.getCopyVersion());
    if (ceiling.isPresent()) {
      RecoveryRecord.Builder record =
          response
              .getRecordBuilder()
              .setGeneration(generation)
              .setTimestampCeiling(ceiling.getAsLong());
      copy.ifPresent(record::setCopy);
    }
    return response.setUrgent(ceiling.isEmpty() || gate.isWaiting());
  }
}
