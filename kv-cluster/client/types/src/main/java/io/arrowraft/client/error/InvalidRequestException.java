package io.arrowraft.client.error;

import io.arrowraft.keys.Bytes;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Thrown when a request is invalid and cannot succeed on retry. No data was changed. */
public final class InvalidRequestException extends ArrowraftException {
  private static final long serialVersionUID = 1L;

  private final transient @Nullable Bytes key;
  private final @Nullable String table;

  /** Creates an exception without a cause. */
  public InvalidRequestException(ErrorCode code, String message) {
    this(code, message, (Throwable) null);
  }

  /** Creates an exception with the failure that caused it. */
  public InvalidRequestException(ErrorCode code, String message, @Nullable Throwable cause) {
    super(code, message, cause);
    this.key = null;
    this.table = null;
  }

  /** Creates an exception that identifies the offending key. */
  public InvalidRequestException(ErrorCode code, String message, Bytes key) {
    this(code, message, key, null);
  }

  /** Creates an exception whose message describes the offending key as a key of {@code table}. */
  public InvalidRequestException(
      ErrorCode code, String message, Bytes key, @Nullable String table) {
    super(code, message, null);
    this.key = key;
    this.table = table;
  }

  /** Returns the key that caused the error, if any. */
  public Optional<Bytes> key() {
    return Optional.ofNullable(key);
  }

  /** Returns the qualified name of the table that {@link #key} belongs to, if it is known. */
  public Optional<String> table() {
    return Optional.ofNullable(table);
  }
}
