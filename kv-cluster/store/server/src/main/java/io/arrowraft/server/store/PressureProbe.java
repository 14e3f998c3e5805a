package io.arrowraft.server.store;

import io.arrowraft.raft.log.LogStore;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.Timer;
import io.arrowraft.runtime.WorkerPool;
import io.arrowraft.server.flow.FlowController;
import io.arrowraft.server.flow.SpaceClass;
import io.arrowraft.storage.engine.DiskOptions;
import io.arrowraft.storage.engine.Engine;
import io.arrowraft.storage.engine.EngineException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically measures engine pressure and free disk space and reports them to the flow
 * controller. Measurements run on a worker because they may block. The timer is confined to the
 * event loop.
 */
final class PressureProbe {
  private static final Logger LOG = LoggerFactory.getLogger(PressureProbe.class);

  /** The disk is measured once per this many engine probes. */
  private static final int PROBES_PER_DISK_CHECK = 4;

  private final Subject subject;
  private final FlowController flow;
  private final LongConsumer spare;
  private final EventLoop loop;
  private final WorkerPool worker;
  private Timer timer;
  private boolean stopped;
  private long probes;

  /**
   * Whether the disk was nearly full at the last measurement. Accessed only by the measuring task,
   * and only one such task runs at a time.
   */
  private boolean lowOnSpace;

  /**
   * The components to measure.
   *
   * @param disk empty if the store has no disk
   */
  record Subject(Engine data, LogStore logs, Optional<DiskSpace> disk, DiskOptions options) {}

  /**
   * Creates the probe.
   *
   * @param spare receives the bytes that can still be written before new data is rejected
   */
  PressureProbe(
      Subject subject, FlowController flow, LongConsumer spare, EventLoop loop, WorkerPool worker) {
    this.subject = subject;
    this.flow = flow;
    this.spare = spare;
    this.loop = loop;
    this.worker = worker;
  }

  void start() {
    loop.execute(this::probe);
  }

  void stop() {
    loop.execute(
        () -> {
          stopped = true;
          if (timer != null) {
            timer.cancel();
          }
        });
  }

  private void probe() {
    if (stopped) {
      return;
    }
    boolean diskToo = probes++ % PROBES_PER_DISK_CHECK == 0;
    try {
      worker.execute(
          () -> {
            try {
              measure(diskToo);
            } finally {
              // Schedule the next probe only after this one finishes, so that probes do not pile up
              // on a stalled disk.
              loop.execute(this::arm);
            }
          });
    } catch (RejectedExecutionException full) {
      arm();
    }
  }

  private void arm() {
    if (!stopped) {
      timer = loop.schedule(flow.limits().probeInterval(), this::probe);
    }
  }

  private void measure(boolean diskToo) {
    try {
      flow.observe(subject.data().pressure(), subject.logs().writePressure());
    } catch (EngineException closing) {
      if (closing.kind() != EngineException.Kind.CLOSED) {
        throw closing;
      }
      return;
    }
    if (diskToo) {
      subject.disk().ifPresent(this::measure);
    }
  }

  private void measure(DiskSpace disk) {
    DiskSpace.Usage usage;
    try {
      usage = disk.measure();
    } catch (UncheckedIOException failure) {
      LOG.warn("Failed to measure free disk space", failure);
      return;
    }
    long low = subject.options().lowSpaceBytes(usage.capacityBytes());
    // Hysteresis: once the disk is considered nearly full, it needs an eighth more free space to
    // recover, which avoids flapping.
    boolean isLow = usage.availableBytes() < (lowOnSpace ? low + low / 8 : low);
    if (isLow != lowOnSpace) {
      lowOnSpace = isLow;
      LOG.atWarn()
          .addKeyValue("available", usage.availableBytes())
          .addKeyValue("bound", low)
          .log(
              isLow
                  ? "Disk is nearly full; rejecting new data"
                  : "Disk space has recovered; accepting new data again");
    }
    spare.accept(Math.max(0, usage.availableBytes() - low));
    // Deletions stop early enough to leave space for the compactions that make them effective.
    boolean critical = usage.availableBytes() < low / 2;
    String remedy =
        critical ? "Drop or truncate a table, wait for garbage collection" : "Delete data";
    flow.observeSpace(
        isLow
            ? "Only %d bytes are left on the disk of this store, and the last %d are reserved for operations that free space. %s, or add a store or a disk."
                .formatted(usage.availableBytes(), low, remedy)
            : "",
        critical ? SpaceClass.DELETION : SpaceClass.DATA);
  }
}
