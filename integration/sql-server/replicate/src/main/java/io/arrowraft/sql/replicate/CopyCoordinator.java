package io.arrowraft.sql.replicate;

import io.arrowraft.sql.replicate.apply.RowApplier;
import io.arrowraft.sql.replicate.binlog.SourceEvent;
import io.arrowraft.sql.replicate.binlog.SourceLog;
import io.arrowraft.sql.replicate.copy.CopiedTable;
import io.arrowraft.sql.replicate.copy.CopyRound;
import io.arrowraft.sql.replicate.schema.SourceTable;
import io.arrowraft.sql.replicate.schema.TableException;
import io.arrowraft.sql.replicate.source.ReplicationException;
import io.arrowraft.sql.replicate.source.SourcePosition;
import io.arrowraft.sql.replicate.source.SourceSnapshot;
import io.arrowraft.sql.replicate.source.TableSelection;
import io.arrowraft.sql.replicate.state.ReplicaCatalog;
import io.arrowraft.sql.replicate.state.ReplicaTable;
import io.arrowraft.sql.replicate.state.ReplicaTable.Phase;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableName;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Takes tables from {@code COPYING} to {@code LIVE}. Its methods are called only while the follower
 * has committed everything that it has read.
 *
 * <p>A copy is accepted once the follower has passed the time at which it was read. By then, any
 * statement that invalidates it has raised the position that the table requires. Catching up
 * therefore needs only the rows of the binlog.
 */
final class CopyCoordinator implements AutoCloseable {
  private final Replication replication;

  /** Null unless a round is running. */
  private CopyRound round;

  CopyCoordinator(Replication replication) {
    this.replication = replication;
  }

  private SourcePosition position() {
    return replication.catalog().state().position();
  }

  private boolean has(Phase phase) {
    return replication.tables().values().stream().anyMatch(table -> table.phase() == phase);
  }

  boolean isRunning() {
    return round != null || has(Phase.COPYING);
  }

  /** Adds and drops tables according to the selection, and retries those that have failed. */
  void restart() {
    TableSelection selection = replication.selection();
    Set<String> existing = selection.list(replication.server()).keySet();
    replication.update(
        tables -> {
          existing.forEach(
              name ->
                  tables.putIfAbsent(
                      name, ReplicaTable.copying(position(), "it has not been copied yet")));
          for (String name : replication.tables().keySet()) {
            if (selection.find(selection.database(), name).isEmpty()) {
              replication
                  .listener()
                  .note("Table %s is dropped, because it is no longer selected.".formatted(name));
              tables.remove(name);
            } else if (tables.get(name).phase() == Phase.FAILED) {
              tables.put(name, ReplicaTable.copying(position(), "an earlier attempt has failed"));
            }
          }
          // Many tables are hidden in several steps, between which a process may have failed.
          tables.putAll(ReplicaTable.withCascades(tables, selection, position()));
        });
  }

  /**
   * @param current whether the follower is near the end of the binlog, so that a copy is useful
   *     soon
   */
  void advance(boolean current) throws InterruptedException {
    if (round != null) {
      replication.listener().copying(round.rowsDone(), round.rowsExpected());
      if (round.poll(position(), this::accept)) {
        close();
        catchUp();
      }
    } else if (!has(Phase.COPYING)) {
      catchUp();
    } else if (current) {
      start();
    }
  }

  private void start() {
    Map<String, Long> existing = replication.selection().list(replication.server());
    List<Set<String>> groups = groups(existing.keySet());
    replication.update(
        tables -> {
          tables
              .entrySet()
              .removeIf(
                  each -> each.getValue().table() == null && !existing.containsKey(each.getKey()));
          for (String name : existing.keySet()) {
            if (!TableName.isValid(name)) {
              tables.put(
                  name,
                  ReplicaTable.failed(
                      "a name must not contain a dot, a slash or a backtick. Rename it"));
            }
          }
          groups.removeIf(
              group ->
                  group.stream()
                      .noneMatch(
                          name ->
                              tables.containsKey(name)
                                  && tables.get(name).phase() == Phase.COPYING));
          groups.stream()
              .flatMap(Set::stream)
              .forEach(
                  name ->
                      tables.compute(
                          name,
                          (same, table) ->
                              table != null && table.phase() == Phase.COPYING
                                  ? table
                                  : ReplicaTable.copying(
                                      position(),
                                      "a cascading foreign key connects it to a table that is copied")));
        });

    if (!groups.isEmpty()) {
      ReplicationOptions options = replication.options();
      SourcePosition like = position();
      round =
          new CopyRound(
              replication.client(),
              replication.schemas(),
              options.namespace(),
              groups.stream()
                  .map(
                      group ->
                          group.stream().collect(Collectors.toMap(name -> name, existing::get)))
                  .toList(),
              options.threads(),
              () ->
                  SourceSnapshot.open(
                      options.source(), options.threads(), like, replication.listener()::note));
    }
  }

  /**
   * Groups the tables that cascades connect. A child can catch up only from its parent's old rows.
   */
  private List<Set<String>> groups(Set<String> names) {
    Map<String, Set<String>> groups = new TreeMap<>();
    names.stream().filter(TableName::isValid).forEach(name -> groups.put(name, Set.of(name)));
    for (String child : List.copyOf(groups.keySet())) {
      for (TableConstraint.ForeignKey key : cascadesOf(child)) {
        Set<String> joined = new TreeSet<>(groups.get(child));
        joined.addAll(groups.getOrDefault(ReplicaTable.parentAmong(names, key), Set.of()));
        joined.forEach(name -> groups.put(name, joined));
      }
    }
    return new ArrayList<>(new LinkedHashSet<>(groups.values()));
  }

  /** MariaDB's information schema hides foreign keys from a user who can only read. */
  private List<TableConstraint.ForeignKey> cascadesOf(String name) {
    ReplicaTable known = replication.tables().get(name);
    try {
      return (known != null && known.table() != null
              ? known.table()
              : replication.schemas().describe(replication.server(), name, Set.of()))
          .cascades();
    } catch (TableException reportedByTheCopy) {
      return List.of();
    }
  }

  private void accept(CopyRound.Group group) {
    Map<String, ReplicaTable> tables = new TreeMap<>(replication.tables());
    if (group.tables().stream()
        .map(copied -> tables.get(copied.name()))
        .anyMatch(
            wanted ->
                wanted == null
                    || wanted.phase() != Phase.COPYING
                    || !group.snapshot().contains(wanted.since()))) {
      return;
    }
    for (CopiedTable copied : group.tables()) {
      if (copied.table() != null) {
        tables.put(copied.name(), ReplicaTable.staged(copied.table(), group.snapshot()));
      } else if (copied.problem() != null) {
        tables.put(copied.name(), ReplicaTable.failed(copied.problem()));
      }
    }
    Set<Long> kept =
        ReplicaCatalog.ids(ReplicaTable.withCascades(tables, replication.selection(), position()));
    replication.commit(
        replication.catalog().state(),
        tables,
        transaction ->
            group.tables().stream()
                .filter(copied -> copied.table() != null && kept.contains(copied.table().id()))
                .forEach(copied -> replication.client().await(copied.stage().keep(transaction))));
  }

  /** Applies the binlog to the staged tables up to the follower's position, and publishes them. */
  private void catchUp() throws InterruptedException {
    Map<String, SourceTable> staged = ReplicaTable.in(Phase.STAGED, replication.tables());
    if (staged.isEmpty()) {
      return;
    }
    Map<String, SourcePosition> since = new TreeMap<>();
    staged.keySet().forEach(name -> since.put(name, replication.tables().get(name).since()));
    SourcePosition oldest =
        since.values().stream()
            .reduce((one, other) -> other.contains(one) ? one : other)
            .orElseThrow();

    try {
      if (!since.values().stream().allMatch(each -> each.contains(oldest))) {
        throw new ReplicationException("the copies come from different servers");
      }
      CatchUp rows = new CatchUp(staged, since);
      SourceLog.replay(replication.options().source(), oldest, position(), rows);
      rows.commit(position());
      replaceStaged(table -> ReplicaTable.live(table.table()));
    } catch (ReplicationException unavailable) {
      replication.writes().clear();
      // This fails again if the cause is another owner.
      replaceStaged(table -> ReplicaTable.copying(position(), unavailable.getMessage()));
      replication
          .listener()
          .note(
              "The copied tables cannot catch up, and are copied again. "
                  + unavailable.getMessage());
      return;
    }
    replication
        .listener()
        .note(
            "%d of %d tables are live in %s, at %s."
                .formatted(
                    ReplicaTable.in(Phase.LIVE, replication.tables()).size(),
                    replication.tables().size(),
                    replication.options().namespace(),
                    position().describe()));
  }

  private void replaceStaged(UnaryOperator<ReplicaTable> next) {
    replication.update(
        tables ->
            tables.replaceAll(
                (name, table) -> table.phase() == Phase.STAGED ? next.apply(table) : table));
  }

  /** Applies each transaction to the staged tables that lack it. */
  private final class CatchUp implements Consumer<SourceEvent> {
    private final Map<String, SourcePosition> since;
    private final Map<String, String> problems = new TreeMap<>();
    private final Set<String> changed = new TreeSet<>();
    private final RowApplier applier;
    private SourcePosition transaction;

    CatchUp(Map<String, SourceTable> staged, Map<String, SourcePosition> since) {
      this.since = since;
      this.applier = new RowApplier(staged, replication.schemas(), replication.writes(), problems);
    }

    @Override
    public void accept(SourceEvent event) {
      replication.checkStopped();
      if (event instanceof SourceEvent.Begin begin) {
        transaction = begin.id();
      } else if (event instanceof SourceEvent.Rows rows) {
        replication
            .selection()
            .find(rows.database(), rows.table())
            .filter(
                name ->
                    replication.tables().containsKey(name)
                        && replication.tables().get(name).phase() == Phase.STAGED)
            .filter(name -> !since.get(name).contains(transaction))
            .ifPresent(
                name -> {
                  changed.add(name);
                  applier.add(name, rows);
                });
      } else if (event instanceof SourceEvent.End end && replication.writes().isFull()) {
        commit(end.position());
      }
    }

    void commit(SourcePosition reached) {
      applier.drain();
      replication.commitRows(
          replication.catalog().state(),
          problems,
          tables ->
              changed.forEach(
                  name ->
                      tables.computeIfPresent(
                          name,
                          (same, table) ->
                              table.phase() == Phase.STAGED
                                  ? ReplicaTable.staged(table.table(), reached)
                                  : table)));
      changed.clear();
    }
  }

  @Override
  public void close() {
    if (round != null) {
      round.close();
      round = null;
      replication.listener().copyEnded();
    }
  }
}
