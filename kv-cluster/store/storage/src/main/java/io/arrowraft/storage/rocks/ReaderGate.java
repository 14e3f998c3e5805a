package io.arrowraft.storage.rocks;

import io.arrowraft.storage.engine.EngineException;
import java.time.Duration;

/**
 * Counts the users of a native handle and releases the handle once the gate is closed and the last
 * user has left. A closed gate rejects new users, so the handle is never used after release.
 */
final class ReaderGate {
  private final String guarded;
  private final Runnable release;
  private long users;
  private boolean closed;
  private boolean released;

  ReaderGate(String guarded, Runnable release) {
    this.guarded = guarded;
    this.release = release;
  }

  /** Registers a user; every call is matched by one {@link #leave()}. */
  synchronized void enter() {
    if (closed) {
      throw new EngineException(
          EngineException.Kind.CLOSED, "Cannot use " + guarded + ": it is closed");
    }
    users++;
  }

  void leave() {
    boolean last;
    synchronized (this) {
      if (users <= 0) {
        throw new IllegalStateException("leave() was called more often than enter() on " + guarded);
      }
      users--;
      last = closed && users == 0;
    }
    if (last) {
      releaseOnce();
    }
  }

  /** Rejects new users and releases the handle now or when the last user leaves. Idempotent. */
  void close() {
    boolean last;
    synchronized (this) {
      closed = true;
      last = users == 0;
    }
    if (last) {
      releaseOnce();
    }
  }

  /**
   * Waits until the handle is released or the timeout expires.
   *
   * @return the number of remaining users; 0 if the handle was released
   */
  synchronized long awaitReleased(Duration deadline) throws InterruptedException {
    long end = System.nanoTime() + deadline.toNanos();
    while (!released) {
      long left = end - System.nanoTime();
      if (left <= 0) {
        return Math.max(1, users);
      }
      wait(Math.max(1, left / 1_000_000));
    }
    return 0;
  }

  private void releaseOnce() {
    synchronized (this) {
      if (released) {
        return;
      }
      // Set first, so that a release that fails halfway is not repeated.
      released = true;
      try {
        release.run();
      } finally {
        notifyAll();
      }
    }
  }
}
