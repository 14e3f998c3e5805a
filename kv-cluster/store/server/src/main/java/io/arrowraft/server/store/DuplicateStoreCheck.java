package io.arrowraft.server.store;

import io.arrowraft.pd.client.PdClient;
import io.arrowraft.pd.client.PdException;
import io.arrowraft.pd.client.StoreInfo;
import io.arrowraft.proto.metapb.Store;
import io.arrowraft.proto.store.ListRegionsRequest;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.storage.engine.EngineException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects another process running as this store on a copy of its data directory. Two such processes
 * would vote independently, and each would acknowledge writes that the other lacks. The directory
 * lock does not cover copies, so this class probes the store's last registered address.
 *
 * <p>Also detects a copy that is older than the directory with which the store last ran.
 */
final class DuplicateStoreCheck {
  private static final Logger LOG = LoggerFactory.getLogger(DuplicateStoreCheck.class);
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

  private final PdClient pd;
  private final RpcClient client;

  DuplicateStoreCheck(PdClient pd, RpcClient client) {
    this.pd = pd;
    this.client = client;
  }

  /**
   * Fails with a {@link StoreStartException} if another process serves as {@code store}, and with
   * an {@link EngineException} if the store has reported a later version of its data directory.
   */
  CompletableFuture<Void> requireOriginal(Store store, long dataVersion) {
    return pd.store(store.getId())
        .handle(
            (known, failure) -> {
              if (failure == null) {
                return known;
              }
              if (Async.cause(failure) instanceof PdException rejection
                  && rejection.code() == PdException.Code.NOT_BOOTSTRAPPED) {
                return Optional.<StoreInfo>empty();
              }
              throw new CompletionException(Async.cause(failure));
            })
        .thenCompose(
            known ->
                known
                    .map(last -> last.address())
                    .filter(last -> !last.equals(store.getAddress()))
                    .map(last -> requireNoDuplicate(store, last))
                    .orElseGet(() -> CompletableFuture.completedFuture(null))
                    .thenRun(() -> known.ifPresent(last -> requireLatest(last, dataVersion))));
  }

  private static void requireLatest(StoreInfo known, long dataVersion) {
    if (dataVersion < known.meta().getDataVersion()) {
      throw new EngineException(
          EngineException.Kind.DATA_LOST,
          ("Store %d may have lost acknowledged writes or votes and must not rejoin the cluster: its"
                  + " data directory is an older copy with version %d, but the store has reported"
                  + " version %d")
              .formatted(known.id(), dataVersion, known.meta().getDataVersion()));
    }
  }

  private CompletableFuture<Void> requireNoDuplicate(Store store, String last) {
    return client
        .call(
            last,
            StoreAdminService.LIST_REGIONS,
            ListRegionsRequest.getDefaultInstance(),
            PROBE_TIMEOUT)
        .handle(
            (response, failure) -> {
              if (failure == null && response.getStoreId() == store.getId()) {
                throw new StoreStartException(
                    StoreStartException.Code.RUNS_ELSEWHERE,
                    ("Store %d is already running at %s, and this process has a copy of its data"
                            + " directory. Stop one of the two, or start this one with an empty data"
                            + " directory.")
                        .formatted(store.getId(), last));
              }
              if (failure != null) {
                LOG.debug("No store responded at this store's previous address {}", last, failure);
              }
              return null;
            });
  }
}
