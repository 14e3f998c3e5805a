package io.arrowraft.sql.session;

import io.arrowraft.function.WarningLog;
import io.arrowraft.kv.coprocessor.QueryTag;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.SyntaxOption;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.session.activity.ServerActivity;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The mutable state of one session. Its owner's thread changes it; other threads may only use the
 * methods that say so.
 */
public final class ClientSession implements SessionState {

  /**
   * An entry of {@code SHOW WARNINGS}, whose level is {@code Note}, {@code Warning} or {@code
   * Error}.
   */
  public record Condition(String level, SqlError error, String message) {}

  private final long id;
  private final SqlUser user;
  private final Dialect dialect;
  private final String address;
  private final Runnable disconnect;
  private final SessionRegistry registry;
  private final SessionVariables variables;
  private final SessionTransaction transaction;
  private final List<Condition> conditions = new ArrayList<>();
  private int warningCount;
  private int errorCount;

  /**
   * The counts of the previous statement, for {@code @@warning_count} and {@code @@error_count}.
   */
  private int previousWarningCount;

  private int previousErrorCount;
  private final LeaseKeeper lease;
  private final NamedLocks namedLocks = new NamedLocks(this);
  private final TableLocks tableLocks;
  private final SessionBinlog binlog;
  private final TemporaryTables temporaryTables;
  private long lastInsertId;
  private long rowCount;
  private long foundRows;
  private boolean countsMatchedRows;

  private volatile Optional<String> database = Optional.empty();
  private volatile RunningStatement running;
  private volatile long changedAtNanos = System.nanoTime();
  private volatile boolean killed;

  /** The normalized text of the last statement. */
  volatile String lastStatement = "";

  ClientSession(
      long id,
      SqlUser user,
      Dialect dialect,
      String address,
      Runnable disconnect,
      SessionRegistry registry) {
    EngineContext engine = registry.engine();
    this.id = id;
    this.temporaryTables = new TemporaryTables(engine.client(), this);
    this.user = temporaryTables.ownedBy(user);
    this.dialect = dialect;
    this.address = address;
    this.disconnect = disconnect;
    this.registry = registry;
    this.variables = new SessionVariables(engine.settings());
    this.lease = new LeaseKeeper(engine.client(), this);
    this.tableLocks = new TableLocks(this, registry);
    this.binlog = new SessionBinlog(this, engine.client());
    this.transaction =
        new SessionTransaction(
            registry.clients().of(id),
            QueryTag.caller("sql", user.name(), "connection " + id),
            variables,
            registry.memory(),
            lease);
  }

  @Override
  public long id() {
    return id;
  }

  @Override
  public SqlUser user() {
    return user;
  }

  @Override
  public Dialect dialect() {
    return switch ((String) variables.get(SystemVariable.ARROWRAFT_DIALECT)) {
      case "mysql" -> Dialect.MYSQL;
      case "spark" -> Dialect.SPARK;
      default -> dialect;
    };
  }

  @Override
  public Set<SqlMode> modes() {
    return variables.modes();
  }

  @Override
  public Set<SyntaxOption> syntax() {
    return dialect() == Dialect.MYSQL ? variables.syntax() : Set.of();
  }

  @Override
  public List<ClientSession> serverSessions() {
    return registry.all();
  }

  @Override
  public ServerActivity activity() {
    return registry.activity();
  }

  public String address() {
    return address;
  }

  @Override
  public Optional<String> database() {
    return database;
  }

  public void setDatabase(String name, String collation) {
    database = Optional.of(name);
    variables.set(SystemVariable.COLLATION_DATABASE, collation);
  }

  /** Runs an action with another current namespace. */
  public <T> T inDatabase(Optional<String> other, Supplier<T> action) {
    Optional<String> current = database;
    database = other;
    try {
      return action.get();
    } finally {
      database = current;
    }
  }

  @Override
  public ZoneId timeZone() {
    return variables.timeZone();
  }

  @Override
  public SqlValue variable(String reference) {
    return variables.resolve(
        reference,
        (variable, global) ->
            valueOf(variable, global, binlog.variables(variable.sqlName()::equals, true)));
  }

  @Override
  public Map<String, String> listVariables(boolean global, Predicate<String> selected) {
    boolean pinned = transaction.pinned(tableLocks) != null;
    Map<String, Object> ofBinlog = binlog.variables(selected, pinned);
    return variables.list(global, selected, variable -> valueOf(variable, global, ofBinlog));
  }

  private Object valueOf(SystemVariable variable, boolean global, Map<String, Object> ofBinlog) {
    Object dynamic = ofBinlog.get(variable.sqlName());
    return dynamic != null
        ? dynamic
        : global ? variable.initial(registry.engine().settings()) : valueOf(variable);
  }

  private Object valueOf(SystemVariable variable) {
    return switch (variable.sqlName()) {
      case "last_insert_id", "identity" -> lastInsertId;
      case "pseudo_thread_id" -> id;
      case "warning_count" -> (long) previousWarningCount + previousErrorCount;
      case "error_count" -> (long) previousErrorCount;
      case "timestamp" -> running == null ? 0.0 : running.startMicros() / 1e6;
      default -> variables.get(variable);
    };
  }

  /** Sets a system variable to a value that {@link SystemVariable#parse} has returned. */
  public void set(SystemVariable variable, Object value) {
    switch (variable.sqlName()) {
      case "last_insert_id", "identity" -> lastInsertId = (Long) value;
      // It describes the current database, which an assignment does not change.
      case "collation_database" -> {}
      default -> variables.set(variable, value);
    }
  }

  @Override
  public String collation() {
    return (String) variables.get(SystemVariable.COLLATION_CONNECTION);
  }

  public SessionVariables variables() {
    return variables;
  }

  public SessionTransaction transaction() {
    return transaction;
  }

  @Override
  public long lastInsertId() {
    return lastInsertId;
  }

  public void setLastInsertId(long key) {
    lastInsertId = key;
  }

  @Override
  public long rowCount() {
    return rowCount;
  }

  /** Records the result of a statement: null if it has returned rows or has failed. */
  public void setRowCount(UpdateResult result) {
    rowCount =
        result == null ? -1 : countsMatchedRows ? result.matchedRows() : result.affectedRows();
  }

  /** Makes {@link #rowCount} include the rows that an update left as they were. */
  public void countMatchedRows() {
    countsMatchedRows = true;
  }

  @Override
  public long foundRows() {
    return foundRows;
  }

  public void setFoundRows(long count) {
    foundRows = count;
  }

  @Override
  public SessionBinlog binlog() {
    return binlog;
  }

  LeaseKeeper lease() {
    return lease;
  }

  @Override
  public NamedLocks namedLocks() {
    return namedLocks;
  }

  @Override
  public TableLocks tableLocks() {
    return tableLocks;
  }

  @Override
  public TemporaryTables temporaryTables() {
    return temporaryTables;
  }

  /** Rolls back, and releases all that the session holds in the cluster. */
  public void release() {
    try {
      transaction.rollback();
    } finally {
      tableLocks.unlock();
    }
    namedLocks.releaseAll();
    temporaryTables.dropAll();
  }

  @Override
  public void warn(SqlError error, String message) {
    add(new Condition("Warning", error, message));
  }

  @Override
  public void note(SqlError error, String message) {
    if (variables.isOn(SystemVariable.SQL_NOTES)) {
      add(new Condition("Note", error, message));
    }
  }

  /** Adds the warnings that the stores and the worker threads of a statement have logged. */
  public void warnAll(WarningLog.Contents warnings) {
    warnings.kept().forEach(each -> warn(SqlErrors.errorOf(each.condition()), each.message()));
    warningCount = (int) Math.min(Integer.MAX_VALUE / 2, warningCount + warnings.omitted());
  }

  private void add(Condition condition) {
    if (++warningCount <= variables.number(SystemVariable.MAX_ERROR_COUNT)) {
      conditions.add(condition);
    }
  }

  /** Returns the error to report for a failure, in the terms of the session's dialect. */
  public SqlException translate(Throwable failure) {
    SqlException error = SqlErrors.translate(failure);
    return dialect() == Dialect.MYSQL ? SqlErrors.inMySqlTerms(error) : error;
  }

  public void recordError(SqlException failure) {
    errorCount++;
    if (conditions.size() <= variables.number(SystemVariable.MAX_ERROR_COUNT)) {
      conditions.add(new Condition("Error", failure.error(), failure.getMessage()));
    }
  }

  public List<Condition> conditions() {
    return List.copyOf(conditions);
  }

  public int warningCount() {
    return warningCount;
  }

  public int errorCount() {
    return errorCount;
  }

  public void clearConditions() {
    previousWarningCount = warningCount;
    previousErrorCount = errorCount;
    conditions.clear();
    warningCount = 0;
    errorCount = 0;
  }

  /** Restores the state of a new session. */
  public void reset() {
    release();
    Object ofDatabase = variables.get(SystemVariable.COLLATION_DATABASE);
    variables.reset();
    variables.set(SystemVariable.COLLATION_DATABASE, ofDatabase);
    clearConditions();
    lastInsertId = 0;
  }

  /** Returns the running statement, or null. Any thread may call it. */
  public RunningStatement running() {
    return running;
  }

  void setRunning(RunningStatement statement) {
    changedAtNanos = System.nanoTime();
    running = statement;
  }

  /** Returns the time since a statement last began or ended. Any thread may call it. */
  public Duration timeInState() {
    return Duration.ofNanos(System.nanoTime() - changedAtNanos);
  }

  /** Cancels the running statement, if there is one. Any thread may call it. */
  public void cancel() {
    RunningStatement statement = running;
    if (statement != null) {
      statement.cancel(SqlError.INTERRUPTED.exception("The statement was cancelled."));
    }
  }

  /** Rejects all further statements and cancels the running one. Any thread may call it. */
  public void terminate() {
    killed = true;
    cancel();
  }

  /** Terminates the session, and has the protocol close it. Any thread may call it. */
  public void kill() {
    if (!killed) {
      terminate();
      disconnect.run();
    }
  }

  boolean isKilled() {
    return killed;
  }
}
