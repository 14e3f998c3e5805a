package io.arrowraft.server.consistency;

import io.arrowraft.raft.log.LogStore;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.server.region.RegionErrorException;
import io.arrowraft.server.replica.ReplicaHost;
import io.arrowraft.storage.engine.EngineException;
import io.arrowraft.storage.engine.EnginePressure;
import io.arrowraft.storage.engine.EngineSnapshot;
import io.micrometer.core.instrument.Counter;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.RejectedExecutionException;

/**
 * Hashes regions for background consistency checks. It processes one region at a time in small
 * pieces, at no more than the configured rate, and pauses while the store is busy. Engine snapshots
 * are held for a limited time because they pin old data on disk. Confined to the control loop; the
 * pieces are read on a worker.
 */
final class BackgroundHasher {
  /** Maximum number of queued regions, each of which holds an engine snapshot. */
  private static final int WAITING_MAX = 8;

  /** Maximum time to hold an engine snapshot, even if hashing has not finished. */
  static final Duration SNAPSHOT_HOLD_MAX = Duration.ofMinutes(10);

  private static final long PIECE_BYTES_MAX = 1L << 20;
  private static final int PIECES_PER_SECOND_MIN = 8;
  private static final Duration BUSY_PAUSE = Duration.ofSeconds(1);

  /**
   * Number of level-0 files that indicates a compaction backlog. Writes are also throttled at this
   * point.
   */
  private static final int LEVEL0_FILES_BUSY = 20;

  private static final int FULL_BUFFERS_BUSY = 3;
  private static final long PENDING_ENTRIES_BUSY = 4_096;
  private static final double LOG_STRAIN_BUSY = 0.5;

  /** Receives the outcome of hashing a region. May be called from any thread. */
  interface Listener {
    void hashed(long regionId, long index, long hash);

    void skipped(long regionId, long index, String reason);

    void unreadable(long regionId, EngineException failure);
  }

  private final ReplicaHost<?> host;
  private final EventLoop loop;
  private final LogStore logs;
  private final ConsistencyCheckRate pace;
  private final Listener listener;
  private final Counter bytes;
  private final Counter pauses;
  private final ArrayDeque<Job> waiting = new ArrayDeque<>();
  private Job current;
  private boolean closed;

  /** A task that hashes one region. */
  private static final class Job {
    private final long regionId;
    private final long index;
    private final long sinceNanos;
    private EngineSnapshot data;
    private RegionHasher hasher;

    private Job(long regionId, long index, long sinceNanos, EngineSnapshot data) {
      this.regionId = regionId;
      this.index = index;
      this.sinceNanos = sinceNanos;
      this.data = data;
    }

    /** Hashes one piece and returns whether more data remains. */
    private synchronized boolean step(long bytesMax) {
      if (data == null) {
        return false;
      }
      if (hasher == null) {
        hasher = RegionHasher.open(data, regionId);
      }
      return hasher.step(bytesMax);
    }

    private synchronized boolean isClosed() {
      return data == null;
    }

    private synchronized long hash() {
      return hasher.result().hash();
    }

    private synchronized long bytes() {
      return hasher == null ? 0 : hasher.bytes();
    }

    private synchronized void close() {
      if (hasher != null) {
        hasher.close();
      }
      if (data != null) {
        data.close();
        data = null;
      }
    }
  }

  /**
   * Creates a hasher.
   *
   * @param loop the control loop
   */
  BackgroundHasher(
      ReplicaHost<?> host,
      EventLoop loop,
      LogStore logs,
      ConsistencyCheckRate pace,
      Listener listener) {
    this.host = host;
    this.loop = loop;
    this.logs = logs;
    this.pace = pace;
    this.listener = listener;
    this.bytes =
        Counter.builder("arrowraft_store_consistency_hashed_bytes_total")
            .description("Bytes hashed by background consistency checks")
            .register(host.environment().meters());
    this.pauses =
        Counter.builder("arrowraft_store_consistency_pauses_total")
            .description(
                "Number of times that background consistency hashing paused because the store was"
                    + " busy")
            .register(host.environment().meters());
  }

  /** Queues a region and takes ownership of the snapshot. May be called from any thread. */
  void submit(long regionId, long index, EngineSnapshot data) {
    Job job = new Job(regionId, index, now(), data);
    loop.execute(
        () -> {
          if (closed || waiting.size() >= WAITING_MAX) {
            abort(job, "too many regions are queued");
          } else {
            waiting.addLast(job);
            next();
          }
        });
  }

  private void abort(Job job, String reason) {
    job.close();
    listener.skipped(job.regionId, job.index, reason);
  }

  private void next() {
    while (current == null && !waiting.isEmpty()) {
      current = waiting.removeFirst();
      proceed(current);
    }
  }

  private void proceed(Job job) {
    if (closed || job != current) {
      return;
    }
    if (now() - job.sinceNanos > SNAPSHOT_HOLD_MAX.toNanos()) {
      end();
      abort(job, "hashing timed out");
      return;
    }
    try {
      host.workers().execute(() -> work(job));
    } catch (RejectedExecutionException full) {
      pause(job);
    }
  }

  private void end() {
    current = null;
    loop.execute(this::next);
  }

  private void pause(Job job) {
    pauses.increment();
    loop.schedule(BUSY_PAUSE, () -> proceed(job));
  }

  /** Hashes the next piece of a region. Runs on a worker. */
  private void work(Job job) {
    long before = job.bytes();
    long begunNanos = now();
    boolean more;
    try {
      if (isBusy()) {
        loop.execute(() -> pause(job));
        return;
      }
      more = job.step(Math.min(PIECE_BYTES_MAX, pace.bytesPerSecond() / PIECES_PER_SECOND_MIN + 1));
    } catch (EngineException failure) {
      job.close();
      listener.unreadable(job.regionId, failure);
      loop.execute(this::end);
      return;
    } catch (RegionErrorException unavailable) {
      loop.execute(this::end);
      abort(job, "the replica is not available on this store");
      return;
    }
    long hashed = job.bytes() - before;
    bytes.increment(hashed);
    if (more) {
      long restNanos = pace.timeFor(hashed).toNanos() - (now() - begunNanos);
      loop.schedule(Duration.ofNanos(Math.max(0, restNanos)), () -> proceed(job));
    } else {
      if (!job.isClosed()) {
        listener.hashed(job.regionId, job.index, job.hash());
        job.close();
      }
      loop.schedule(pace.timeFor(hashed), this::end);
    }
  }

  /** Returns whether the store has a backlog of foreground work. */
  private boolean isBusy() {
    EnginePressure pressure = host.engine().pressure();
    return pressure.writesStopped()
        || pressure.level0Files() >= LEVEL0_FILES_BUSY
        || pressure.fullBuffers() >= FULL_BUFFERS_BUSY
        || host.meters().apply().pending() >= PENDING_ENTRIES_BUSY
        || logs.writePressure() >= LOG_STRAIN_BUSY;
  }

  /**
   * Releases all engine snapshots. If a piece of a region is being hashed, waits only for that
   * piece.
   */
  void close() {
    loop.execute(
        () -> {
          closed = true;
          waiting.forEach(Job::close);
          waiting.clear();
          if (current != null) {
            current.close();
          }
        });
  }

  private long now() {
    return host.environment().time().nanos();
  }
}
