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

/** A call without a transport. */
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

  public TestCall by(Role role) {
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

  /** From now on the transport fails at whatever it is asked for. */
  public void breakDown() {
    broken = true;
  }

  /** How many actions wait for the call to be cancelled. */
  public int awaited() {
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

  /** As a transport does when the answer has left, or cannot any more. */
  public void end() {
    ended.open();
  }

  @Override
  public boolean isCancelled() {
    return cancelled.isOpen();
  }
}
