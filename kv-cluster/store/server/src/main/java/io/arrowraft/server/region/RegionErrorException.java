package io.arrowraft.server.region;

import io.arrowraft.proto.errorpb.Error;
import java.util.Objects;

/** Thrown when a region rejects a request. The request had no effect and never will. */
public final class RegionErrorException extends FrequentFailure {
  private static final long serialVersionUID = 1L;

  private final transient Error error;

  public RegionErrorException(Error error) {
    super(Objects.requireNonNull(error, "error").getMessage());
    this.error = error;
  }

  /** Returns the value for the response's {@code region_error} field. */
  public Error error() {
    return error;
  }
}
