package io.arrowraft.server.coprocessor;

import io.arrowraft.coprocessor.engine.memory.MemoryAccount;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.server.flow.MemoryClaim;

/**
 * Memory account of one plan: what it has of the store's memory. Rows that it could send at once it
 * gathers only in memory to spare; without the rest it is refused as "server is busy", and its
 * reader comes again.
 */
record PlanMemory(MemoryClaim claim) implements MemoryAccount, AutoCloseable {
  @Override
  public boolean tryGrow(long bytes) {
    return claim.tryGrowSpare(bytes);
  }

  @Override
  public void grow(long bytes) {
    claim.add(bytes);
  }

  @Override
  public void shrink(long bytes) {
    claim.shrink(bytes);
  }

  /** Releases everything but {@code unsentBytes}, which the transport holds until the call ends. */
  void closeAfter(RpcCall call, long unsentBytes) {
    // Twice the size leaves direct memory for the transport's pool and the plans that still run.
    claim.settle(2 * unsentBytes);
    if (claim.isCounted()) {
      call.onEnd(claim::close);
    } else {
      claim.close();
    }
  }

  @Override
  public void close() {
    claim.close();
  }
}
