package io.arrowraft.sql.replicate;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.kv.txn.ServiceSafePoint;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.sql.SqlEngine;
import io.arrowraft.sql.replicate.apply.PendingWrites;
import io.arrowraft.sql.replicate.apply.ReplicaRows;
import io.arrowraft.sql.replicate.apply.RowApplier;
import io.arrowraft.sql.replicate.binlog.SourceEvent;
import io.arrowraft.sql.replicate.binlog.SourceLog;
import io.arrowraft.sql.replicate.schema.SourceSchemas;
import io.arrowraft.sql.replicate.schema.SourceTable;
import io.arrowraft.sql.replicate.schema.TableException;
import io.arrowraft.sql.replicate.source.ReplicationException;
import io.arrowraft.sql.replicate.source.SourceException;
import io.arrowraft.sql.replicate.source.SourcePosition;
import io.arrowraft.sql.replicate.source.SourceServer;
import io.arrowraft.sql.replicate.source.SourceSnapshot;
import io.arrowraft.sql.replicate.source.TableSelection;
import io.arrowraft.sql.replicate.state.ReplicaCatalog;
import io.arrowraft.sql.replicate.state.ReplicaTable;
import io.arrowraft.sql.replicate.state.ReplicaTable.Phase;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/**
 * Compares the replica with the source while both are being written. It takes a snapshot of each,
 * and applies the binlog between them to its own view of the replica, which it never commits.
 */
public final class Verification {
  private static final Duration SAFE_POINT_TTL = Duration.ofMinutes(1);
  private static final String UNCERTAIN =
      "it has rows of an XA transaction, or rows that were rolled back";

  /** The number of rows of a table, and the sum of their hashes. */
  public record Checksum(long rows, long sum) {}

  /**
   * The result for one table.
   *
   * @param source null if the table was not compared, as is {@code replica}
   * @param problem why it was not compared
   */
  public record Compared(String table, Checksum source, Checksum replica, String problem) {
    public boolean isEqual() {
      return source != null && source.equals(replica);
    }
  }

  private Verification() {}

  /** Returns the results in the order of the tables' names. */
  public static List<Compared> run(
      SqlEngine engine, ReplicationOptions options, ReplicationListener listener)
      throws IOException, InterruptedException {
    AsyncClient client = engine.context().client();
    SnapshotReader replica = client.await(client.snapshot());
    ReplicaCatalog catalog = ReplicaCatalog.get(client, replica, options.namespace());
    SourcePosition from = catalog.state().position();
    ExecutorService threads = Executors.newFixedThreadPool(options.threads());
    try (ServiceSafePoint hold =
            client.await(
                client
                    .serviceSafePoint("verify-" + replica.timestamp().value(), replica.timestamp())
                    .keepAlive(SAFE_POINT_TTL));
        SourceServer server = new SourceServer(options.source());
        SourceSchemas schemas = new SourceSchemas(engine, server, note -> {});
        PendingWrites writes = new PendingWrites(client, () -> replica)) {
      Replicator.requireSameHistory(catalog.state(), server);
      TableSelection selection = TableSelection.of(server, options.include(), options.exclude());
      Map<String, SourceTable> live = ReplicaTable.in(Phase.LIVE, catalog.tables());
      try (SourceSnapshot source =
          SourceSnapshot.open(options.source(), options.threads(), from, listener::note)) {
        Map<String, String> problems = new TreeMap<>();
        catalog
            .state()
            .prepared()
            .values()
            .forEach(names -> names.forEach(name -> problems.put(name, UNCERTAIN)));
        RowApplier applier = new RowApplier(live, schemas, writes, problems);
        TableSelection all = TableSelection.of(server, List.of(), List.of());
        Set<String> changed = new TreeSet<>();
        SourceLog.replay(
            options.source(),
            from,
            source.position(),
            event -> {
              if (event instanceof SourceEvent.Rows rows) {
                all.find(rows.database(), rows.table())
                    .ifPresent(
                        name -> {
                          changed.add(name);
                          applier.add(name, rows);
                        });
              } else if (!(event instanceof SourceEvent.Query query)) {
                changed.clear();
              } else if (query.suspendsRows()) {
                changed.forEach(name -> problems.put(name, UNCERTAIN));
              } else if (query.mayChangeTables()
                  && query.reaches(all.database())
                  && live.keySet().stream().anyMatch(query::mentions)) {
                throw new ReplicationException(
                    "The replica has not applied a schema change yet. Retry when `arrowraft replicate status` shows no lag.");
              }
            });
        applier.drain();
        addConsequences(problems, catalog, all);
        List<CompletableFuture<Compared>> results = new ArrayList<>();
        for (String name : catalog.tables().keySet()) {
          if (selection.find(selection.database(), name).isEmpty()) {
            continue;
          } else if (problems.containsKey(name)) {
            results.add(
                CompletableFuture.completedFuture(
                    new Compared(name, null, null, problems.get(name))));
          } else {
            results.add(
                CompletableFuture.supplyAsync(
                    () -> compare(name, live.get(name), schemas, source, writes), threads));
          }
        }
        return results.stream().map(CompletableFuture::join).toList();
      }
    } catch (CompletionException failure) {
      throw failure.getCause() instanceof RuntimeException cause ? cause : failure;
    } finally {
      threads.shutdownNow();
    }
  }

  /**
   * Adds each table that is not live, and each table that lacks the cascades of a table with a
   * problem.
   */
  private static void addConsequences(
      Map<String, String> problems, ReplicaCatalog catalog, TableSelection all) {
    SourcePosition position = catalog.state().position();
    Map<String, ReplicaTable> tables = new TreeMap<>(catalog.tables());
    problems.forEach(
        (name, reason) -> tables.replace(name, ReplicaTable.copying(position, reason)));
    ReplicaTable.withCascades(tables, all, position)
        .forEach(
            (name, table) -> {
              if (table.phase() != Phase.LIVE) {
                problems.put(
                    name,
                    table.equals(catalog.tables().get(name)) ? table.describe() : table.reason());
              }
            });
  }

  /** Scans of {@code writes} may run concurrently, because nothing is written any more. */
  private static Compared compare(
      String name,
      SourceTable table,
      SourceSchemas schemas,
      SourceSnapshot source,
      PendingWrites writes) {
    ReplicaRows rows = new ReplicaRows(table.schema(), writes);
    try {
      return new Compared(
          name,
          source.read(
              server ->
                  checksum(rows, action -> schemas.valuesOf(table).select(server, "TRUE", action))),
          checksum(
              rows,
              action ->
                  rows.scan(
                      (key, row) -> {
                        action.accept(row);
                        return true;
                      })),
          "");
    } catch (TableException invalid) {
      return new Compared(name, null, null, invalid.getMessage());
    } catch (SourceException failure) {
      if (!failure.isUnreadableTable() && !failure.isChangedTable()) {
        throw failure;
      }
      return new Compared(name, null, null, failure.getMessage());
    }
  }

  private static Checksum checksum(ReplicaRows table, Consumer<Consumer<Object[]>> rows) {
    long[] totals = new long[2];
    rows.accept(
        row -> {
          totals[0]++;
          totals[1] += table.digest(row).getLong();
        });
    return new Checksum(totals[0], totals[1]);
  }
}
