package io.arrowraft.pd.testing;

import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.security.Caller;
import io.arrowraft.runtime.security.Role;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A fake RPC call that has no deadline and is never cancelled. */
public final class FakeCall implements RpcCall {
  private final String peer;
  private final Map<String, String> headers;
  private Caller caller = Caller.UNCHECKED;

  /** Creates a call without headers. */
  public FakeCall() {
    this("test");
  }

  /** Creates a call that arrives on the connection named {@code peer}. */
  public FakeCall(String peer) {
    this(peer, Map.of());
  }

  public FakeCall(Map<String, String> headers) {
    this("test", headers);
  }

  private FakeCall(String peer, Map<String, String> headers) {
    this.peer = peer;
    this.headers = headers;
  }

  /** Creates a call with a certificate that has the given role. */
  public static FakeCall of(Role role) {
    FakeCall call = new FakeCall();
    call.caller = new Caller("test", role, List.of());
    return call;
  }

  @Override
  public Caller caller() {
    return caller;
  }

  @Override
  public Optional<Deadline> deadline() {
    return Optional.empty();
  }

  @Override
  public String peer() {
    return peer;
  }

  @Override
  public Optional<String> header(String name) {
    return Optional.ofNullable(headers.get(name));
  }

  @Override
  public void onCancel(Runnable action) {
    // Never cancelled, so the action never runs.
  }

  @Override
  public boolean isCancelled() {
    return false;
  }
}
