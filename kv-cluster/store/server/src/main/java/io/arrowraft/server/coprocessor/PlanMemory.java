package io.arrowraft.server.coprocessor;

import io.arrowraft.coprocessor.engine.memory.MemoryAccount;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.server.flow.MemoryReservation;

/**
 * A plan's reservation in the store's memory pool. Memory for buffering rows that could instead be
 * sent immediately is granted only if the pool has spare capacity. If essential memory is
 * unavailable, the plan is rejected with "server is busy" and the client retries.
 */
record PlanMemory(MemoryReservation reservation) implements MemoryAccount, AutoCloseable {
  @Override
  public boolean tryGrow(long bytes) {
    return reservation.tryGrowSpare(bytes);
  }

  @Override
  public void grow(long bytes) {
    reservation.add(bytes);
  }

  @Override
  public void shrink(long bytes) {
    reservation.shrink(bytes);
  }

  /** Releases everything but {@code unsentBytes}, which the transport holds until the call ends. */
  void closeAfter(RpcCall call, long unsentBytes) {
    // Reserve twice the size, to leave direct memory for the transport's pool and for running
    // plans.
    reservation.resize(2 * unsentBytes);
    if (reservation.isCounted()) {
      call.onEnd(reservation::close);
    } else {
      reservation.close();
    }
  }

  @Override
  public void close() {
    reservation.close();
  }
}
