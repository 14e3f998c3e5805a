package io.arrowraft.server.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.server.grants.GrantGuard;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.storage.txn.Command;
import io.arrowraft.storage.txn.TxnResult;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Runs transaction commands with the store's shared scheduler and in-memory locks.
 *
 * @param unlocked receives the user keys whose locks a command removes. Called after the command is
 *     applied or has failed, and before other commands on these keys run
 */
public record TxnCommands(
    WriteScheduler scheduler,
    MemoryLocks memoryLocks,
    PessimisticLockTable lockTable,
    GrantGuard grants,
    Consumer<List<Bytes>> unlocked) {
  public TxnCommands {
    Objects.requireNonNull(scheduler, "scheduler");
    Objects.requireNonNull(memoryLocks, "memoryLocks");
    Objects.requireNonNull(unlocked, "unlocked");
  }

  /** Submits a command; see {@link WriteScheduler#submit}. */
  public <V> CompletableFuture<TxnResult<V>> submit(
      RegionContext request, Command<V> command, long byteSize, RpcCall call) {
    return grants.asOwner(
        call,
        owner ->
            scheduler.submit(
                request,
                new TxnCommand<>(command, owner, byteSize, memoryLocks, lockTable, unlocked),
                call));
  }
}
