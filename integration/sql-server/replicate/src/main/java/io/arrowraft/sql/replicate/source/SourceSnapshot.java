package io.arrowraft.sql.replicate.source;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/** Several connections that read the source at the same binlog position. */
public final class SourceSnapshot implements AutoCloseable {
  private static final Duration TURN_TIMEOUT = Duration.ofDays(1);

  private final List<SourceServer> connections = new CopyOnWriteArrayList<>();
  private final BlockingQueue<SourceServer> idle;
  private SourcePosition position;

  private SourceSnapshot(int size) {
    this.idle = new ArrayBlockingQueue<>(size, true);
  }

  /**
   * Opens a snapshot under a global read lock, which is held for one round trip per connection.
   *
   * @param like determines the form of the position
   */
  public static SourceSnapshot open(
      SourceAddress address, int size, SourcePosition like, Consumer<String> notes)
      throws InterruptedException {
    SourceSnapshot snapshot = new SourceSnapshot(size);
    try {
      for (int i = 0; i < size; i++) {
        SourceServer reader = new SourceServer(address);
        snapshot.connections.add(reader);
        reader.query("SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ");
        reader.query(
            reader.isMariaDb() ? "SET max_statement_time = 0" : "SET max_execution_time = 0");
      }
      SourcePosition locked =
          new GlobalReadLock(address, notes)
              .run(
                  lock -> {
                    snapshot.connections.forEach(
                        reader ->
                            reader.query("START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY"));
                    return lock.positionLike(like);
                  });
      snapshot.connections.forEach(reader -> reader.query("SAVEPOINT unlocked"));
      snapshot.idle.addAll(snapshot.connections);
      snapshot.position = locked;
      return snapshot;
    } finally {
      if (snapshot.position == null) {
        snapshot.close();
      }
    }
  }

  public SourcePosition position() {
    return position;
  }

  /** Runs a function with the next free connection. */
  public <T> T read(Function<SourceServer, T> work) {
    SourceServer reader;
    try {
      reader = idle.poll(TURN_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new CancellationException("The snapshot was closed");
    }
    if (reader == null) {
      throw new SourceException("Timed out waiting for a connection to the source", null);
    }
    try {
      return work.apply(reader);
    } finally {
      try {
        // Releases the metadata locks, for which DDL would wait, and writers behind it.
        reader.query("ROLLBACK TO SAVEPOINT unlocked");
      } finally {
        idle.add(reader);
      }
    }
  }

  @Override
  public void close() {
    connections.forEach(SourceServer::close);
  }
}
