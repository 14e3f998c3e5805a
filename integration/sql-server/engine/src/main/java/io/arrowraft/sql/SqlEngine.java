package io.arrowraft.sql;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.config.Configuration;
import io.arrowraft.config.TlsSettings;
import io.arrowraft.pd.client.ZoneLabel;
import io.arrowraft.rpc.budget.ConnectionBudget;
import io.arrowraft.runtime.threads.SystemTime;
import io.arrowraft.spark.planner.cluster.ConnectedReader;
import io.arrowraft.spark.planner.cluster.connection.SharedClients;
import io.arrowraft.spark.planner.options.ClusterLocation;
import io.arrowraft.sql.bind.mysql.MySqlPlanner;
import io.arrowraft.sql.bind.spark.SparkPlanner;
import io.arrowraft.sql.command.CommandServices;
import io.arrowraft.sql.command.account.SqlAccounts;
import io.arrowraft.sql.command.ddl.DdlCommands;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.execute.PlannedStatements;
import io.arrowraft.sql.execute.local.LocalExecutor;
import io.arrowraft.sql.execute.route.QueryRouter;
import io.arrowraft.sql.execute.route.spark.ConnectorBulkWriter;
import io.arrowraft.sql.execute.route.spark.ConnectorCatalogProvider;
import io.arrowraft.sql.execute.route.spark.ConnectorChangeQueries;
import io.arrowraft.sql.execute.write.WriteExecutor;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.prepare.SqlPlanner;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.session.EngineContext;
import io.arrowraft.sql.session.SessionRegistry;
import io.arrowraft.sql.session.SqlUser;
import io.arrowraft.sql.spi.EngineServices;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** The SQL engine of one server, without a protocol. Thread-safe. */
public final class SqlEngine implements AutoCloseable {
  private final EngineContext context;
  private final SessionRegistry sessions;
  private final SqlAccounts accounts;
  private final PlannedStatements planned;
  private final DdlCommands ddl;

  private final StatementMeters meters;
  private final ConnectionBudget connections;

  private SqlEngine(EngineContext context) {
    this.context = context;
    this.accounts = new SqlAccounts(context);
    SqlPlanner planner = new SqlPlanner(context, new MySqlPlanner(), new SparkPlanner());
    QueryRouter queries = new QueryRouter(context, new LocalExecutor(context));
    this.planned = new PlannedStatements(planner, queries, new WriteExecutor(queries));
    this.ddl = new DdlCommands(planner, queries);

    this.meters = new StatementMeters(context.meters());
    this.sessions = new SessionRegistry(context);
    Configuration settings = context.settings();
    this.connections =
        ConnectionBudget.forMemory(
                settings.get(SqlSettings.CONNECTION_BUDGET),
                settings.get(SqlSettings.DIRECT),
                SystemTime.INSTANCE)
            .measure(context.meters());
  }

  /** Connects to the cluster that the settings name. */
  public static SqlEngine start(Configuration settings, MeterRegistry meters) {
    ClusterLocation location =
        new ClusterLocation(
                String.join(",", settings.get(SqlSettings.PD_ENDPOINTS)),
                settings.get(SqlSettings.CA_PATH),
                settings.get(TlsSettings.CERT_PATH),
                settings.get(TlsSettings.KEY_PATH))
            .withZone(ZoneLabel.of(settings.get(SqlSettings.LABELS)))
            .withAddressMapping(String.join(",", settings.get(SqlSettings.ADDRESS_MAPPING)));
    // DDL uses the connector's client, and is fast only if that client also holds the schema
    // leases.
    AsyncClient client = SharedClients.instance().retain(location).client();
    try {
      ConnectedReader cluster = ConnectedReader.at(location);
      EngineServices services =
          new EngineServices(
              new ConnectorCatalogProvider(cluster),
              new ConnectorChangeQueries(cluster),
              new ConnectorBulkWriter(cluster, client));
      return new SqlEngine(new EngineContext(settings, location, client, meters, services));
    } catch (RuntimeException failure) {
      SharedClients.instance().release(location);
      throw failure;
    }
  }

  public EngineContext context() {
    return context;
  }

  /** Returns the budget that both protocols share. */
  public ConnectionBudget connections() {
    return connections;
  }

  public DdlCommands ddl() {
    return ddl;
  }

  public SqlAccounts accounts() {
    return accounts;
  }

  /**
   * Opens a session.
   *
   * @param disconnect called, on any thread, when the session is killed. It must not block, and
   *     must lead to {@link SqlSession#close}
   * @throws SqlException {@link SqlError#TOO_MANY_CONNECTIONS}
   */
  public SqlSession open(SqlUser user, Dialect dialect, String clientAddress, Runnable disconnect) {
    return open(newSessionId(), user, dialect, clientAddress, disconnect);
  }

  /** Opens a session with an id from {@link #newSessionId}, which no open session may have. */
  public SqlSession open(
      long id, SqlUser user, Dialect dialect, String clientAddress, Runnable disconnect) {
    return new SqlSession(this, sessions.open(id, user, dialect, clientAddress, disconnect));
  }

  /** Allocates the id of a session, for a protocol that announces it before authentication. */
  public long newSessionId() {
    return sessions.newId();
  }

  /**
   * Loads and compiles the code of the planner and the executor, which takes seconds, so that no
   * client waits for it.
   */
  public void warmUp() {
    try (SqlSession session =
        open(SqlAccounts.internalUser(), Dialect.MYSQL, "warm-up", () -> {})) {
      session.disableRecording();
      session.execute(
          "warm-up",
          statement -> {
            planned.planner().warmUp(statement);
            return UpdateResult.NONE;
          });
      new ExecutorWarmUp(session, context.settings().get(SqlSettings.WARM_UP_TIME))
          .run(context.client());
    }
  }

  /**
   * Rejects new sessions and waits for the others to end. The protocols close each session as soon
   * as it is {@linkplain SqlSession#isIdle idle}.
   *
   * @return the number of sessions that are still open after the timeout
   */
  public int drain(Duration timeout) throws InterruptedException {
    return sessions.drain(timeout);
  }

  public boolean isDraining() {
    return sessions.isDraining();
  }

  /** Fails with {@link SqlError#SERVER_SHUTDOWN} once {@link #drain} has been called. */
  public void requireNotDraining() {
    sessions.requireNotDraining();
  }

  /** Lists this server in the cluster's system tables and on the dashboard, until it is closed. */
  public void register(String address, BooleanSupplier ready) {
    sessions
        .activity()
        .register(address, ZoneLabel.of(context.settings().get(SqlSettings.LABELS)), ready);
  }

  SessionRegistry sessions() {
    return sessions;
  }

  PlannedStatements planned() {
    return planned;
  }

  StatementMeters meters() {
    return meters;
  }

  CommandServices commandServices() {
    return new CommandServices(planned, ddl, accounts, sessions);
  }

  /** Kills all sessions and stops the engine's threads. */
  @Override
  public void close() {
    sessions.close();
    accounts.close();
    planned.queries().close();
    SharedClients.instance().release(context.location());
  }
}
