package io.arrowraft.spark.planner.cluster.connection;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.coprocessor.read.TableReaders;
import io.arrowraft.coprocessor.read.WaitStrategy;
import io.arrowraft.runtime.Durations;
import io.arrowraft.runtime.LruCache;
import io.arrowraft.runtime.threads.Blocking;
import io.arrowraft.runtime.threads.SystemTime;
import io.arrowraft.spark.planner.error.ClusterFailures;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.options.ClusterLocation;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.spark.TaskContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The clients of this JVM, one per cluster. Spark instantiates catalogs and readers itself and
 * provides no place to keep a connection, so this state is static. Clients stay open until the
 * application ends, or until they are evicted as least recently used. Thread-safe.
 */
public final class SharedClients {
  private static final Logger LOG = LoggerFactory.getLogger(SharedClients.class);
  private static final int CLUSTERS_MAX = 16;

  /** Maximum wait for a connection. Longer than the client's own connection timeout. */
  private static final Duration CONNECT_TIMEOUT = Duration.ofMinutes(1);

  private static final SharedClients INSTANCE = new SharedClients();

  /** A client and the readers that use it. */
  public record Connection(
      AsyncClient client,
      TableReaders readers,
      ClusterStatistics statistics,
      RangeSizes regions,
      BufferAllocator allocator) {
    private void close() {
      client.close();
      if (allocator.getAllocatedMemory() == 0) {
        allocator.close();
      } else {
        LOG.warn(
            "Record batches are still allocated after their client was closed: bytes={}",
            allocator.getAllocatedMemory());
      }
    }
  }

  /** Connections by cluster location, including those that are still being established. */
  private final LruCache<ClusterLocation, CompletableFuture<Connection>> connections =
      LruCache.ofEntries(
          CLUSTERS_MAX, (location, evicted) -> evicted.thenAccept(Connection::close));

  /** The number of users that keep each connection open after a Spark application has ended. */
  private final Map<ClusterLocation, Integer> retained = new HashMap<>();

  private SharedClients() {}

  public static SharedClients instance() {
    return INSTANCE;
  }

  /**
   * Returns the connection to a cluster, connecting if necessary.
   *
   * @throws RuntimeException {@link TikvException.Code#NO_PLACEMENT_DRIVER} if no placement driver
   *     responds
   */
  public Connection to(ClusterLocation location) {
    CompletableFuture<Connection> created = new CompletableFuture<>();
    CompletableFuture<Connection> shared = getOrRegister(location, created);
    if (shared == created) {
      // Connect outside the lock, so that an unreachable cluster blocks only its own callers.
      try {
        created.complete(connect(location));
      } catch (RuntimeException | Error failure) {
        forget(location, created);
        created.completeExceptionally(failure);
      }
    }
    return Blocking.await(
        shared,
        CONNECT_TIMEOUT,
        () ->
            TikvException.of(
                TikvException.Code.NO_PLACEMENT_DRIVER,
                "Could not connect to the placement driver at "
                    + location.pdAddresses()
                    + " within "
                    + Durations.format(CONNECT_TIMEOUT)
                    + "."));
  }

  /** Returns the existing connection to a cluster, or registers and returns {@code otherwise}. */
  private synchronized CompletableFuture<Connection> getOrRegister(
      ClusterLocation location, CompletableFuture<Connection> otherwise) {
    return connections.computeIfAbsent(location, absent -> otherwise);
  }

  private synchronized void forget(ClusterLocation location, CompletableFuture<Connection> failed) {
    if (connections.get(location) == failed) {
      connections.remove(location);
    }
  }

  private static Connection connect(ClusterLocation location) {
    ClientOptions options = location.client().withApplicationName(SparkCallers.application());
    AsyncClient client = ClusterFailures.translated(() -> AsyncClient.connect(options));
    BufferAllocator allocator = new RootAllocator();
    TableReaders readers =
        new TableReaders(
            client.coprocessor(),
            SystemTime.INSTANCE,
            WaitStrategy.cancellable(SharedClients::isTaskKilled),
            allocator);
    return new Connection(
        client,
        readers,
        new CachingClusterStatistics(client, readers, SystemTime.INSTANCE),
        new RangeSizes(client, SystemTime.INSTANCE),
        allocator);
  }

  /**
   * Returns whether the current task was killed. Spark interrupts the threads of a cancelled job
   * only if the job is configured for it.
   */
  private static boolean isTaskKilled() {
    TaskContext task = TaskContext.get();
    return task != null && task.isInterrupted();
  }

  /**
   * Like {@link #to}, but keeps the connection open until {@link #release}, even if a Spark
   * application in this JVM ends.
   */
  public Connection retain(ClusterLocation location) {
    synchronized (this) {
      retained.merge(location, 1, Integer::sum);
    }
    try {
      return to(location);
    } catch (RuntimeException failure) {
      release(location);
      throw failure;
    }
  }

  /** Reverses one call of {@link #retain}. The last one closes the connection. */
  public void release(ClusterLocation location) {
    CompletableFuture<Connection> unused;
    synchronized (this) {
      if (retained.computeIfPresent(location, (key, users) -> users == 1 ? null : users - 1)
          != null) {
        return;
      }
      unused = connections.get(location);
      connections.remove(location);
    }
    if (unused != null) {
      unused.thenAccept(Connection::close);
    }
  }

  /** Closes all clients that are not retained. They are re-created on demand. */
  public void closeAll() {
    List<CompletableFuture<Connection>> open;
    synchronized (this) {
      Map<ClusterLocation, CompletableFuture<Connection>> kept = new HashMap<>();
      retained.keySet().forEach(each -> kept.compute(each, (key, none) -> connections.get(key)));
      open = connections.values().stream().filter(each -> !kept.containsValue(each)).toList();
      connections.clear();
      kept.forEach(connections::put);
    }
    open.forEach(each -> each.thenAccept(Connection::close));
  }
}
