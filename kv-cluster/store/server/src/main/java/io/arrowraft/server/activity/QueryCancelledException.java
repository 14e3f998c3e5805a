package io.arrowraft.server.activity;

/** Fails a task of a query that an administrator has cancelled. */
public final class QueryCancelledException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  QueryCancelledException(long queryId) {
    super("Query %016x was cancelled by an administrator.".formatted(queryId), null, false, false);
  }
}
