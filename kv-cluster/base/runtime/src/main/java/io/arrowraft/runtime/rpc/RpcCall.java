package io.arrowraft.runtime.rpc;

import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.security.AccessRule;
import io.arrowraft.runtime.security.AuditLog;
import io.arrowraft.runtime.security.Caller;
import java.util.Optional;

/** The server-side context of a call: its deadline, caller, headers and cancellation state. */
public interface RpcCall {
  /** Returns the call's deadline, if the caller set one. */
  Optional<Deadline> deadline();

  /** Returns a description of the remote peer, for logging. */
  String peer();

  /**
   * Returns the caller as identified by its certificate, or {@link Caller#UNCHECKED} without TLS.
   */
  default Caller caller() {
    return Caller.UNCHECKED;
  }

  /**
   * Checks that the caller satisfies the access rule.
   *
   * @param what the call or action, for the error message
   * @throws RpcException with status {@code PERMISSION_DENIED} if it does not
   */
  default void authorize(String what, AccessRule rule) {
    if (!caller().may(rule)) {
      throw deny(what, caller().denialMessage(what, rule));
    }
  }

  /** Records a denial in the audit log, and returns the failure for the caller. */
  default RpcException deny(String what, String reason) {
    audit(what, AuditLog.Outcome.DENIED, reason);
    return new RpcException(RpcStatus.PERMISSION_DENIED, reason);
  }

  /** Records an action of the caller in the server's audit log, if it has one. */
  default void audit(String action, AuditLog.Outcome outcome, String reason) {}

  /** Returns the value of a request header, such as {@code pd-forwarded-host}. */
  Optional<String> header(String name);

  /**
   * Runs {@code action} once when the caller cancels or the deadline passes, or immediately if that
   * has already happened.
   */
  void onCancel(Runnable action);

  boolean isCancelled();

  /**
   * Runs {@code action} once when the call ends on the server, that is, when the response has been
   * fully written to the connection or can no longer be delivered. Runs it immediately if the call
   * has already ended.
   *
   * @throws UnsupportedOperationException if the call is not backed by a transport
   */
  default void onEnd(Runnable action) {
    throw new UnsupportedOperationException("The call from " + peer() + " does not support onEnd");
  }

  /**
   * Prioritizes the caller's connection: the server reads all available data from it at once,
   * whereas other connections are read in small chunks. Used for traffic between nodes, which must
   * not be delayed when clients overload the node.
   */
  default void expedite() {}
}
