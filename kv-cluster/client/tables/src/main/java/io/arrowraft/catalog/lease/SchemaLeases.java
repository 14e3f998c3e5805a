package io.arrowraft.catalog.lease;

import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.pd.client.PdClient;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.table.SchemaState;
import io.arrowraft.table.TableSchema;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Acquires and revokes the schema leases of one client (decision record 0043). The placement driver
 * tracks the leases of all clients, and this class tracks which of its own are in use. Thread-safe.
 */
public final class SchemaLeases {
  private static final Logger LOG = LoggerFactory.getLogger(SchemaLeases.class);

  private final RegionCalls calls;
  private final PdClient placement;

  /** The leases that may not have expired, in the order in which they were requested. */
  private final ArrayDeque<SchemaLease> recent = new ArrayDeque<>();

  /** This client's id at the placement driver; a timestamp, because timestamps are unique. */
  private CompletableFuture<Timestamp> holder;

  /** When the latest lease expires; null while no request is watching for revocations. */
  private Deadline watchUntil;

  public SchemaLeases(RegionCalls calls, PdClient placement) {
    this.calls = calls;
    this.placement = placement;
  }

  /**
   * Returns a lease on a schema that was read at {@code start}, a timestamp from the placement
   * driver. If the lease is denied, it covers only that timestamp.
   *
   * <p>A table that is closed to writes has no lease, because it switches to a new id in one step
   * and accepts writes immediately afterwards.
   */
  CompletableFuture<SchemaLease> acquire(TableSchema schema, Timestamp start) {
    long tableId = schema.tableId();
    if (schema.state() != SchemaState.PUBLIC) {
      return CompletableFuture.completedFuture(SchemaLease.none(tableId, start));
    }
    // Track the lease before it is granted, so that a concurrent revocation cannot miss it.
    SchemaLease lease = track(new SchemaLease(tableId, start));
    return holder()
        .thenCompose(
            id ->
                calls
                    .callPlacement(pd -> pd.acquireSchemaLease(tableId, id.value(), start))
                    .whenComplete((granted, failure) -> watchLonger(id.value())))
        .thenApply(granted -> granted ? lease : SchemaLease.none(tableId, start));
  }

  /**
   * Revokes the leases on a table's schemas that were read before {@code changed}, and waits until
   * their holders have stopped using them or they have expired.
   *
   * @return the last timestamp at which any client can still use one of these schemas
   */
  public CompletableFuture<Timestamp> revoke(long tableId, Timestamp changed) {
    return holder()
        .thenCompose(
            id -> calls.callPlacement(pd -> pd.revokeSchemaLeases(tableId, id.value(), changed)))
        .thenCombine(
            revokeOwn(tableId, changed),
            (others, own) -> SchemaLease.endOf(own.isAfter(others) ? own : others));
  }

  /** Returns the start of the latest lease whose writers did not finish in time, or zero. */
  private CompletableFuture<Timestamp> revokeOwn(long tableId, Timestamp changed) {
    List<SchemaLease> leases;
    synchronized (this) {
      leases =
          recent.stream()
              .filter(lease -> lease.tableId() == tableId && changed.isAfter(lease.start()))
              .filter(lease -> SchemaLease.endOf(lease.start()).isAfter(changed))
              .toList();
    }
    CompletableFuture<Timestamp> latest = CompletableFuture.completedFuture(Timestamp.ZERO);
    for (SchemaLease lease : leases) {
      CompletableFuture<Timestamp> inUse = lease.revoke().thenApply(unused -> Timestamp.ZERO);
      if (!inUse.isDone()) {
        long left = SchemaLease.endOf(lease.start()).physicalMillis() - changed.physicalMillis();
        calls
            .loop()
            .schedule(Duration.ofMillis(Math.max(0, left)), () -> inUse.complete(lease.start()));
      }
      latest = latest.thenCombine(inUse, BinaryOperator.maxBy(Timestamp::compareTo));
    }
    return latest;
  }

  private void watchLonger(long id) {
    boolean idle;
    synchronized (this) {
      idle = watchUntil == null;
      watchUntil = Deadline.after(SchemaLease.LENGTH, calls.environment().time());
    }
    if (idle) {
      watch(id);
    }
  }

  /** Keeps one request open while this client has leases. A failure only delays schema changes. */
  private void watch(long id) {
    placement
        .watchSchemaLeases(id)
        .whenComplete(
            (revoked, failure) -> {
              if (failure == null) {
                new TreeMap<>(revoked)
                    .forEach((tableId, before) -> release(id, tableId, new Timestamp(before)));
              } else {
                LOG.debug("Stopped watching for revoked schema leases", Async.cause(failure));
              }
              if (keepsWatching(failure == null)) {
                watch(id);
              }
            });
  }

  private synchronized boolean keepsWatching(boolean succeeded) {
    if (!succeeded || calls.isClosed() || watchUntil.isExpired(calls.environment().time())) {
      watchUntil = null;
    }
    return watchUntil != null;
  }

  private void release(long id, long tableId, Timestamp before) {
    revokeOwn(tableId, before)
        .thenCompose(
            inUse ->
                inUse.equals(Timestamp.ZERO)
                    ? placement.releaseSchemaLeases(tableId, id, before)
                    : CompletableFuture.completedFuture(null))
        .exceptionally(
            failure -> {
              LOG.debug(
                  "Failed to release schema leases, so they will expire", Async.cause(failure));
              return null;
            });
  }

  private synchronized SchemaLease track(SchemaLease lease) {
    while (!recent.isEmpty()
        && SchemaLease.endOf(recent.getFirst().start()).compareTo(lease.start()) < 0) {
      recent.removeFirst();
    }
    recent.addLast(lease);
    return lease;
  }

  private synchronized CompletableFuture<Timestamp> holder() {
    if (holder == null || holder.isCompletedExceptionally()) {
      holder = calls.callPlacement(PdClient::timestamp);
    }
    return holder;
  }
}
