package io.arrowraft.sql.replicate.copy;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.stage.TableStage;
import io.arrowraft.sql.replicate.schema.SourceSchemas;
import io.arrowraft.sql.replicate.source.SourcePosition;
import io.arrowraft.sql.replicate.source.SourceSnapshot;
import io.arrowraft.table.TableName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Copies groups of tables from one snapshot, in the background. */
public final class CopyRound implements AutoCloseable {
  private static final Duration STOP_TIMEOUT = Duration.ofMinutes(1);

  /**
   * The copies of tables that are valid only together.
   *
   * @param readAt a position after their definitions were read, which may have been changed by any
   *     statement up to it
   */
  public record Group(List<CopiedTable> tables, SourcePosition snapshot, SourcePosition readAt) {}

  private final AsyncClient client;
  private final ExecutorService threads = Executors.newCachedThreadPool(CopyRound::daemon);
  private final Queue<Group> finished = new ConcurrentLinkedQueue<>();
  private final Queue<TableStage> stages = new ConcurrentLinkedQueue<>();
  private final CompletableFuture<Void> done = new CompletableFuture<>();
  private final AtomicLong rowsDone = new AtomicLong();
  private final Queue<Map<String, Long>> waiting;
  private final long rowsExpected;
  private volatile SourceSnapshot snapshot;

  /** Opens the snapshot of a round. */
  public interface Opener {
    SourceSnapshot open() throws InterruptedException;
  }

  /**
   * @param groups the estimated number of rows of each table of each group
   */
  public CopyRound(
      AsyncClient client,
      SourceSchemas schemas,
      String namespace,
      List<Map<String, Long>> groups,
      int parallelism,
      Opener opener) {
    this.client = client;
    this.waiting = new ConcurrentLinkedQueue<>(groups);
    this.rowsExpected =
        groups.stream().flatMap(group -> group.values().stream()).mapToLong(Long::longValue).sum();
    start(
        () -> {
          snapshot = opener.open();
          TableCopier copier =
              new TableCopier(client, schemas, snapshot, threads, parallelism, rowsDone);
          AtomicInteger running = new AtomicInteger(parallelism);
          for (int i = 0; i < parallelism; i++) {
            start(
                () -> {
                  for (Map<String, Long> group;
                      !done.isDone() && (group = waiting.poll()) != null; ) {
                    finished.add(copy(copier, namespace, group));
                  }
                  if (running.decrementAndGet() == 0) {
                    done.complete(null);
                  }
                  return null;
                });
          }
          return null;
        });
  }

  private static Thread daemon(Runnable task) {
    Thread thread = new Thread(task, "replicate-copy");
    thread.setDaemon(true);
    return thread;
  }

  private void start(Callable<?> task) {
    threads.execute(
        () -> {
          try {
            task.call();
          } catch (Exception | Error failure) {
            done.completeExceptionally(failure);
          }
        });
  }

  private Group copy(TableCopier copier, String namespace, Map<String, Long> group) {
    List<CopiedTable> tables = new ArrayList<>();
    group.forEach(
        (name, rows) -> {
          CopiedTable copied = copier.copy(new TableName(namespace, name), rows);
          Optional.ofNullable(copied.stage()).ifPresent(stages::add);
          tables.add(copied);
        });
    return new Group(
        tables,
        snapshot.position(),
        snapshot.read(server -> server.positionLike(snapshot.position())));
  }

  /**
   * Passes the finished groups that were read at or before a position to an action, and then
   * releases their stages.
   *
   * @return whether the round has ended. If it has failed, the failure is thrown instead
   */
  public boolean poll(SourcePosition reached, Consumer<Group> action) {
    boolean ended = done.isDone();
    while (!finished.isEmpty() && reached.contains(finished.element().readAt())) {
      Group group = finished.remove();
      action.accept(group);
      group.tables().stream()
          .map(CopiedTable::stage)
          .filter(stages::remove)
          .forEach(stage -> client.await(stage.release()));
    }
    if (!ended || !finished.isEmpty()) {
      return false;
    }
    client.await(done);
    return true;
  }

  public long rowsDone() {
    return rowsDone.get();
  }

  public long rowsExpected() {
    return rowsExpected;
  }

  /** Stops the round, and discards the copies that were not kept. */
  @Override
  public void close() {
    done.cancel(false);
    threads.shutdownNow();
    closeSnapshot();
    try {
      threads.awaitTermination(STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
    // It may have been opened in the meantime.
    closeSnapshot();
    stages.forEach(TableStage::release);
  }

  private void closeSnapshot() {
    if (snapshot != null) {
      snapshot.close();
    }
  }
}
