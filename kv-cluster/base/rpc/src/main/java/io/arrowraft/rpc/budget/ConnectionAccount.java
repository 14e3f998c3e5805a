package io.arrowraft.rpc.budget;

import java.net.InetAddress;
import java.util.concurrent.atomic.AtomicLong;

/** One connection's part of a {@link ConnectionBudget}. */
public final class ConnectionAccount implements AutoCloseable {
  /** The budget counts whole units of 8 KiB, so that small messages do not touch it. */
  static final int UNIT_SHIFT = 13;

  private static final long CLOSED = Long.MIN_VALUE / 2;

  private final ConnectionBudget budget;
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicLong releasedUnits = new AtomicLong();

  final InetAddress client;
  final Runnable disconnect;
  volatile boolean established;
  volatile boolean privileged;

  /** The budget's number of opened connections at the time of the latest request. */
  volatile long lastActive;

  // Guarded by the budget's monitor: when the backlog was sampled, and what clears that sample.
  private long sampledNanos;
  private long sampledUnits;

  ConnectionAccount(ConnectionBudget budget, InetAddress client, Runnable disconnect) {
    this.budget = budget;
    this.client = client;
    this.disconnect = disconnect;
  }

  /** Records a request, after which the connection no longer counts as new. */
  public void onRequest() {
    long now = budget.opened();
    if (!established || lastActive != now) {
      established = true;
      lastActive = now;
    }
    budget.limitBytes();
  }

  /** Marks the connection as that of a peer or an administrator. */
  public void grantReserve() {
    privileged = true;
  }

  /** Adds buffered bytes, or releases them if the number is negative. */
  public void add(long change) {
    long before = bytes.getAndAdd(change);
    long units = ((before + change) >> UNIT_SHIFT) - (before >> UNIT_SHIFT);
    if (units != 0 && before > CLOSED / 2) {
      releasedUnits.addAndGet(Math.max(0, -units));
      budget.add(units);
    }
  }

  long units() {
    return Math.max(0, bytes.get() >> UNIT_SHIFT);
  }

  /** Returns for how long the connection is known not to have cleared its backlog. */
  long backlogNanos(long now) {
    long released = releasedUnits.get();
    if (released >= sampledUnits) {
      sampledNanos = now;
      sampledUnits = released + units();
    }
    return now - sampledNanos;
  }

  /** Removes the connection from the budget, without disconnecting it. Idempotent. */
  @Override
  public void close() {
    long before = bytes.getAndSet(CLOSED);
    budget.remove(this, before > CLOSED / 2 ? before >> UNIT_SHIFT : 0);
  }
}
