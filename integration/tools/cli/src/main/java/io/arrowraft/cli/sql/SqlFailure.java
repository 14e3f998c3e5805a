package io.arrowraft.cli.sql;

import java.util.Objects;
import org.apache.arrow.flight.CallStatus;
import org.apache.arrow.flight.FlightRuntimeException;
import org.apache.arrow.flight.FlightStatusCode;

/** A failed call to an SQL server. Its message is meant for the user. */
public final class SqlFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean disconnected;

  SqlFailure(String message, boolean disconnected, Throwable cause) {
    super(message, cause);
    this.disconnected = disconnected;
  }

  /** Translates the failure of a call in an established session. */
  public static SqlFailure of(FlightRuntimeException failure) {
    CallStatus status = failure.status();
    String description = Objects.requireNonNullElse(status.description(), status.code().name());
    if (status.code() == FlightStatusCode.UNAVAILABLE && !isFromServer(status)) {
      return new SqlFailure(
          "The connection to the SQL server was lost (%s). The last statement may have completed."
              .formatted(description),
          true,
          failure);
    }
    return new SqlFailure(description, status.code() == FlightStatusCode.UNAUTHENTICATED, failure);
  }

  /** Returns whether the server reported the error, as opposed to the transport. */
  static boolean isFromServer(CallStatus status) {
    return status.metadata() != null && status.metadata().containsKey("x-sql-state");
  }

  /** Returns whether there is no usable session. */
  public boolean isDisconnected() {
    return disconnected;
  }
}
