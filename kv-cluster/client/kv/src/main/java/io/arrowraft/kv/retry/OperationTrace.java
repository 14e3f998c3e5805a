package io.arrowraft.kv.retry;

import java.time.Duration;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;

/**
 * Trace of one user operation: request counts by method, the slowest request, and backoff counts by
 * cause. Kept small because every operation has one. Confined to the client's event loop.
 */
public final class OperationTrace {
  private final Map<String, Integer> requests = new LinkedHashMap<>(4);
  private final Map<BackoffKind, Integer> waits = new EnumMap<>(BackoffKind.class);
  private long waitedNanos;
  private long slowestNanos = -1;
  private String slowestMethod;
  private long slowestRegion;
  private String slowestAddress;
  private String caller = "";

  /** Returns the caller that the operation's requests name, or "" for the client's own name. */
  public String caller() {
    return caller;
  }

  void setCaller(String caller) {
    this.caller = caller;
  }

  /** Records a completed request, whether it succeeded or failed. */
  public void requested(String method, long regionId, String address, Duration took) {
    requests.merge(method, 1, Integer::sum);
    if (took.toNanos() > slowestNanos) {
      slowestNanos = took.toNanos();
      slowestMethod = method;
      slowestRegion = regionId;
      slowestAddress = address;
    }
  }

  void waited(BackoffKind kind, Duration wait) {
    waits.merge(kind, 1, Integer::sum);
    waitedNanos += wait.toNanos();
  }

  /** Returns the request counts, for example {@code KvPrewrite 3, KvCommit 1}. */
  public String requests() {
    StringJoiner joined = new StringJoiner(", ");
    requests.forEach((method, count) -> joined.add(method + " " + count));
    return joined.toString();
  }

  /**
   * Describes the slowest request, for example {@code KvPrewrite to region 4 at host:20160 in 812
   * ms}. Returns an empty string if no request was sent.
   */
  public String slowest() {
    return slowestMethod == null
        ? ""
        : "%s to region %d at %s in %d ms"
            .formatted(slowestMethod, slowestRegion, slowestAddress, slowestNanos / 1_000_000);
  }

  /** Returns the backoff counts, for example {@code lock 2, region_moved 1}. */
  public String waits() {
    StringJoiner joined = new StringJoiner(", ");
    waits.forEach((kind, count) -> joined.add(kind.name().toLowerCase(Locale.ROOT) + " " + count));
    return joined.toString();
  }

  boolean hasWaited() {
    return !waits.isEmpty();
  }

  public Duration waited() {
    return Duration.ofNanos(waitedNanos);
  }
}
