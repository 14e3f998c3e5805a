package io.arrowraft.sql.flight;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import org.apache.arrow.flight.FlightRuntimeException;
import org.apache.arrow.flight.grpc.StatusUtils;
import org.apache.arrow.memory.OutOfMemoryException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Translates failures to gRPC errors. The SQLSTATE and the error number are sent as trailers, and
 * also in the message, because most drivers show only that.
 */
final class FlightErrors {
  private static final Logger LOG = LoggerFactory.getLogger(FlightErrors.class);
  private static final Metadata.Key<String> SQL_STATE =
      Metadata.Key.of("x-sql-state", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> VENDOR_CODE =
      Metadata.Key.of("x-vendor-code", Metadata.ASCII_STRING_MARSHALLER);

  /** Clients reject trailers above 8 KiB. A byte outside ASCII is sent as three. */
  private static final int ENCODED_MESSAGE_BYTES_MAX = 6_000;

  private FlightErrors() {}

  static StatusRuntimeException translate(Throwable failure) {
    if (failure instanceof StatusRuntimeException translated) {
      return translated;
    }
    if (failure instanceof SqlException sql) {
      return error(status(sql.error()), sql.error(), sql.getMessage());
    }
    if (failure instanceof FlightRuntimeException flight) {
      return StatusUtils.toGrpcStatus(flight.status()).asRuntimeException(new Metadata());
    }
    if (failure instanceof OutOfMemoryException) {
      return error(
          Status.RESOURCE_EXHAUSTED,
          SqlError.MEMORY_LIMIT,
          "The Arrow batches of all sessions exceed flight.max-memory. Retry later, or raise it.");
    }
    LOG.error("A Flight SQL call failed", failure);
    return error(Status.INTERNAL, SqlError.INTERNAL, failure + ". See the server's log.");
  }

  static SqlException cancelled() {
    return SqlError.INTERRUPTED.exception("The statement was cancelled.");
  }

  static StatusRuntimeException sessionClosed() {
    return error(
        Status.UNAUTHENTICATED,
        SqlError.UNKNOWN_SESSION,
        "The session has expired, was closed, or belongs to another server. Its open transaction"
            + " was rolled back. Connect again.");
  }

  /** Returns the error for a handle that the session does not know. */
  static StatusRuntimeException notFound(String format, Object... arguments) {
    return error(Status.NOT_FOUND, SqlError.INVALID_ARGUMENT, format.formatted(arguments));
  }

  private static StatusRuntimeException error(Status status, SqlError error, String message) {
    Metadata trailers = new Metadata();
    trailers.put(SQL_STATE, error.sqlState());
    trailers.put(VENDOR_CODE, Integer.toString(error.number()));
    String description = "ERROR %d (%s): %s".formatted(error.number(), error.sqlState(), message);
    return status.withDescription(truncate(description)).asRuntimeException(trailers);
  }

  private static String truncate(String message) {
    int bytes = 0;
    for (int i = 0; i < message.length(); i++) {
      char next = message.charAt(i);
      bytes += next >= ' ' && next < '~' && next != '%' ? 1 : 9;
      if (bytes > ENCODED_MESSAGE_BYTES_MAX) {
        return message.substring(0, i) + "...";
      }
    }
    return message;
  }

  private static Status status(SqlError error) {
    return switch (error) {
      case ACCESS_DENIED -> Status.UNAUTHENTICATED;
      case DATABASE_ACCESS_DENIED, TABLE_ACCESS_DENIED, PRIVILEGE_REQUIRED ->
          Status.PERMISSION_DENIED;
      case UNKNOWN_DATABASE, UNKNOWN_TABLE, UNKNOWN_SESSION -> Status.NOT_FOUND;
      case DATABASE_EXISTS, TABLE_EXISTS, DUPLICATE_KEY -> Status.ALREADY_EXISTS;
      case DEADLOCK, LOCK_WAIT_TIMEOUT, LOCK_NOT_AVAILABLE -> Status.ABORTED;
      case TOO_MANY_CONNECTIONS, MEMORY_LIMIT -> Status.RESOURCE_EXHAUSTED;
      case STATEMENT_TIMEOUT -> Status.DEADLINE_EXCEEDED;
      case SERVER_SHUTDOWN -> Status.UNAVAILABLE;
      case INTERRUPTED -> Status.CANCELLED;
      case UNSUPPORTED -> Status.UNIMPLEMENTED;
      case INTERNAL -> Status.INTERNAL;
      default -> error.sqlState().startsWith("40") ? Status.ABORTED : Status.INVALID_ARGUMENT;
    };
  }
}
