package io.arrowraft.runtime;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * A view of a shared event loop that routes the failures of its tasks to one component, the owner.
 * A failed task may leave the owner's in-memory state inconsistent, so the owner must either stop
 * or recover from disk. Other users of the loop are unaffected.
 */
public final class OwnedLoop implements EventLoop {
  private final EventLoop shared;
  private final Consumer<RuntimeException> onFailure;

  /**
   * Creates a view of {@code shared}.
   *
   * @param onFailure runs on the loop when a task fails. It must bring the owner into a consistent
   *     state even though the task did not finish, and must rethrow failures that the owner cannot
   *     handle
   */
  public OwnedLoop(EventLoop shared, Consumer<RuntimeException> onFailure) {
    this.shared = shared;
    this.onFailure = onFailure;
  }

  /** Runs a task immediately with the owner's failure handling. Must be called on the loop. */
  public void guard(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException failure) {
      onFailure.accept(failure);
    } catch (StackOverflowError deep) {
      onFailure.accept(new IllegalStateException("A task overflowed the stack", deep));
    }
  }

  @Override
  public String name() {
    return shared.name();
  }

  @Override
  public void execute(Runnable task) {
    shared.execute(() -> guard(task));
  }

  @Override
  public void executeLazily(Runnable task) {
    shared.executeLazily(() -> guard(task));
  }

  @Override
  public Timer schedule(Duration delay, Runnable task) {
    return shared.schedule(delay, () -> guard(task));
  }

  @Override
  public boolean inLoop() {
    return shared.inLoop();
  }
}
