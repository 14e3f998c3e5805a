package io.arrowraft.catalog.change;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;

/**
 * The reason why a schema change is not possible. It is the cause of the failure that the caller of
 * a job receives.
 */
public final class SchemaChangeException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The kinds of reasons. Jobs store the names of these constants. */
  public enum Kind {
    OTHER,
    DUPLICATE_KEY,
    CHECK_VIOLATED,
    NULL_NOT_ALLOWED,
    NO_PARENT_ROW,
    ROW_IS_REFERENCED,
    INVALID_FOREIGN_KEY
  }

  private final Kind kind;

  /** The reason for the job's record, which every user can read. It names no rows or values. */
  private final String recorded;

  private SchemaChangeException(Kind kind, String recorded, String detail) {
    super(detail, null, false, false);
    this.kind = kind;
    this.recorded = recorded;
  }

  /** Returns a reason that does not contain data of the table. */
  static SchemaChangeException of(Kind kind, String reason) {
    return new SchemaChangeException(kind, reason, reason);
  }

  static SchemaChangeException of(String reason) {
    return of(Kind.OTHER, reason);
  }

  /** Returns a violation by rows, which only the client that found it sees in detail. */
  static SchemaChangeException ofRows(Kind kind, String summary, String detail) {
    return new SchemaChangeException(kind, summary + ". Retry the change to see the rows.", detail);
  }

  public Kind kind() {
    return kind;
  }

  /** Returns whether the message may contain keys or values of rows. */
  public boolean namesRows() {
    return !recorded.equals(getMessage());
  }

  String recorded() {
    return recorded;
  }

  /** Returns the failure of a call that has changed nothing. */
  InvalidRequestException toRequestFailure() {
    String message = getMessage();
    return switch (kind) {
      case NO_PARENT_ROW -> new InvalidRequestException(ErrorCode.NO_PARENT_ROW, message, this);
      case ROW_IS_REFERENCED ->
          new InvalidRequestException(ErrorCode.ROW_IS_REFERENCED, message, this);
      case INVALID_FOREIGN_KEY ->
          new InvalidRequestException(ErrorCode.INVALID_FOREIGN_KEY, message, this);
      case OTHER, DUPLICATE_KEY, CHECK_VIOLATED, NULL_NOT_ALLOWED ->
          new InvalidRequestException(ErrorCode.INVALID_SCHEMA, message, this);
    };
  }
}
