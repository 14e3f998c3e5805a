package io.arrowraft.server.fakes;

import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.rpc.CallbackLatch;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.security.Caller;
import io.arrowraft.runtime.security.Role;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A fake RPC call that needs no transport. */
public final class TestCall implements RpcCall {
  private final Map<String, String> headers = new LinkedHashMap<>();
  private final CallbackLatch cancelled = new CallbackLatch();
  private final CallbackLatch ended = new CallbackLatch();
  private Optional<Deadline> deadline = Optional.empty();
  private volatile boolean broken;
  private Caller caller = Caller.UNCHECKED;

  public TestCall withHeader(String name, String value) {
    headers.put(name, value);
    return this;
  }

  public TestCall withRole(Role role) {
    caller = new Caller("test", role, List.of());
    return this;
  }

  @Override
  public Caller caller() {
    return caller;
  }

  public TestCall withDeadline(Deadline at) {
    deadline = Optional.of(at);
    return this;
  }

  public void cancel() {
    cancelled.open();
  }

  /** Simulates a broken transport: subsequent calls to {@link #onCancel} throw. */
  public void breakTransport() {
    broken = true;
  }

  /** Returns the number of pending cancellation callbacks. */
  public int pendingCancelCallbacks() {
    return cancelled.waiting();
  }

  @Override
  public Optional<Deadline> deadline() {
    return deadline;
  }

  @Override
  public String peer() {
    return "test";
  }

  @Override
  public Optional<String> header(String name) {
    return Optional.ofNullable(headers.get(name));
  }

  @Override
  public void onCancel(Runnable action) {
    if (broken) {
      throw new IllegalStateException("the transport is broken");
    }
    cancelled.whenOpen(action);
  }

  @Override
  public void onEnd(Runnable action) {
    ended.whenOpen(action);
  }

  /** Completes the call, as a transport does once the response is sent or can no longer be sent. */
  public void end() {
    ended.open();
  }

  @Override
  public boolean isCancelled() {
    return cancelled.isOpen();
  }
}
