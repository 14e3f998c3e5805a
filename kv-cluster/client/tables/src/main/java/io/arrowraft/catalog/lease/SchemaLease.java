package io.arrowraft.catalog.lease;

import io.arrowraft.keys.Timestamp;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Permission to use a schema for a limited period after it was read. A schema change revokes the
 * leases, and waits until their writers have finished or they have expired. Thread-safe.
 */
public final class SchemaLease {
  /**
   * The length of every lease. It is deliberately not configurable: a client that assumed a longer
   * lease could commit with a superseded schema.
   */
  public static final Duration LENGTH = Duration.ofSeconds(4);

  /**
   * The age at which a lease in use is renewed. The rest of it outlasts a failover of the catalog's
   * region, which therefore does not pause other tables.
   */
  static final Duration RENEWAL_AGE = Duration.ofSeconds(1);

  private final long tableId;
  private final Timestamp start;
  private final CompletableFuture<Void> unused = new CompletableFuture<>();
  private boolean revoked;

  /** The number of unfinished transactions that may commit until the lease expires. */
  private int writers;

  SchemaLease(long tableId, Timestamp start) {
    this.tableId = tableId;
    this.start = start;
  }

  /** Returns a lease that covers only the timestamp at which the schema was read. */
  static SchemaLease none(long tableId, Timestamp start) {
    SchemaLease lease = new SchemaLease(tableId, start);
    lease.revoke();
    return lease;
  }

  /** Returns the last timestamp covered by a lease that starts at {@code start}. */
  public static Timestamp endOf(Timestamp start) {
    return Timestamp.of(start.physicalMillis() + LENGTH.toMillis(), 0);
  }

  long tableId() {
    return tableId;
  }

  /** Returns the timestamp at which the schema was read. */
  Timestamp start() {
    return start;
  }

  /** Returns the last timestamp that the lease covers. */
  synchronized Timestamp end() {
    return revoked ? start : endOf(start);
  }

  synchronized boolean isRevoked() {
    return revoked;
  }

  /** Registers a writer that may commit until the lease expires, unless it has been revoked. */
  synchronized boolean addWriter() {
    writers += revoked ? 0 : 1;
    return !revoked;
  }

  void removeWriter() {
    boolean last;
    synchronized (this) {
      last = --writers == 0 && revoked;
    }
    if (last) {
      unused.complete(null);
    }
  }

  /** Ends the lease for new users. The future completes when its writers have finished. */
  CompletableFuture<Void> revoke() {
    boolean idle;
    synchronized (this) {
      revoked = true;
      idle = writers == 0;
    }
    if (idle) {
      unused.complete(null);
    }
    return unused;
  }
}
