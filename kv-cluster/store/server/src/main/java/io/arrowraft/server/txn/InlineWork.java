package io.arrowraft.server.txn;

import io.arrowraft.runtime.TimeSource;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.storage.engine.EngineSnapshot;
import io.arrowraft.storage.engine.WouldBlockException;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs short requests on the thread that has received them, because waking a worker costs more than
 * reading cached data. A thread spends at most half of its time on this, so that further load goes
 * to the workers and uses more cores. Thread-safe.
 */
final class InlineWork {
  private static final long WINDOW_NANOS = 20_000_000;

  private static final class Window {
    private long beginNanos;
    private long spentNanos;
  }

  private static final ThreadLocal<Window> WINDOWS = ThreadLocal.withInitial(Window::new);

  private final TimeSource time;

  InlineWork(TimeSource time) {
    this.time = time;
  }

  /**
   * Runs work on a non-blocking view of a snapshot, which stays open.
   *
   * @return false if the work did not start or did not finish, so that a worker must repeat it
   */
  boolean run(RegionSnapshot snapshot, Consumer<RegionSnapshot> work) {
    Window window = WINDOWS.get();
    long beginNanos = time.nanos();
    if (Math.abs(beginNanos - window.beginNanos) > WINDOW_NANOS) {
      window.beginNanos = beginNanos;
      window.spentNanos = 0;
    }
    Optional<EngineSnapshot> cached =
        window.spentNanos < WINDOW_NANOS / 2 ? snapshot.data().nonBlocking() : Optional.empty();
    if (cached.isEmpty()) {
      return false;
    }
    try (EngineSnapshot data = cached.get()) {
      work.accept(snapshot.withData(data));
      return true;
    } catch (WouldBlockException notCached) {
      return false;
    } finally {
      window.spentNanos += time.nanos() - beginNanos;
    }
  }
}
