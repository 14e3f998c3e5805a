package io.arrowraft.runtime.rpc;

import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.security.AccessRule;
import io.arrowraft.runtime.security.AuditLog;
import io.arrowraft.runtime.security.Caller;
import java.util.Optional;

/**
 * A call that forwards every method to a delegate. Subclasses override the methods that they
 * change.
 */
public abstract class ForwardingCall implements RpcCall {
  private final RpcCall call;

  protected ForwardingCall(RpcCall call) {
    this.call = call;
  }

  /** Returns the delegate. */
  protected final RpcCall forwarded() {
    return call;
  }

  @Override
  public Optional<Deadline> deadline() {
    return call.deadline();
  }

  @Override
  public String peer() {
    return call.peer();
  }

  @Override
  public Caller caller() {
    return call.caller();
  }

  /**
   * Authorizes the caller returned by this object's {@link #caller}. The check is not forwarded to
   * the delegate, because a subclass may override the caller.
   */
  @Override
  public final void authorize(String what, AccessRule rule) {
    RpcCall.super.authorize(what, rule);
  }

  /** Records the denial through this object's {@link #audit}, which a subclass may override. */
  @Override
  public final RpcException deny(String what, String reason) {
    return RpcCall.super.deny(what, reason);
  }

  @Override
  public void audit(String action, AuditLog.Outcome outcome, String reason) {
    call.audit(action, outcome, reason);
  }

  @Override
  public Optional<String> header(String name) {
    return call.header(name);
  }

  @Override
  public void onCancel(Runnable action) {
    call.onCancel(action);
  }

  @Override
  public boolean isCancelled() {
    return call.isCancelled();
  }

  @Override
  public void onEnd(Runnable action) {
    call.onEnd(action);
  }

  @Override
  public void expedite() {
    call.expedite();
  }
}
