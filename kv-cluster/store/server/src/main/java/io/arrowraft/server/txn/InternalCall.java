package io.arrowraft.server.txn;

import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.rpc.RpcCall;
import java.util.Optional;

/** A placeholder {@link RpcCall} for the store's internal work. It is never cancelled. */
public enum InternalCall implements RpcCall {
  INSTANCE;

  @Override
  public Optional<Deadline> deadline() {
    return Optional.empty();
  }

  @Override
  public String peer() {
    return "this store";
  }

  @Override
  public Optional<String> header(String name) {
    return Optional.empty();
  }

  @Override
  public void onCancel(Runnable action) {
    // Internal calls are never cancelled.
  }

  @Override
  public boolean isCancelled() {
    return false;
  }
}
