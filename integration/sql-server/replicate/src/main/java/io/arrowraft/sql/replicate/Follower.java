package io.arrowraft.sql.replicate;

import io.arrowraft.kv.job.ReportedJob;
import io.arrowraft.sql.replicate.apply.RowApplier;
import io.arrowraft.sql.replicate.binlog.SourceEvent;
import io.arrowraft.sql.replicate.binlog.SourceLog;
import io.arrowraft.sql.replicate.source.ReplicationException;
import io.arrowraft.sql.replicate.source.SourcePosition;
import io.arrowraft.sql.replicate.source.SourceServer;
import io.arrowraft.sql.replicate.state.ReplicaTable;
import io.arrowraft.sql.replicate.state.ReplicaTable.Phase;
import io.arrowraft.sql.replicate.state.ReplicationState;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Applies the binlog to the live tables, and commits at the ends of source transactions. */
final class Follower {
  /** How long rows wait for more transactions while the binlog is idle, and while it is not. */
  private static final Duration LINGER = Duration.ofMillis(20);

  private static final Duration BATCH_TIME_MAX = Duration.ofMillis(100);

  /** The interval of commits that only advance the position, and prove that the process runs. */
  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(1);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final Replication replication;
  private final ReportedJob job;
  private final Map<String, String> problems = new TreeMap<>();

  /** The tables that the current source transaction has changed. */
  private final Set<String> changed = new TreeSet<>();

  private final LagEstimate lag;

  /** The record after the last complete source transaction, which may not be committed yet. */
  private ReplicationState state;

  /** The id of the current source transaction; null between transactions. */
  private SourcePosition transaction;

  private RowApplier applier;
  private boolean resumed;
  private boolean hasRows;
  private long batchNanos = System.nanoTime() - IDLE_INTERVAL.toNanos();

  Follower(Replication replication, ReportedJob job) {
    this.replication = replication;
    this.job = job;
    this.state = replication.catalog().state();
    this.lag = new LagEstimate(replication.server(), state, replication.client().transactions());
  }

  /** Returns only by an exception. */
  void run() throws InterruptedException {
    try (CopyCoordinator copies = new CopyCoordinator(replication);
        SourceLog log = new SourceLog(replication.options().source(), state.position())) {
      copies.restart();
      Map<String, ReplicaTable> applied = null;
      while (true) {
        replication.checkStopped();
        if (transaction == null && !Objects.equals(applied, replication.tables())) {
          if (applier != null) {
            applier.drain();
          }
          applied = replication.tables();
          applier =
              new RowApplier(
                  ReplicaTable.in(Phase.LIVE, applied),
                  replication.schemas(),
                  replication.writes(),
                  problems);
        }
        SourceEvent event =
            log.next(hasRows && transaction == null ? LINGER.minus(batchAge()) : POLL_INTERVAL);
        if (event != null) {
          accept(event);
        }
        if (transaction == null && isDue(event == null, copies.isRunning())) {
          boolean idle = event == null && !hasRows;
          commit();
          if (idle && !lag.isCurrent() && replication.server().hasPurgedAfter(state.position())) {
            throw new ReplicationException(
                "The source has transactions after %s that are not in its binlog, because gtid_purged was set. Run the command with --copy-again.",
                state.position().describe());
          }
          copies.advance(lag.isCurrent());
        }
      }
    }
  }

  private Duration batchAge() {
    return Duration.ofNanos(System.nanoTime() - batchNanos);
  }

  private boolean isDue(boolean idle, boolean copying) {
    Duration limit =
        hasRows && idle ? Duration.ZERO : hasRows || copying ? BATCH_TIME_MAX : IDLE_INTERVAL;
    return replication.writes().isFull() || batchAge().compareTo(limit) >= 0;
  }

  private void accept(SourceEvent event) {
    if (event instanceof SourceEvent.Begin begin) {
      transaction = begin.id();
      lag.onTransaction(begin.millis());
    } else if (event instanceof SourceEvent.Rows rows) {
      replication
          .selection()
          .find(rows.database(), rows.table())
          .ifPresent(name -> add(name, rows));
    } else if (event instanceof SourceEvent.Query query) {
      statement(query);
    } else if (event instanceof SourceEvent.End end) {
      state = state.at(end.position(), state.currentMillis(), state.updatedMillis());
      transaction = null;
      changed.clear();
    } else if (event instanceof SourceEvent.File file) {
      enter(file);
    }
  }

  /** A binlog that was reset reuses positions, so the source would skip its first transactions. */
  private void enter(SourceEvent.File file) {
    SourceServer server = replication.server();
    String identity = server.identity();
    long known = state.file().getOrDefault(identity, file.createdSeconds());
    if (!resumed
        && known != file.createdSeconds()
        && !server.startsAt(file.name(), state.position())) {
      throw new ReplicationException(
          "The source's binlog was reset after %s. Run the command with --copy-again.",
          state.position().describe());
    }
    resumed = true;
    state = state.inFile(identity, file.createdSeconds());
  }

  private void add(String table, SourceEvent.Rows rows) {
    if (!hasRows) {
      hasRows = true;
      batchNanos = System.nanoTime();
    }
    changed.add(table);
    applier.add(table, rows);
  }

  private void commit() {
    applier.drain();
    state = lag.measure(state);
    replication.commitRows(state, problems, tables -> {});
    job.progress(state.lagMillis(replication.client().transactions().estimatedMillis()), 0);
    hasRows = false;
    batchNanos = System.nanoTime();
  }

  private void statement(SourceEvent.Query query) {
    String sql = query.sql();
    if (sql.startsWith("XA ")) {
      xa(sql.split(" ", 3));
    } else if (query.suspendsRows()) {
      hide(changed, "the binlog has rows that were rolled back");
    } else if (query.mayChangeTables() && query.reaches(state.database())) {
      if (query.after().isPresent()) {
        commit();
      }
      SourcePosition after = query.after().orElse(state.position().plus(transaction));
      DdlReplay ddl = new DdlReplay(replication, query, after, state.collation());
      ddl.run();
      if (query.after().isPresent()) {
        state =
            state
                .with(ddl.collation(), state.prepared())
                .at(after, state.currentMillis(), state.updatedMillis());
        replication.commit(state, ddl.tables(), none -> {});
      } else {
        // As part of a transaction, such as CREATE TABLE ... SELECT, the statement only hides or
        // drops tables.
        replication.commit(replication.catalog().state(), ddl.tables(), none -> {});
      }
    }
  }

  /**
   * The rows of an XA transaction are logged when it is prepared, long before they may take effect.
   * Its tables are therefore copied again, both then and when it commits.
   */
  private void xa(String[] words) {
    Map<String, Set<String>> prepared = new TreeMap<>(state.prepared());
    Set<String> known = prepared.remove(words[2]);
    if (words[1].equals("END")) {
      prepared.put(words[2], new TreeSet<>(changed));
      hide(changed, "an XA transaction has changed it");
    } else if (words[1].equals("COMMIT")) {
      hide(
          known == null ? replication.tables().keySet() : known,
          "an XA transaction may have changed it");
    }
    state = state.with(state.collation(), prepared);
  }

  private void hide(Set<String> names, String reason) {
    ReplicaTable copying = ReplicaTable.copying(state.position().plus(transaction), reason);
    replication.update(tables -> names.forEach(name -> tables.put(name, copying)));
  }
}
