package io.arrowraft.sql.session.activity;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.StatementDigest;
import java.util.ArrayList;
import java.util.List;

/** The facts about one execution of a statement, over all its attempts. */
public final class StatementTrace {
  private static final int ACCESS_PATHS_MAX = 8;

  final String user;
  final String database;
  private final List<String> accessPaths = new ArrayList<>(1);
  volatile StatementDigest digest;
  String route = "";
  long rowsRead;
  long rowsSent;
  long rowsAffected;
  long lockNanos;
  int retries;
  SqlError error;
  long micros;

  public StatementTrace(StatementDigest digest, String user, String database) {
    this.digest = digest;
    this.user = user;
    this.database = database;
  }

  /** Any thread may call it. */
  public StatementDigest digest() {
    return digest;
  }

  public void onRoute(String label) {
    route = label;
  }

  /** Notes how a table is read. The description must contain no values. */
  public void onAccess(String path) {
    if (accessPaths.size() < ACCESS_PATHS_MAX && !accessPaths.contains(path)) {
      accessPaths.add(path);
    }
  }

  public void onRowsRead(long rows) {
    rowsRead += rows;
  }

  public void onLockWait(long nanos) {
    lockNanos += nanos;
  }

  public void onRetry() {
    retries++;
  }

  public void onResult(long sent, long affected) {
    rowsSent = sent;
    rowsAffected = affected;
  }

  public void onError(SqlError failure) {
    error = failure;
    if (failure == SqlError.SYNTAX) {
      digest = StatementDigest.INVALID;
    }
  }

  /** Requests to several regions wait concurrently, so their sum can exceed the latency. */
  long lockMicros() {
    return Math.min(micros, lockNanos / 1000);
  }

  String plan() {
    return String.join("; ", accessPaths);
  }
}
