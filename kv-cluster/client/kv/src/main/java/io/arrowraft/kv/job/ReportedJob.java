package io.arrowraft.kv.job;

import io.arrowraft.keys.Timestamp;
import io.arrowraft.pd.client.PdClient;
import io.arrowraft.pd.client.PdException;
import io.arrowraft.proto.pd.JobReport;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.Timer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the progress of a job in the background until it ends. Reporting never delays or fails
 * the job, and a job that ends before its first report sends nothing. Thread-safe.
 *
 * <pre>{@code
 * ReportedJob job = client.reportJob("backup", "s3://bucket/shop", "regions");
 * job.progress(40, 1200);
 * job.end(true);
 * }</pre>
 */
public final class ReportedJob {
  private static final Logger LOG = LoggerFactory.getLogger(ReportedJob.class);
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  /** Keeps a subject within the protocol's limit for names, in any encoding. */
  private static final int SUBJECT_CHARACTERS_MAX = 160;

  private final PdClient pd;
  private final EventLoop loop;
  private final TimeSource time;
  private final long startNanos;

  // Guarded by this.
  private final JobReport.Builder report;
  private Timer next;

  /**
   * Starts reporting.
   *
   * @param subject what the job works on; must contain no keys and no credentials
   * @param unit what the progress counts, in the plural; {@code bytes} is formatted as a size
   */
  public ReportedJob(
      PdClient pd, EventLoop loop, TimeSource time, String kind, String subject, String unit) {
    this.pd = pd;
    this.loop = loop;
    this.time = time;
    this.startNanos = time.nanos();
    this.report =
        JobReport.newBuilder()
            .setKind(kind)
            .setSubject(subject.substring(0, Math.min(subject.length(), SUBJECT_CHARACTERS_MAX)))
            .setUnit(unit);
    scheduleReport();
  }

  /**
   * Sets the progress that the next report contains.
   *
   * @param total 0 if unknown
   */
  public synchronized void progress(long done, long total) {
    report.setDone(done).setTotal(total);
  }

  /** Declares that the size of a table, which other processes write, is the job's progress. */
  public synchronized ReportedJob measuredByTable(long tableId) {
    report.setTableId(tableId);
    return this;
  }

  /** Ends the job when {@code work} completes, and returns {@code work}. */
  public <T> CompletableFuture<T> endingWith(CompletableFuture<T> work) {
    work.whenComplete((result, failure) -> end(failure == null));
    return work;
  }

  /**
   * Stops reporting. Idempotent.
   *
   * @return completes when the final report has been sent or has failed; never fails. A process
   *     that is about to close its client can wait for it
   */
  public CompletableFuture<Void> end(boolean succeeded) {
    synchronized (this) {
      boolean running = isRunning();
      if (running) {
        next.cancel();
        report.setState(succeeded ? JobReport.State.FINISHED : JobReport.State.FAILED);
      }
      if (!running || report.getId() == 0) {
        return CompletableFuture.completedFuture(null);
      }
    }
    return send().handle((sent, failure) -> log(failure));
  }

  private synchronized boolean isRunning() {
    return report.getState() == JobReport.State.RUNNING;
  }

  private synchronized void scheduleReport() {
    if (isRunning()) {
      next = loop.schedule(INTERVAL, this::reportPeriodically);
    }
  }

  private void reportPeriodically() {
    identify()
        .thenCompose(identified -> send())
        .whenComplete(
            (sent, failure) -> {
              log(failure);
              if (!(Async.cause(failure) instanceof PdException error
                  && error.code() == PdException.Code.CLOSED)) {
                scheduleReport();
              }
            });
  }

  private CompletableFuture<Void> identify() {
    return current().getId() != 0
        ? CompletableFuture.completedFuture(null)
        : pd.timestamp().thenAccept(this::setId);
  }

  private synchronized void setId(Timestamp id) {
    report.setId(id.value());
  }

  private CompletableFuture<Void> send() {
    return pd.reportJob(current());
  }

  private synchronized JobReport current() {
    return report.setElapsedMillis((time.nanos() - startNanos) / 1_000_000).build();
  }

  private static Void log(Throwable failure) {
    if (failure != null) {
      LOG.debug("Failed to report the progress of a job", failure);
    }
    return null;
  }
}
