package io.arrowraft.runtime.rpc;

import java.util.ArrayList;
import java.util.List;

/**
 * A one-shot event, such as the end of a call, that runs registered callbacks when it fires.
 * Thread-safe.
 */
public final class CallbackLatch {
  private final List<Runnable> actions = new ArrayList<>(1);
  private boolean open;

  /** Runs {@code action} when the latch opens, or immediately if it is already open. */
  public void whenOpen(Runnable action) {
    synchronized (this) {
      if (!open) {
        actions.add(action);
        return;
      }
    }
    action.run();
  }

  /** Opens the latch and runs the registered actions. Idempotent. */
  public void open() {
    List<Runnable> due;
    synchronized (this) {
      open = true;
      due = List.copyOf(actions);
      actions.clear();
    }
    due.forEach(Runnable::run);
  }

  public synchronized boolean isOpen() {
    return open;
  }

  /** Returns the number of actions that are waiting for the latch to open. */
  public synchronized int waiting() {
    return actions.size();
  }
}
