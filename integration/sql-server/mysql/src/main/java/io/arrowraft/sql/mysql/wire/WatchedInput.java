package io.arrowraft.sql.mysql.wire;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.Executor;

/**
 * The input of a socket, which a second thread reads while the connection's thread runs a long
 * statement. A blocking socket reports that its peer has closed it only to a reader. Data that
 * arrives in the meantime is kept for the connection's thread. Thread-safe.
 */
final class WatchedInput extends InputStream {
  private static final int CHUNK_BYTES = 1_024;

  /** A client that pipelines more than this is not watched until its statement completes. */
  private static final int QUEUED_BYTES_MAX = 64 * 1_024;

  private final InputStream socket;
  private final Runnable onClosed;

  // The following fields are guarded by this object.
  private final Queue<ByteBuffer> queued = new ArrayDeque<>();
  private int queuedBytes;
  private boolean busy;
  private boolean busyAtLastCheck;
  private boolean readingAhead;

  WatchedInput(InputStream socket, Runnable onClosed) {
    this.socket = socket;
    this.onClosed = onClosed;
  }

  /** Marks the period of a command, in which the connection's thread does not read. */
  synchronized void setBusy(boolean value) {
    busy = value;
    busyAtLastCheck = false;
  }

  /** Starts reading ahead if the current command was already running at the previous call. */
  synchronized void check(Executor threads) {
    if (busyAtLastCheck && !readingAhead && queuedBytes < QUEUED_BYTES_MAX) {
      threads.execute(this::readAhead);
      readingAhead = true;
    }
    busyAtLastCheck = busy;
  }

  private void readAhead() {
    byte[] chunk = new byte[CHUNK_BYTES];
    int length;
    try {
      length = socket.read(chunk);
    } catch (IOException | RuntimeException broken) {
      length = -1;
    }
    if (length < 0) {
      onClosed.run();
    }
    synchronized (this) {
      if (length > 0) {
        queued.add(ByteBuffer.wrap(Arrays.copyOf(chunk, length)));
        queuedBytes += length;
      }
      readingAhead = false;
      notifyAll();
    }
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    int taken = takeQueued(target, offset, length);
    return taken > 0 ? taken : socket.read(target, offset, length);
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  private synchronized int takeQueued(byte[] target, int offset, int length) throws IOException {
    try {
      // The deadline of the socket also ends this wait.
      while (readingAhead && queued.isEmpty()) {
        wait();
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
    ByteBuffer first = queued.peek();
    if (first == null) {
      return 0;
    }
    int taken = Math.min(length, first.remaining());
    first.get(target, offset, taken);
    queuedBytes -= taken;
    if (!first.hasRemaining()) {
      queued.remove();
    }
    return taken;
  }
}
