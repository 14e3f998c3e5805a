package io.arrowraft.e2e.load;

import static io.arrowraft.testkit.Waiting.awaitCondition;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Threads that repeat a transaction through SQL servers, with Connector/J. They continue after the
 * errors that applications must handle, and fail after any other.
 */
public final class SqlWorkers implements AutoCloseable {
  private static final Duration PROGRESS_TIMEOUT = Duration.ofMinutes(3);
  private static final Duration RECONNECT_DELAY = Duration.ofMillis(200);

  /** Deadlock, lock timeout, NOWAIT and an unavailable cluster. */
  private static final Set<Integer> RETRYABLE = Set.of(1213, 1205, 3572, 1297);

  /** Runs and commits one transaction. The connection is in autocommit mode before and after. */
  @FunctionalInterface
  interface Transaction {
    void run(Connection connection) throws SQLException;
  }

  private final List<String> servers;
  private final String password;
  private final List<Queue<Long>> commits;
  private final Map<Integer, Integer> errors = new ConcurrentSkipListMap<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<CompletableFuture<Void>> workers = new ArrayList<>();
  private final CountDownLatch stopped = new CountDownLatch(1);

  /**
   * Creates the group without any thread.
   *
   * @param servers the {@code host:port} of each SQL server
   * @param password the password of root
   */
  public SqlWorkers(List<String> servers, String password) {
    this.servers = List.copyOf(servers);
    this.password = password;
    this.commits =
        Stream.<Queue<Long>>generate(ConcurrentLinkedQueue::new).limit(servers.size()).toList();
  }

  /** Creates a group for servers at ports of 127.0.0.1, on which root has no password. */
  public static SqlWorkers onLoopback(int... ports) {
    return new SqlWorkers(IntStream.of(ports).mapToObj(port -> "127.0.0.1:" + port).toList(), "");
  }

  /** Also true for a commit whose outcome the server reports as unknown. */
  static boolean isConnectionFailure(SQLException failure) {
    return String.valueOf(failure.getSQLState()).startsWith("08");
  }

  int servers() {
    return servers.size();
  }

  Connection connect(int server) throws SQLException {
    return DriverManager.getConnection(
        "jdbc:mysql://%s/?useServerPrepStmts=%b&cachePrepStmts=true&useLocalSessionState=true"
                .formatted(servers.get(server), server % 2 == 0)
            + "&sslMode=DISABLED&allowPublicKeyRetrieval=true&socketTimeout=120000"
            // A row can stay locked for 20 s after a server was killed.
            + "&sessionVariables=innodb_lock_wait_timeout=2",
        "root",
        password);
  }

  /** Starts threads that repeat a transaction, each with its own connection. */
  void start(int threadsPerServer, Transaction transaction) {
    for (int worker = 0; worker < threadsPerServer * servers.size(); worker++) {
      int server = worker % servers.size();
      workers.add(CompletableFuture.runAsync(() -> work(server, transaction), threads));
    }
  }

  private void work(int server, Transaction transaction) {
    do {
      try (Connection connection = connect(server)) {
        while (stopped.getCount() > 0) {
          attempt(server, connection, transaction);
        }
      } catch (SQLException failure) {
        if (!isConnectionFailure(failure) && !RETRYABLE.contains(failure.getErrorCode())) {
          throw new CompletionException(
              "Error %d through %s".formatted(failure.getErrorCode(), servers.get(server)),
              failure);
        }
        errors.merge(failure.getErrorCode(), 1, Integer::sum);
      }
    } while (!awaitStop(RECONNECT_DELAY));
  }

  private void attempt(int server, Connection connection, Transaction transaction)
      throws SQLException {
    try {
      transaction.run(connection);
      commits.get(server).add(System.nanoTime());
    } catch (SQLException failure) {
      if (!RETRYABLE.contains(failure.getErrorCode())) {
        throw failure;
      }
      errors.merge(failure.getErrorCode(), 1, Integer::sum);
      execute(connection, "ROLLBACK");
    }
  }

  /** Waits for a time, and returns whether the workers have been stopped. */
  boolean awaitStop(Duration time) {
    try {
      return stopped.await(time.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  static void execute(Connection connection, String... statements) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      for (String sql : statements) {
        statement.execute(sql);
      }
    }
  }

  /** Waits for more commits through every server, and rethrows the failure of any worker. */
  public void awaitCommits(int count) {
    for (int server = 0; server < servers.size(); server++) {
      Queue<Long> times = commits.get(server);
      int wanted = times.size() + count;
      awaitCondition(
          "commits through " + servers.get(server),
          PROGRESS_TIMEOUT,
          () -> {
            workers.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
            return times.size() >= wanted ? Optional.empty() : Optional.of("errors: " + errors);
          });
    }
  }

  /** Returns the {@code nanoTime} of every commit, for each server. */
  public List<List<Long>> commitTimes() {
    return commits.stream().<List<Long>>map(ArrayList::new).toList();
  }

  public long commits() {
    return commits.stream().mapToLong(Queue::size).sum();
  }

  /** Returns how often each error code has occurred. The code of a lost connection is 0. */
  public Map<Integer, Integer> errors() {
    return errors;
  }

  /** Lets the workers finish their transactions, and rethrows the failure of any of them. */
  public void stop() {
    stopped.countDown();
    workers.forEach(CompletableFuture::join);
  }

  @Override
  public void close() {
    stopped.countDown();
    threads.shutdownNow();
  }
}
