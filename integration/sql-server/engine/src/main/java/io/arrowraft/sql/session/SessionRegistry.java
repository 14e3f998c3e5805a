package io.arrowraft.sql.session;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.arrowraft.catalog.Tables;
import io.arrowraft.catalog.session.SessionRecords;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.proto.pd.SessionSummary;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.threads.SystemTime;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.StatementDigest;
import io.arrowraft.sql.session.activity.ServerActivity;
import io.arrowraft.table.TableName;
import io.micrometer.core.instrument.Gauge;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sessions of one server. A background thread enforces their timeouts, so that a statement
 * needs no timer of its own, and protects their snapshots from garbage collection. Thread-safe.
 */
public final class SessionRegistry implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SessionRegistry.class);
  private static final Duration TICK = Duration.ofMillis(50);
  private static final Duration CLEANUP_INTERVAL = Duration.ofMinutes(1);
  private static final int HANDLES_MAX = 10_000;

  private final EngineContext engine;
  private final StatementMemoryPool memory;
  private final ClientShards clients;
  private final SnapshotProtection snapshots;
  private final ServerActivity activity;
  private final Map<Long, ClientSession> sessions = new ConcurrentHashMap<>();
  private final Map<TableName, ClientSession> writeLocks = new ConcurrentHashMap<>();
  private final Cache<TableName, TableHandle> handles =
      Caffeine.newBuilder().maximumSize(HANDLES_MAX).build();
  private final ScheduledExecutorService watchdog =
      Executors.newSingleThreadScheduledExecutor(
          task -> {
            Thread thread = new Thread(task, "sql-watchdog");
            thread.setDaemon(true);
            return thread;
          });

  /**
   * Ids begin at a random number, because a {@code KILL} that a load balancer sends to another
   * server must not find a session there. They fit in the 32 bits of MySQL's handshake.
   */
  private long nextId = new SecureRandom().nextInt(1 << 30) + 1L;

  private volatile boolean draining;

  public SessionRegistry(EngineContext engine) {
    this.engine = engine;
    this.memory = new StatementMemoryPool(engine.settings());
    this.clients =
        new ClientShards(engine.client(), engine.settings().get(SqlSettings.CLIENT_SHARDS));
    this.snapshots = new SnapshotProtection(engine.client());
    this.activity =
        new ServerActivity(
            engine.client(),
            engine.settings().get(SqlSettings.STATEMENT_DIGESTS_MAX),
            () -> all().stream().map(SessionRegistry::summary).toList(),
            sessions::size);
    Gauge.builder("arrowraft_sql_sessions", sessions, Map::size)
        .description("Open SQL sessions.")
        .register(engine.meters());
    Gauge.builder(
            "arrowraft_sql_sessions_limit", () -> engine.settings().get(SqlSettings.SESSIONS_MAX))
        .description("The setting sql.max-connections.")
        .register(engine.meters());
    Gauge.builder(
            "arrowraft_sql_oldest_transaction_seconds",
            this,
            SessionRegistry::oldestTransactionSeconds)
        .description("Age of the oldest transaction that holds a snapshot or locks, or 0.")
        .register(engine.meters());
    Gauge.builder(
            "arrowraft_sql_statement_memory_limit_bytes",
            () -> engine.settings().get(SqlSettings.STATEMENTS_MEMORY))
        .description("The setting sql.total-memory-limit.")
        .register(engine.meters());
    Gauge.builder("arrowraft_sql_statement_memory_bytes", memory, StatementMemoryPool::usedBytes)
        .description("Heap that running SQL statements have reserved.")
        .register(engine.meters());
    watchdog.scheduleWithFixedDelay(this::tick, 0, TICK.toMillis(), TimeUnit.MILLISECONDS);
    watchdog.scheduleWithFixedDelay(
        this::removeAbandoned,
        CLEANUP_INTERVAL.toSeconds(),
        CLEANUP_INTERVAL.toSeconds(),
        TimeUnit.SECONDS);
  }

  private double oldestTransactionSeconds() {
    long now = System.currentTimeMillis();
    return sessions.values().stream()
        .map(session -> session.transaction().started())
        .filter(Objects::nonNull)
        .mapToDouble(
            started -> (now - Timestamps.physicalMillis(started.timestamp().value())) / 1e3)
        .reduce(0, Math::max);
  }

  EngineContext engine() {
    return engine;
  }

  /** Returns the holder of each table that a session of this server has locked exclusively. */
  Map<TableName, ClientSession> writeLocks() {
    return writeLocks;
  }

  ClientShards clients() {
    return clients;
  }

  public ServerActivity activity() {
    return activity;
  }

  private static SessionSummary summary(ClientSession session) {
    RunningStatement statement = session.running();
    TransactionalReader transaction = session.transaction().snapshot();
    return SessionSummary.newBuilder()
        .setId(session.id())
        .setUser(session.user().name())
        .setClient(session.address())
        .setDatabase(session.database().orElse(""))
        .setRunning(statement != null)
        .setStateMs(session.timeInState().toMillis())
        .setStatement(statement == null ? session.lastStatement : statement.trace().digest().text())
        .setTransaction(transaction == null ? 0 : transaction.timestamp().value())
        .build();
  }

  public StatementMemoryPool memory() {
    return memory;
  }

  TableHandle table(TableName name, StatementContext statement) {
    TableHandle handle = handles.getIfPresent(name);
    if (handle == null) {
      Tables tables = engine.client().tables();
      handle =
          statement.await(
              statement.reads().isStale()
                  ? tables.open(name, (SnapshotReader) statement.reader())
                  : tables.open(name.toString()));
      handles.put(name, handle);
    }
    return handle;
  }

  /** Returns an id that no session has. */
  public synchronized long newId() {
    do {
      nextId = nextId % Integer.MAX_VALUE + 1;
    } while (sessions.containsKey(nextId));
    return nextId;
  }

  /** Registers a new session, unless the server has reached its limit. */
  public synchronized ClientSession open(
      long id, SqlUser user, Dialect dialect, String address, Runnable disconnect) {
    requireNotDraining();
    int limit = engine.settings().get(SqlSettings.SESSIONS_MAX);
    if (sessions.size() > limit
        || (sessions.size() == limit && !user.has(Privilege.ADMIN, null, null))) {
      throw SqlError.TOO_MANY_CONNECTIONS.exception(
          "Too many connections: the server allows %d. Close some, or increase the setting %s.",
          limit, SqlSettings.SESSIONS_MAX);
    }
    ClientSession session = new ClientSession(id, user, dialect, address, disconnect, this);
    sessions.put(session.id(), session);
    return session;
  }

  public synchronized void remove(ClientSession session) {
    sessions.remove(session.id(), session);
    notifyAll();
  }

  /** Rejects new sessions, waits for the others to end, and returns how many have not. */
  public synchronized int drain(Duration timeout) throws InterruptedException {
    draining = true;
    Deadline deadline = Deadline.after(timeout, SystemTime.INSTANCE);
    while (!sessions.isEmpty() && !deadline.isExpired(SystemTime.INSTANCE)) {
      TimeUnit.NANOSECONDS.timedWait(this, deadline.remaining(SystemTime.INSTANCE).toNanos());
    }
    return sessions.size();
  }

  public boolean isDraining() {
    return draining;
  }

  public void requireNotDraining() {
    if (draining) {
      throw SqlError.SERVER_SHUTDOWN.exception(
          "Server shutdown in progress. Connect to another server.");
    }
  }

  /** Returns the sessions, ordered by id. */
  public List<ClientSession> all() {
    return List.copyOf(new TreeMap<>(sessions).values());
  }

  /**
   * Starts a statement.
   *
   * @param writing whether it locks or writes rows
   * @param timeout zero for the longest timeout
   */
  public RunningStatement start(
      ClientSession session,
      Supplier<String> description,
      StatementDigest digest,
      boolean writing,
      Duration timeout) {
    RunningStatement statement =
        new RunningStatement(this, session, description, digest, writing, timeout);
    session.setRunning(statement);
    if (session.isKilled()) {
      statement.finish();
      throw SqlError.SESSION_CLOSED.exception("The session was closed or killed. Connect again.");
    }
    return statement;
  }

  private void tick() {
    Duration idleMax = engine.settings().get(SqlSettings.IDLE_TRANSACTION_TIMEOUT);
    List<TransactionalReader> readers = new ArrayList<>();
    List<Timestamp> timestamps = new ArrayList<>();
    try {
      for (ClientSession session : sessions.values()) {
        RunningStatement statement = session.running();
        TransactionalReader transaction = session.transaction().snapshot();
        readers.add(transaction);
        Timestamp pinned = session.transaction().pinned(session.tableLocks());
        Timestamp ofLocks = pinned != null ? pinned : session.tableLocks().readAt();
        timestamps.add(ofLocks);
        session.lease().maintain();
        if (statement != null) {
          readers.add(statement.reads().currentSnapshot());
          statement.enforceTimeout();
        } else if ((transaction != null || ofLocks != null)
            && session.timeInState().compareTo(idleMax) > 0) {
          session.kill();
        }
      }
      readers.stream()
          .filter(Objects::nonNull)
          .forEach(reader -> timestamps.add(reader.timestamp()));
      snapshots.protect(
          timestamps.stream().filter(Objects::nonNull).min(Comparator.naturalOrder()));
    } catch (RuntimeException | OutOfMemoryError failure) {
      // An exception would cancel all later ticks.
      LOG.error("Failed to check the timeouts of the SQL sessions", failure);
    }
  }

  private void removeAbandoned() {
    SessionRecords.removeAbandoned(engine.client())
        .exceptionally(
            failure -> {
              LOG.warn("Failed to remove the state of abandoned sessions", failure);
              return null;
            });
  }

  /** Kills all sessions. */
  @Override
  public void close() {
    sessions.values().forEach(ClientSession::kill);
    watchdog.execute(() -> snapshots.protect(Optional.empty()));
    watchdog.shutdown();
    activity.close();
    clients.close();
  }
}
