package io.arrowraft.rpc.grpc;

import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.handler.ssl.NotSslRecordException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

/** Converts between gRPC statuses and {@link RpcException}. */
final class Statuses {
  /**
   * Maximum encoded size of a status description, in bytes. Clients allow 8 KiB for all response
   * headers, and exceeding that fails every call on the connection.
   */
  private static final int DESCRIPTION_BYTES_MAX = 4 << 10;

  /** The system call and the repeated address that Netty adds to the reason of a failure. */
  private static final Pattern SOCKET_DETAILS =
      Pattern.compile("^\\w+\\(\\.\\.\\) failed[^:]*: |: \\S*/\\S+:\\d+$");

  private Statuses() {}

  static RpcException toException(Status status, String where) {
    Optional<SSLException> tls = tlsFailure(status.getCause());
    if (tls.isPresent()) {
      return tlsException(status, where, tls.get());
    }
    String message = where + describe(status);
    // Only failures in the local transport have a cause. A status from the server has none.
    return status.getCause() instanceof ConnectException
            || status.getCause() instanceof NoRouteToHostException
        ? RpcException.unreached(message, status.getCause())
        : new RpcException(RpcStatus.ofCode(status.getCode().value()), message, status.getCause());
  }

  private static String describe(Status status) {
    String description = status.getDescription();
    String cause =
        status.getCause() == null
            ? null
            : SOCKET_DETAILS.matcher(String.valueOf(status.getCause().getMessage())).replaceAll("");
    if (description == null || description.equals("io exception")) {
      return cause == null ? "" : ": " + cause;
    }
    if (description.contains("CallOptions deadline")) {
      return ": no response before the deadline";
    }
    return ": " + description + (cause == null ? "" : " (" + cause + ")");
  }

  private static Optional<SSLException> tlsFailure(Throwable cause) {
    for (Throwable each = cause; each != null; each = each.getCause()) {
      if (each instanceof SSLException tls) {
        return Optional.of(tls);
      }
    }
    return Optional.empty();
  }

  private static RpcException tlsException(Status status, String where, SSLException failure) {
    if (failure instanceof NotSslRecordException) {
      return RpcException.unreached(
          where + ": the server at this address does not use TLS", failure);
    }
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    String message = where + ": TLS connection failed: " + root.getMessage();
    // Only a handshake failure proves that the request was not sent. Other TLS alerts can arrive on
    // a connection that has already carried requests.
    return failure instanceof SSLHandshakeException
        ? RpcException.unreached(message, failure)
        : new RpcException(RpcStatus.ofCode(status.getCode().value()), message, failure);
  }

  /**
   * Converts a failure to a status without adding context, because clients match on the server's
   * message.
   */
  static Status toStatus(Throwable failure) {
    if (failure instanceof RpcException rpc) {
      return Status.fromCodeValue(rpc.status().code()).withDescription(truncate(rpc.getMessage()));
    }
    String message = failure.getMessage();
    return Status.INTERNAL
        .withDescription(message == null ? failure.getClass().getSimpleName() : truncate(message))
        .withCause(failure);
  }

  private static String truncate(String text) {
    int bytes = 0;
    for (int at = 0; at < text.length(); at = text.offsetByCodePoints(at, 1)) {
      int c = text.codePointAt(at);
      // Characters other than printable ASCII are sent as %XX for each UTF-8 byte.
      bytes += c >= ' ' && c < 0x7f && c != '%' ? 1 : c < 0x80 ? 3 : c < 0x800 ? 6 : 12;
      if (bytes > DESCRIPTION_BYTES_MAX) {
        return text.substring(0, at) + "... (" + text.length() + " characters)";
      }
    }
    return text;
  }
}
