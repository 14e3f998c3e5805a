package io.arrowraft.server.region;

import io.arrowraft.proto.pdpb.QueryStats;

/** Request and traffic counts for a period of time. Not thread-safe. */
public final class LoadCounts {
  private final long[] requests = new long[QueryKind.values().length];
  private long keysRead;
  private long bytesRead;
  private long writes;
  private long keysWritten;
  private long bytesWritten;

  public void addRequests(QueryKind kind, long count) {
    requests[kind.ordinal()] += count;
  }

  public void addRead(long keys, long bytes) {
    keysRead += keys;
    bytesRead += bytes;
  }

  /** Counts requested writes, regardless of their outcome. */
  public void addWrites(long count) {
    writes += count;
  }

  /** Counts applied keys and bytes. */
  public void addWritten(long keys, long bytes) {
    keysWritten += keys;
    bytesWritten += bytes;
  }

  public void add(LoadCounts other) {
    for (int i = 0; i < requests.length; i++) {
      requests[i] += other.requests[i];
    }
    addRead(other.keysRead, other.bytesRead);
    addWrites(other.writes);
    addWritten(other.keysWritten, other.bytesWritten);
  }

  public long requests(QueryKind kind) {
    return requests[kind.ordinal()];
  }

  /** Returns the total number of read requests. */
  public long reads() {
    long sum = 0;
    for (QueryKind kind : QueryKind.values()) {
      sum += kind.isRead() ? requests(kind) : 0;
    }
    return sum;
  }

  public long writes() {
    return writes;
  }

  public long keysRead() {
    return keysRead;
  }

  public long bytesRead() {
    return bytesRead;
  }

  public long keysWritten() {
    return keysWritten;
  }

  public long bytesWritten() {
    return bytesWritten;
  }

  /** Returns whether all counts are zero. */
  public boolean isEmpty() {
    long sum = writes + keysRead + bytesRead + keysWritten + bytesWritten;
    for (long each : requests) {
      sum += each;
    }
    return sum == 0;
  }

  /** Converts the request counts to the placement driver's format. */
  public QueryStats toProto() {
    return QueryStats.newBuilder()
        .setGC(requests(QueryKind.GC))
        .setGet(requests(QueryKind.GET))
        .setScan(requests(QueryKind.SCAN))
        .setCoprocessor(requests(QueryKind.COPROCESSOR))
        .setDelete(requests(QueryKind.DELETE))
        .setDeleteRange(requests(QueryKind.DELETE_RANGE))
        .setPut(requests(QueryKind.PUT))
        .setPrewrite(requests(QueryKind.PREWRITE))
        .setAcquirePessimisticLock(requests(QueryKind.ACQUIRE_PESSIMISTIC_LOCK))
        .setCommit(requests(QueryKind.COMMIT))
        .setRollback(requests(QueryKind.ROLLBACK))
        .build();
  }
}
