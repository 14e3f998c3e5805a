package io.arrowraft.sql.replicate;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.kv.job.ReportedJob;
import io.arrowraft.pd.client.PdException;
import io.arrowraft.sql.SqlEngine;
import io.arrowraft.sql.expression.collation.name.MySqlCollations;
import io.arrowraft.sql.replicate.apply.PendingWrites;
import io.arrowraft.sql.replicate.schema.SourceSchemas;
import io.arrowraft.sql.replicate.schema.SourceTable;
import io.arrowraft.sql.replicate.schema.TableException;
import io.arrowraft.sql.replicate.source.ReplicationException;
import io.arrowraft.sql.replicate.source.SourceCheck;
import io.arrowraft.sql.replicate.source.SourceException;
import io.arrowraft.sql.replicate.source.SourcePosition;
import io.arrowraft.sql.replicate.source.SourceServer;
import io.arrowraft.sql.replicate.source.TableSelection;
import io.arrowraft.sql.replicate.state.ReplicaCatalog;
import io.arrowraft.sql.replicate.state.ReplicaTable;
import io.arrowraft.sql.replicate.state.ReplicaTable.Phase;
import io.arrowraft.sql.replicate.state.ReplicationState;
import io.arrowraft.table.TableName;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Runs one replication. Only {@link #close} may be called from another thread. */
public final class Replicator implements AutoCloseable {
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

  private final SqlEngine engine;
  private final AsyncClient client;
  private final ReplicationOptions options;
  private final ReplicationListener listener;
  private final Set<String> printed = ConcurrentHashMap.newKeySet();
  private final Map<String, List<Long>> failures = new HashMap<>();
  private final CountDownLatch stop = new CountDownLatch(1);

  public Replicator(SqlEngine engine, ReplicationOptions options, ReplicationListener listener) {
    this.engine = engine;
    this.client = engine.context().client();
    this.options = options;
    this.listener = listener;
  }

  private void noteOnce(String message) {
    if (printed.add(message)) {
      listener.note(message);
    }
  }

  /**
   * Checks the source and, unless the replication exists already, its tables. Changes nothing.
   *
   * @throws ReplicationException with all problems and their remedies
   */
  public void check() {
    try (SourceServer server = new SourceServer(options.source());
        SourceSchemas schemas = new SourceSchemas(engine, server, this::noteOnce)) {
      List<String> problems = new ArrayList<>(SourceCheck.problems(server, this::noteOnce));
      if (ReplicaCatalog.find(client, client.await(client.snapshot()), options.namespace())
          .isEmpty()) {
        checkTables(server, schemas)
            .forEach(
                (name, table) -> {
                  if (table.phase() == Phase.FAILED) {
                    problems.add(
                        "Table %s cannot be replicated: %s. To omit it, use --exclude."
                            .formatted(name, table.reason()));
                  }
                });
      }
      if (!problems.isEmpty()) {
        throw new ReplicationException(
            "%s cannot be replicated:%n  %s", options.source(), String.join("\n  ", problems));
      }
    }
  }

  private Map<String, ReplicaTable> checkTables(SourceServer server, SourceSchemas schemas) {
    TableSelection selection = TableSelection.of(server, options.include(), options.exclude());
    Map<String, ReplicaTable> tables = new TreeMap<>();
    for (String name : selection.list(server).keySet()) {
      try {
        SourceTable table = schemas.describe(server, name, Set.of());
        tables.put(
            name,
            ReplicaCatalog.isTaken(client, new TableName(options.namespace(), name))
                ? ReplicaTable.failed(Replication.NAME_IS_TAKEN)
                : ReplicaTable.live(table));
      } catch (TableException problem) {
        tables.put(name, ReplicaTable.failed(problem.getMessage()));
      }
    }
    return ReplicaTable.withCascades(tables, selection, null);
  }

  /**
   * Takes over the replication, or starts it, and runs it until {@link #close}. Failures of the
   * source and of the cluster are retried.
   *
   * @param copyAgain whether to discard the tables and the position
   */
  public void run(boolean copyAgain) throws IOException, InterruptedException {
    long owner = client.await(client.timestamp()).value();
    try (SourceServer server = new SourceServer(options.source())) {
      takeOver(server, owner, copyAgain);
    }
    ReportedJob job =
        client.reportJob(
            "replication", options.source() + " to " + options.namespace(), "ms behind");
    try {
      String reported = "";
      do {
        try {
          follow(owner, job);
        } catch (SourceException | ArrowraftException | PdException failure) {
          if (isPermanent(failure)) {
            throw failure;
          } else if (!failure.getMessage().equals(reported)) {
            reported = failure.getMessage();
            listener.note("The replication is interrupted and will retry: " + reported);
          }
        }
      } while (!stop.await(RETRY_PAUSE.toMillis(), TimeUnit.MILLISECONDS));
    } catch (CancellationException cancelled) {
      if (!isStopped()) {
        throw cancelled;
      }
    } finally {
      job.end(isStopped());
    }
  }

  private static boolean isPermanent(RuntimeException failure) {
    return failure.getCause() instanceof Error
        || (failure instanceof InvalidRequestException rejected
            && rejected.code() != ErrorCode.TIMESTAMP_TOO_OLD);
  }

  private boolean isStopped() {
    return stop.getCount() == 0;
  }

  private void takeOver(SourceServer server, long owner, boolean copyAgain) {
    // The position is read first, so that the binlog has any later change of the collation.
    ReplicationState fresh =
        new ReplicationState(
            options.source().toString(),
            options.source().database(),
            server.identity(),
            owner,
            server.position(),
            Map.of(),
            server.databaseCollation().orElse(MySqlCollations.DEFAULT),
            Map.of(),
            now(),
            0);
    ReplicaCatalog catalog =
        ReplicaCatalog.claim(
            client,
            options.namespace(),
            found -> {
              if (!copyAgain) {
                found.ifPresent(state -> requireSameHistory(state, server));
              }
              // With the old identity, a process that fails before the next commit cannot resume.
              return found
                  .map(
                      state ->
                          state.ownedBy(
                              owner, fresh.source(), copyAgain ? state.server() : fresh.server()))
                  .orElse(fresh);
            });
    client.await(client.tables().namespaces().create(options.namespace()));
    if (copyAgain) {
      catalog.commit(fresh, Map.of(), none -> {});
    }
  }

  /** Fails unless a server has every transaction that the replica has, and can continue from it. */
  static void requireSameHistory(ReplicationState state, SourceServer server) {
    SourcePosition end = server.positionLike(state.position());
    boolean portable =
        !(state.position() instanceof SourcePosition.FileOffset)
            && !state.position().text().isEmpty();
    if (!state.database().equals(server.address().database())) {
      throw new ReplicationException(
          "The namespace is a replica of %s. Choose another one with --into.", state.source());
    } else if (!portable && !state.server().equals(server.identity())) {
      throw new ReplicationException(
          "The source is now another server, on which the position %s has no meaning. Run the command with --copy-again.",
          state.position().describe());
    } else if (!end.contains(state.position())) {
      throw new ReplicationException(
          "The source lacks transactions that were replicated: it is at %s, and the replica at %s. Wait until it has them, or run the command with --copy-again.",
          end.describe(), state.position().describe());
    }
  }

  private void follow(long owner, ReportedJob job) throws IOException, InterruptedException {
    ReplicaCatalog catalog =
        ReplicaCatalog.claim(
            client, options.namespace(), found -> ReplicaCatalog.requireOwner(found, owner));
    catalog.reopen();
    job.progress(catalog.state().lagMillis(now()), 0);
    try (SourceServer server = new SourceServer(options.source());
        SourceSchemas schemas = new SourceSchemas(engine, server, this::noteOnce);
        PendingWrites writes = new PendingWrites(client, () -> client.await(client.snapshot()))) {
      requireSameHistory(catalog.state(), server);

      TableSelection selection = TableSelection.of(server, options.include(), options.exclude());
      new Follower(
              new Replication(
                  client,
                  options,
                  listener,
                  this::isStopped,
                  server,
                  selection,
                  schemas,
                  catalog,
                  writes,
                  failures),
              job)
          .run();
    }
  }

  private long now() {
    return client.transactions().estimatedMillis();
  }

  /**
   * Makes {@link #run} return. Everything that it has not committed is repeated by the next run.
   */
  @Override
  public void close() {
    stop.countDown();
  }
}
