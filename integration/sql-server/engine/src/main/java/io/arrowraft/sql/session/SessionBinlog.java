package io.arrowraft.sql.session;

import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.KvClient;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.session.binlog.BinlogPosition;
import io.arrowraft.sql.session.binlog.BinlogState;
import io.arrowraft.sql.session.binlog.StoredBinlog;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The binlog as the running statement of a session sees it. */
public final class SessionBinlog {
  /** The system variables that depend on the state of the binlog. */
  private static final List<String> VARIABLES =
      List.of(
          "enforce_gtid_consistency",
          "gtid_executed",
          "gtid_mode",
          "gtid_purged",
          "log_bin",
          "server_id",
          "server_uuid");

  /** Longer than another server needs to take over from a writer that has died. */
  private static final Duration WRITER_WAIT = Duration.ofSeconds(30);

  /** The statement's own timeout usually ends the wait earlier. */
  private static final Duration BACKLOG_WAIT = Duration.ofHours(24);

  private final ClientSession session;
  private final KvClient client;

  SessionBinlog(ClientSession session, KvClient client) {
    this.session = session;
    this.client = client;
  }

  /**
   * Returns the system variables that depend on the binlog. Returns none if it is off, and sends no
   * request if none of them is selected.
   *
   * @param exact whether {@code gtid_executed} is that of {@link #position}, which waits for the
   *     writer
   */
  Map<String, Object> variables(Predicate<String> selected, boolean exact) {
    if (VARIABLES.stream().noneMatch(selected)) {
      return Map.of();
    }
    StoredBinlog log = StoredBinlog.latest(client);
    BinlogState state = log.active().orElse(null);
    if (state == null) {
      return Map.of();
    }
    BinlogPosition end = exact && selected.test("gtid_executed") ? position(state) : state.end();
    return Map.of(
        "enforce_gtid_consistency",
        "ON",
        "gtid_executed",
        state.gtids(end.transactions()).toString(),
        "gtid_mode",
        "ON",
        "gtid_purged",
        state.gtids(log.firstFile().transactionsBefore()).toString(),
        "log_bin",
        1L,
        "server_id",
        (long) BinlogState.SERVER_ID,
        "server_uuid",
        state.uuid());
  }

  /**
   * Returns the position of the snapshot that a read lock has pinned, or else of the current time.
   * Waits until the writer has reached it.
   *
   * @param current a recent state of the active log
   */
  public BinlogPosition position(BinlogState current) {
    RunningStatement statement = session.running();
    session.transaction().keepGlobalSnapshot(statement);
    Timestamp at =
        statement.reads().pinnedByLock().orElseGet(() -> statement.awaitIdly(client.timestamp()));
    BinlogState earlier = sameLog(new StoredBinlog(client, client.snapshotAt(at)), current);
    if (!statement.poll(BACKLOG_WAIT, () -> hasReached(at, current, statement))) {
      throw SqlError.STATEMENT_TIMEOUT.exception(
          "The binlog has not caught up. See SHOW BINLOG STATUS.");
    }
    StoredBinlog log = StoredBinlog.latest(client);
    BinlogState latest = sameLog(log, current);
    if (log.file(earlier.end().file()).isEmpty()) {
      throw unavailable();
    }
    return log.positionOf(at, earlier.end(), latest.end());
  }

  private boolean hasReached(Timestamp at, BinlogState current, RunningStatement statement) {
    StoredBinlog log = StoredBinlog.latest(client);
    if (sameLog(log, current).checkpoint() >= at.value()) {
      return true;
    }
    long now = log.reader().timestamp().physicalMillis();
    if (statement.elapsed().compareTo(WRITER_WAIT) > 0
        && log.lease()
            .filter(lease -> lease.untilMillis() > now && lease.error().isEmpty())
            .isEmpty()) {
      throw SqlError.CLUSTER_UNAVAILABLE.exception(
          "The binlog has no working writer. See SHOW BINLOG STATUS and the setting %s.",
          SqlSettings.BINLOG_WRITER);
    }
    return false;
  }

  private static BinlogState sameLog(StoredBinlog log, BinlogState current) {
    return log.active()
        .filter(state -> state.uuid().equals(current.uuid()))
        .orElseThrow(SessionBinlog::unavailable);
  }

  private static SqlException unavailable() {
    return SqlError.NO_BINARY_LOG.exception(
        "The binlog does not contain the position of the session's snapshot. Release the read lock and retry.");
  }
}
