package io.arrowraft.rpc.grpc;

import io.arrowraft.rpc.route.ForwardedCaller;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.CallbackLatch;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.security.AuditLog;
import io.arrowraft.runtime.security.Caller;
import io.arrowraft.runtime.security.CertificateNames;
import io.arrowraft.runtime.security.Role;
import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Adapts a gRPC server call to {@link RpcCall}. Thread-safe. */
final class GrpcCall implements RpcCall {
  /**
   * Cached header keys. Creating a key validates its name, which is slower than a lookup, and only
   * a few names are used.
   */
  private static final Map<String, Metadata.Key<String>> HEADERS = new ConcurrentHashMap<>();

  private final ServerCall<?, ?> call;
  private final Metadata headers;
  private final AuditLog audit;
  private final Optional<Deadline> deadline;
  private final CallbackLatch cancelled = new CallbackLatch();
  private final CallbackLatch ended = new CallbackLatch();

  GrpcCall(ServerCall<?, ?> call, Metadata headers, TimeSource time, AuditLog audit) {
    this.audit = audit;
    this.call = call;
    this.headers = headers;
    this.deadline =
        Optional.ofNullable(Context.current().getDeadline())
            .map(
                at ->
                    Deadline.after(
                        Duration.ofNanos(Math.max(0, at.timeRemaining(TimeUnit.NANOSECONDS))),
                        time));
  }

  @Override
  public Optional<Deadline> deadline() {
    return deadline;
  }

  @Override
  public String peer() {
    String remote = String.valueOf(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
    return header(ForwardedCaller.PEER_HEADER)
        .filter(original -> connectionCaller().may(Role.MEMBER))
        .map(original -> original + " through " + remote)
        .orElse(remote);
  }

  @Override
  public Caller caller() {
    CertificateNames names = call.getAttributes().get(TlsNegotiator.NAMES);
    String original = names == null ? null : headers.get(headerKey(ForwardedCaller.CALLER_HEADER));
    return original == null
        ? connectionCaller()
        : ForwardedCaller.of(original, connectionCaller(), names);
  }

  private Caller connectionCaller() {
    Caller known = call.getAttributes().get(TlsNegotiator.CALLER);
    return known == null ? Caller.UNCHECKED : known;
  }

  @Override
  public void audit(String action, AuditLog.Outcome outcome, String reason) {
    SocketAddress remote = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
    audit.record(AuditedCalls.actor(caller(), remote), action, outcome, reason);
  }

  @Override
  public Optional<String> header(String name) {
    return Optional.ofNullable(headers.get(headerKey(name)));
  }

  static Metadata.Key<String> headerKey(String name) {
    return HEADERS.computeIfAbsent(
        name, headerName -> Metadata.Key.of(headerName, Metadata.ASCII_STRING_MARSHALLER));
  }

  @Override
  public void onCancel(Runnable action) {
    cancelled.whenOpen(action);
  }

  @Override
  public boolean isCancelled() {
    return cancelled.isOpen();
  }

  @Override
  public void onEnd(Runnable action) {
    ended.whenOpen(action);
  }

  @Override
  public void expedite() {
    inbound().expedite();
    call.getAttributes().get(PartialRequests.ACCOUNT).grantReserve();
  }

  /** Returns the read limits of the connection on which the call arrived. */
  InboundLimit inbound() {
    return call.getAttributes().get(InboundLimitNegotiator.LIMIT);
  }

  /** Called when gRPC has finished writing the call's response, or can no longer write it. */
  void end() {
    ended.open();
  }

  void cancel() {
    cancelled.open();
  }
}
