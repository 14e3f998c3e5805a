package io.arrowraft.kv.batch;

import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Holds the queue of unsent requests for one store and the stream that they are sent on. */
final class BatchLane {
  static final int SWEEP_MILLIS = 50;

  private final String address;
  private final RpcClient direct;
  private final EventLoop loop;
  private final TimeSource time;
  private final BatchMeters meters;
  private final BatchQueue waiting = new BatchQueue();
  private BatchStream stream;

  /** Streams on earlier routes, which stay open until their requests have completed. */
  private final List<BatchStream> draining = new ArrayList<>();

  private boolean flushScheduled;
  private boolean sweepQueued;
  private boolean batchingUnsupported;

  BatchLane(String address, RpcClient direct, EventLoop loop, TimeSource time, BatchMeters meters) {
    this.address = address;
    this.direct = direct;
    this.loop = loop;
    this.time = time;
    this.meters = meters;
  }

  void enqueue(BatchEntry entry) {
    if (batchingUnsupported) {
      entry.sendUnary().run();
      return;
    }
    if (waiting.isFull()) {
      if (!waiting.isOverloaded(time.nanos())) {
        rejectOverloaded(entry);
        return;
      }
      rejectOverloaded(waiting.oldest());
    }
    waiting.add(entry);
    scheduleFlush();
    sweepLater();
  }

  private static void rejectOverloaded(BatchEntry entry) {
    entry
        .onFailure()
        .accept(
            RpcException.notSent(
                entry.describe() + ": too many requests are queued for the connection"));
  }

  /**
   * Schedules the queue to be sent after the tasks already on the event loop have run, so that
   * requests from those tasks join the same batch.
   */
  private void scheduleFlush() {
    if (!flushScheduled) {
      flushScheduled = true;
      loop.execute(
          () -> {
            flushScheduled = false;
            flush();
          });
    }
  }

  private void flush() {
    if (waiting.isEmpty()) {
      return;
    }
    if (stream != null && stream.isSuperseded()) {
      draining.add(stream);
      stream = null;
    }
    if (stream == null) {
      meters.streams().increment();
      stream = new BatchStream(loop, meters, new StreamEvents());
      stream.open(direct, address);
    }
    // Opening the stream may have failed immediately, which also fails the queued requests.
    if (stream != null) {
      stream.sendFrom(waiting, time.nanos());
    }
  }

  private void sweepLater() {
    if (!sweepQueued) {
      sweepQueued = true;
      loop.schedule(Duration.ofMillis(SWEEP_MILLIS), this::sweep);
    }
  }

  /** Fails the requests whose deadline has expired. */
  private void sweep() {
    sweepQueued = false;
    long now = time.nanos();
    waiting.takeExpired(now).forEach(this::failExpired);
    boolean more = stream != null && stream.sweep(now);
    for (BatchStream old : List.copyOf(draining)) {
      if (!old.sweep(now)) {
        draining.remove(old);
        old.close(new RpcException(RpcStatus.CANCELLED, "the route has changed"));
      }
    }
    if (more || !waiting.isEmpty() || !draining.isEmpty()) {
      sweepLater();
    }
  }

  private void failExpired(BatchEntry late) {
    if (waiting.hasMovedSince(late)) {
      rejectOverloaded(late);
      return;
    }
    // Report the store as unreached, so that the caller retries on a different store.
    late.onFailure()
        .accept(
            RpcException.unreached(
                late.describe() + ": timed out waiting for the connection to become writable",
                null));
  }

  void close() {
    RpcException closed = new RpcException(RpcStatus.CANCELLED, "the RPC client is closed");
    BatchStream last = stream;
    stream = null;
    if (last != null) {
      last.close(closed);
    }
    List.copyOf(draining).forEach(old -> old.close(closed));
    failWaiting(closed);
  }

  private void failWaiting(RpcException failure) {
    // Drain the queue first: a failure callback may enqueue a retry, which must go to the next
    // stream.
    waiting.takeAll().forEach(entry -> entry.onFailure().accept(failure));
  }

  /** Handles the events of the lane's stream. */
  private final class StreamEvents implements BatchStream.Events {
    @Override
    public void ready() {
      flush();
    }

    @Override
    public void broken(BatchStream which, RpcException failure) {
      if (stream != which) {
        return;
      }
      stream = null;
      if (failure.status() == RpcStatus.UNIMPLEMENTED) {
        batchingUnsupported = true;
        waiting.takeAll().forEach(entry -> entry.sendUnary().run());
      } else if (failure.isUnreached()) {
        failWaiting(failure);
      } else if (!which.hasBeenReady()) {
        failWaiting(
            RpcException.unreached(
                "cannot open a stream to " + address + ": " + failure.getMessage(), failure));
      } else {
        // Send the queued requests on a new stream, which fails them if the store is down.
        scheduleFlush();
      }
    }

    @Override
    public void closedGracefully(BatchStream which) {
      if (stream == which) {
        stream = null;
        scheduleFlush();
      }
    }
  }
}
