package io.arrowraft.server.coprocessor;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Cumulative counters of a store's coprocessor since startup. They are updated once per plan, when
 * it finishes, whether or not it succeeded. Thread-safe.
 */
public final class CoprocessorCounters {

  /**
   * A snapshot of the counters.
   *
   * @param requests plans that started executing
   * @param rowsScanned rows produced by their scans
   * @param rowsReturned rows sent to clients
   * @param batchesReturned record batches sent to clients
   * @param bytesReturned total size of the batches sent
   * @param aggregationPlans plans with an aggregation
   * @param selectionPlans plans with a filter
   */
  public record Values(
      long requests,
      long rowsScanned,
      long rowsReturned,
      long batchesReturned,
      long bytesReturned,
      long aggregationPlans,
      long selectionPlans) {
    public static final Values NONE = new Values(0, 0, 0, 0, 0, 0, 0);

    public Values plus(Values other) {
      return new Values(
          requests + other.requests,
          rowsScanned + other.rowsScanned,
          rowsReturned + other.rowsReturned,
          batchesReturned + other.batchesReturned,
          bytesReturned + other.bytesReturned,
          aggregationPlans + other.aggregationPlans,
          selectionPlans + other.selectionPlans);
    }

    /** Returns the increase of each counter since {@code earlier}. */
    public Values minus(Values earlier) {
      return new Values(
          requests - earlier.requests,
          rowsScanned - earlier.rowsScanned,
          rowsReturned - earlier.rowsReturned,
          batchesReturned - earlier.batchesReturned,
          bytesReturned - earlier.bytesReturned,
          aggregationPlans - earlier.aggregationPlans,
          selectionPlans - earlier.selectionPlans);
    }
  }

  private final Counter requests;
  private final Counter rowsScanned;
  private final Counter rowsReturned;
  private final Counter batchesReturned;
  private final Counter bytesReturned;
  private final Counter aggregationPlans;
  private final Counter selectionPlans;
  private final MeterRegistry meters;
  private final Timer leaderFreshness;
  private final Timer replicaFreshness;
  private Values values = Values.NONE;

  public CoprocessorCounters(MeterRegistry meters) {
    this.requests = counter(meters, "requests", "Coprocessor plans executed");
    this.rowsScanned = counter(meters, "rows_scanned", "Rows scanned by coprocessor plans");
    this.rowsReturned =
        counter(meters, "rows_returned", "Rows that coprocessor plans returned to clients");
    this.batchesReturned =
        counter(
            meters,
            "batches_returned",
            "Arrow record batches that coprocessor plans returned to clients");
    this.bytesReturned =
        counter(
            meters,
            "bytes_returned",
            "Bytes of Arrow record batches that coprocessor plans returned to clients");
    this.aggregationPlans =
        counter(
            meters, "aggregation_plans", "Executed coprocessor plans that contain an aggregation");
    this.selectionPlans =
        counter(meters, "selection_plans", "Executed coprocessor plans that contain a filter");
    this.meters = meters;
    this.leaderFreshness = freshness(meters, "leader");
    this.replicaFreshness = freshness(meters, "replica");
  }

  private static Timer freshness(MeterRegistry meters, String read) {
    return Timer.builder("arrowraft_coprocessor_freshness_seconds")
        .description(
            "Time from a plan's arrival until all previously committed data is visible to it")
        .tag("read", read)
        .register(meters);
  }

  void caughtUp(boolean replicaRead, long nanos) {
    (replicaRead ? replicaFreshness : leaderFreshness).record(nanos, TimeUnit.NANOSECONDS);
  }

  void watchOpenPlans(AtomicInteger open) {
    Gauge.builder("arrowraft_coprocessor_open_plans", open, AtomicInteger::get)
        .description("Coprocessor plans that are running or queued")
        .register(meters);
  }

  private static Counter counter(MeterRegistry meters, String noun, String description) {
    return Counter.builder("arrowraft_coprocessor_" + noun + "_total")
        .description(description)
        .register(meters);
  }

  /** Returns the current values. */
  public synchronized Values values() {
    return values;
  }

  void add(Values done) {
    synchronized (this) {
      values = values.plus(done);
    }
    requests.increment(done.requests());
    rowsScanned.increment(done.rowsScanned());
    rowsReturned.increment(done.rowsReturned());
    batchesReturned.increment(done.batchesReturned());
    bytesReturned.increment(done.bytesReturned());
    aggregationPlans.increment(done.aggregationPlans());
    selectionPlans.increment(done.selectionPlans());
  }
}
