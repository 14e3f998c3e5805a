package io.arrowraft.simulation.cluster;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.coprocessor.read.TableReaders;
import io.arrowraft.coprocessor.read.WaitStrategy;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.simulation.workload.table.CoprocessorWorkload;
import io.arrowraft.simulation.world.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;

/**
 * Simulates a thread for blocking application code: the simulation continues while the code waits.
 *
 * <p>There is only one such thread, so tasks run one at a time. A task fails, or does not start, if
 * its client's process has stopped; otherwise it would block the queued tasks until it timed out.
 */
final class SimulatedReaderThread implements CoprocessorWorkload.Readers, WaitStrategy, TimeSource {
  private final SimulatedWorld world;
  private final Predicate<AsyncClient> lives;
  private final BufferAllocator allocator = new RootAllocator();
  private final Deque<Runnable> tasks = new ArrayDeque<>();
  private Optional<AsyncClient> running = Optional.empty();

  /**
   * Creates the simulated thread.
   *
   * @param lives tests whether a client's process is still running
   */
  SimulatedReaderThread(SimulatedWorld world, Predicate<AsyncClient> lives) {
    this.world = world;
    this.lives = lives;
  }

  @Override
  public <T> CompletableFuture<T> run(AsyncClient client, Function<TableReaders, T> program) {
    CompletableFuture<T> result = new CompletableFuture<>();
    tasks.add(
        () -> {
          running = Optional.of(client);
          try {
            requireAlive();
            result.complete(
                program.apply(new TableReaders(client.coprocessor(), this, this, allocator)));
          } catch (RuntimeException failure) {
            result.completeExceptionally(failure);
          }
          running = Optional.empty();
        });
    // Never run inside the caller's task, which would block its event loop.
    runNextLater();
    return result;
  }

  /** Runs one task per event, so that the simulation can check its stop condition between tasks. */
  private void runNextLater() {
    world.at(
        Duration.ZERO,
        () -> {
          if (running.isEmpty() && !tasks.isEmpty()) {
            tasks.remove().run();
            runNextLater();
          }
        });
  }

  @Override
  public <T> T await(
      CompletionStage<T> stage, Duration bound, Supplier<? extends RuntimeException> onTimeout) {
    CompletableFuture<T> result = stage.toCompletableFuture();
    if (!runUntil(result::isDone, bound)) {
      throw onTimeout.get();
    }
    try {
      return result.join();
    } catch (CompletionException failed) {
      if (Async.cause(failed) instanceof RuntimeException unchecked) {
        throw unchecked;
      }
      throw failed;
    }
  }

  @Override
  public void until(BooleanSupplier arrived, Object monitor, Duration bound) {
    runUntil(arrived, bound);
  }

  private boolean runUntil(BooleanSupplier arrived, Duration bound) {
    boolean inTime = world.runUntil(() -> arrived.getAsBoolean() || !isAlive(), bound);
    requireAlive();
    return inTime;
  }

  private boolean isAlive() {
    return running.filter(lives).isPresent();
  }

  private void requireAlive() {
    if (!isAlive()) {
      throw new IllegalStateException("the client process that submitted this task has stopped");
    }
  }

  @Override
  public long nanos() {
    return world.nowNanos();
  }

  @Override
  public long wallMillis() {
    return world.wallMillis();
  }
}
