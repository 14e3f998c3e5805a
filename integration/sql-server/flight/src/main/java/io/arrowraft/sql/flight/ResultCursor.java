package io.arrowraft.sql.flight;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.arrow.vector.ipc.message.ArrowRecordBatch;
import org.apache.arrow.vector.types.pojo.Schema;

/**
 * A queue of batches between a query and the call that sends its result. {@link #fetch} and {@link
 * #stop} use the query and require the session's lock. The other methods do not, so that a buffered
 * result can be read while the session runs another statement.
 */
final class ResultCursor {
  private final ByteString handle = Handles.next();
  private final AtomicBoolean hasReader = new AtomicBoolean();
  private final ResultBatches source;

  // Guarded by this object's monitor.
  private final Queue<ArrowRecordBatch> buffered = new ArrayDeque<>();
  private long bufferedBytes;
  private long lastProgressNanos = System.nanoTime();
  private RuntimeException failure;
  private boolean running = true;
  private boolean fetching;

  ResultCursor(ResultBatches source) {
    this.source = source;
  }

  ByteString handle() {
    return handle;
  }

  Schema schema() {
    return source.schema();
  }

  /** Returns true only for the first caller. */
  boolean startReading() {
    return hasReader.compareAndSet(false, true);
  }

  /** Appends the query's next batches to the queue, and returns whether there can be more. */
  boolean fetch() {
    boolean more = false;
    try {
      more = startFetching() && source.next(this::append);
    } catch (RuntimeException error) {
      discard(error);
    } finally {
      finishFetching();
    }
    if (!more) {
      stop();
    }
    return more;
  }

  private synchronized boolean startFetching() {
    fetching = running && failure == null;
    return fetching;
  }

  private synchronized void finishFetching() {
    fetching = false;
    lastProgressNanos = System.nanoTime();
  }

  private synchronized void append(ArrowRecordBatch batch) {
    if (failure != null) {
      batch.close();
      return;
    }
    buffered.add(batch);
    bufferedBytes += batch.computeBodyLength();
  }

  /** Closes the query. */
  void stop() {
    if (!isRunning()) {
      return;
    }
    try {
      source.close();
    } catch (RuntimeException error) {
      discard(error);
    }
    synchronized (this) {
      running = false;
    }
  }

  /** Frees the buffered batches. The reader receives the first such reason instead of them. */
  synchronized void discard(RuntimeException reason) {
    if (failure == null) {
      failure = reason;
    }
    buffered.forEach(ArrowRecordBatch::close);
    buffered.clear();
    bufferedBytes = 0;
  }

  /** Returns the next buffered batch, which the caller must close, or null if there is none. */
  synchronized ArrowRecordBatch poll() {
    checkNotFailed();
    lastProgressNanos = System.nanoTime();
    ArrowRecordBatch batch = buffered.poll();
    if (batch != null) {
      bufferedBytes -= batch.computeBodyLength();
    }
    return batch;
  }

  synchronized void checkNotFailed() {
    if (failure != null) {
      throw failure;
    }
  }

  /** Returns whether all batches were polled without a failure. */
  synchronized boolean isComplete() {
    return failure == null && !running && buffered.isEmpty();
  }

  synchronized boolean needsFetch() {
    return failure == null && running && buffered.isEmpty();
  }

  synchronized boolean isRunning() {
    return running;
  }

  synchronized boolean isFetching() {
    return fetching;
  }

  synchronized boolean isDiscarded() {
    return failure != null;
  }

  synchronized long bufferedBytes() {
    return bufferedBytes;
  }

  /** Returns how long the result has been waiting for the client. */
  synchronized long unreadNanos() {
    return fetching ? 0 : System.nanoTime() - lastProgressNanos;
  }
}
