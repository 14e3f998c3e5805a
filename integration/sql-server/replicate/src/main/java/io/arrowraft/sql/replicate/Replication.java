package io.arrowraft.sql.replicate;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.sql.replicate.apply.PendingWrites;
import io.arrowraft.sql.replicate.schema.SourceSchemas;
import io.arrowraft.sql.replicate.source.SourceServer;
import io.arrowraft.sql.replicate.source.TableSelection;
import io.arrowraft.sql.replicate.state.ReplicaCatalog;
import io.arrowraft.sql.replicate.state.ReplicaTable;
import io.arrowraft.sql.replicate.state.ReplicaTable.Phase;
import io.arrowraft.sql.replicate.state.ReplicationState;
import io.arrowraft.table.row.TableKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * What the parts of a running replication share, from one connection to the source until the next
 * failure.
 *
 * @param stopped whether the process has been told to stop
 * @param failures the times of the recent problems with the rows of each table, in nanoseconds
 */
record Replication(
    AsyncClient client,
    ReplicationOptions options,
    ReplicationListener listener,
    BooleanSupplier stopped,
    SourceServer server,
    TableSelection selection,
    SourceSchemas schemas,
    ReplicaCatalog catalog,
    PendingWrites writes,
    Map<String, List<Long>> failures) {
  /** A table whose rows keep failing would otherwise be copied forever. */
  private static final int FAILURES_MAX = 5;

  private static final Duration FAILURE_PERIOD = Duration.ofDays(1);

  static final String NAME_IS_TAKEN =
      "the namespace has another table or view of that name. Drop it, or use --into";

  Map<String, ReplicaTable> tables() {
    return catalog.tables();
  }

  void checkStopped() {
    if (stopped.getAsBoolean()) {
      throw new CancellationException();
    }
  }

  /** Changes the phases of tables without advancing the position. */
  void update(Consumer<Map<String, ReplicaTable>> change) {
    Map<String, ReplicaTable> after = new TreeMap<>(tables());
    change.accept(after);
    if (!after.equals(tables())) {
      commit(catalog.state(), after, none -> {});
    }
  }

  /** Commits changes of tables, with their consequences for other tables, and reports them. */
  void commit(
      ReplicationState next,
      Map<String, ReplicaTable> wanted,
      Consumer<OptimisticTransaction> others) {
    Map<String, ReplicaTable> before = tables();
    Map<String, ReplicaTable> named = new TreeMap<>(wanted);
    named.replaceAll(
        (name, table) ->
            table.phase() == Phase.LIVE && catalog.isTaken(name)
                ? ReplicaTable.failed(NAME_IS_TAKEN)
                : table);
    catalog.commit(next, ReplicaTable.withCascades(named, selection, next.position()), others);
    tables()
        .forEach(
            (name, table) -> {
              Phase old = before.containsKey(name) ? before.get(name).phase() : null;
              if (table.phase() == Phase.FAILED && old != Phase.FAILED) {
                listener.note("Table %s is not replicated: %s.".formatted(name, table.reason()));
              } else if (table.phase() == Phase.COPYING && old == Phase.LIVE) {
                listener.note(
                    "Table %s is hidden until it has been copied again: %s."
                        .formatted(name, table.reason()));
              }
            });
  }

  /**
   * Commits the pending writes. The tables that have problems are hidden first.
   *
   * @param problems is cleared
   * @param progress changes the records of tables in the same transaction
   */
  void commitRows(
      ReplicationState next,
      Map<String, String> problems,
      Consumer<Map<String, ReplicaTable>> progress) {
    while (true) {
      problems.keySet().forEach(this::recordFailure);
      update(
          tables ->
              problems.forEach(
                  (name, reason) ->
                      tables.put(
                          name,
                          failures.get(name).size() > FAILURES_MAX
                              ? ReplicaTable.failed(reason)
                              : ReplicaTable.copying(next.position(), reason))));
      problems.clear();
      Map<String, ReplicaTable> after = new TreeMap<>(tables());
      progress.accept(after);
      try {
        writes.commit(catalog, next, after);
        return;
      } catch (InvalidRequestException rejected) {
        problems.put(tableWithDuplicate(rejected), "two rows have the same key");
      }
    }
  }

  private void recordFailure(String table) {
    List<Long> times = failures.computeIfAbsent(table, any -> new ArrayList<>());
    times.removeIf(nanos -> System.nanoTime() - nanos > FAILURE_PERIOD.toNanos());
    times.add(System.nanoTime());
  }

  private String tableWithDuplicate(InvalidRequestException rejected) {
    long id =
        rejected
            .key()
            .filter(key -> rejected.code() == ErrorCode.KEY_EXISTS)
            .map(key -> TableKeys.tableIdOf(key.unsafeArray()).orElse(0))
            .orElseThrow(() -> rejected);
    return tables().entrySet().stream()
        .filter(each -> each.getValue().table() != null && each.getValue().table().id() == id)
        .map(Map.Entry::getKey)
        .findFirst()
        .orElseThrow(() -> rejected);
  }
}
