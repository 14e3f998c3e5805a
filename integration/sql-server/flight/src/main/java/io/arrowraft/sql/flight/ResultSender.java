package io.arrowraft.sql.flight;

import io.grpc.Context;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.arrow.flight.FlightProducer.ServerStreamListener;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorLoader;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.ipc.message.ArrowRecordBatch;

/**
 * Sends one result, no faster than the client reads it. It needs its own thread, because gRPC
 * reports that a call is writable only after the call's handler has returned.
 */
final class ResultSender implements Runnable {
  private static final int POLL_MILLIS = 100;

  private final Semaphore wakeUp = new Semaphore(0);
  private final FlightSession session;
  private final ResultCursor cursor;
  private final ServerStreamListener call;
  private final BufferAllocator allocator;

  ResultSender(
      FlightSession session,
      ResultCursor cursor,
      ServerStreamListener call,
      BufferAllocator allocator) {
    this.session = session;
    this.cursor = cursor;
    this.call = call;
    this.allocator = allocator;
    call.setOnReadyHandler(wakeUp::release);
    call.setOnCancelHandler(wakeUp::release);
  }

  @Override
  public void run() {
    Throwable failure = null;
    try (VectorSchemaRoot root = VectorSchemaRoot.create(cursor.schema(), allocator)) {
      call.start(root);
      send(root);
    } catch (InterruptedException shutdown) {
      Thread.currentThread().interrupt();
      failure = FlightErrors.cancelled();
    } catch (Exception | Error error) {
      failure = error;
    }
    session.results().remove(cursor);
    if (failure == null) {
      call.completed();
    } else {
      session.cancel(cursor);
      call.error(FlightErrors.translate(failure));
    }
  }

  private void send(VectorSchemaRoot root) throws InterruptedException {
    VectorLoader loader = new VectorLoader(root);
    while (!cursor.isComplete()) {
      awaitWritable();
      try (ArrowRecordBatch batch = cursor.poll()) {
        if (batch == null) {
          session.fetch(cursor);
        } else {
          loader.load(batch);
          call.putNext();
          root.clear();
        }
      }
    }
  }

  /** Waits for the client. The session discards the cursor if that takes too long. */
  private void awaitWritable() throws InterruptedException {
    while (true) {
      if (Context.current().isCancelled()) {
        throw FlightErrors.cancelled();
      }
      cursor.checkNotFailed();
      wakeUp.drainPermits();
      if (call.isReady()) {
        return;
      }
      wakeUp.tryAcquire(POLL_MILLIS, TimeUnit.MILLISECONDS);
    }
  }
}
