package io.arrowraft.runtime.rpc;

import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.security.AccessRule;
import io.arrowraft.runtime.security.Caller;
import java.util.Optional;

/** Call as its server knows it, beside its messages. */
public interface RpcCall {
  /** When the caller gives up, if it said so. */
  Optional<Deadline> deadline();

  /** Who calls, for logs. */
  String peer();

  /** Who calls, by certificate; {@link Caller#UNCHECKED} where there is no TLS. */
  default Caller caller() {
    return Caller.UNCHECKED;
  }

  /**
   * Checks that the caller may do what the rule protects.
   *
   * @param what the call or action, for the error message
   * @throws RpcException with status {@code PERMISSION_DENIED} otherwise
   */
  default void authorize(String what, AccessRule rule) {
    if (!caller().may(rule)) {
      throw new RpcException(RpcStatus.PERMISSION_DENIED, caller().refusal(what, rule));
    }
  }

  /** The value of a request header, such as {@code pd-forwarded-host}. */
  Optional<String> header(String name);

  /**
   * Runs {@code action} once if the caller cancels or its deadline passes; at once if that has
   * happened.
   */
  void onCancel(Runnable action);

  boolean isCancelled();

  /**
   * Runs {@code action} once when the call is over on this side: its answer has been written to the
   * connection, to the last byte, or nobody takes it any more. At once if that has happened.
   *
   * @throws UnsupportedOperationException of a call that no transport carries
   */
  default void onEnd(Runnable action) {
    throw new UnsupportedOperationException("a call by " + peer() + " has no end");
  }

  /**
   * Has the caller's connection read to the end at each of its turns, while others take turns in
   * small pieces. For what nodes of the same cluster send, which must not pile up when clients ask
   * for more than the node can do.
   */
  default void expedite() {}
}
