package io.arrowraft.catalog.activity;

import com.google.protobuf.ByteString;
import io.arrowraft.catalog.label.KeyLabel;
import io.arrowraft.catalog.label.KeyLabels;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.proto.deadlock.WaitForEntry;
import io.arrowraft.proto.kvrpcpb.GetLockWaitInfoResponse;
import io.arrowraft.proto.kvrpcpb.RecentDeadlock;
import io.arrowraft.proto.pd.SessionSummary;
import io.arrowraft.proto.pd.SqlReport;
import io.arrowraft.proto.pd.SqlServerInfo;
import io.arrowraft.proto.pd.StatementSummary;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The result of a collection, and the rows that it yields. Unknown values are null.
 *
 * @param locks the responses of all stores, concatenated
 * @param warnings describe what is missing
 */
public record ClusterActivity(
    List<ServerReport> reports, GetLockWaitInfoResponse locks, List<String> warnings) {
  private static final Pattern SQL_CALLER =
      Pattern.compile("sql:(.*) \\(connection (\\d{1,10})\\)");

  /** An SQL server and its report, which is null if the server is unreachable. */
  public record ServerReport(SqlServerInfo server, SqlReport report) {}

  /** An SQL server, with its load in the period of the request. */
  public record Server(
      String address,
      String zone,
      String state,
      String version,
      long startMillis,
      long connections,
      Double statementsPerSecond,
      Double errorsPerSecond,
      Double p99Millis) {}

  /**
   * An SQL session, or the transaction of another client.
   *
   * @param client the address of a session's client, or else the caller
   * @param state {@code running}, {@code idle in transaction} or {@code idle}
   * @param stateMillis the time since the statement began or, in an idle session, ended
   * @param statement the normalized text of the running or the last statement
   */
  public record Session(
      String server,
      Long id,
      String user,
      String client,
      String database,
      String state,
      Long stateMillis,
      String statement,
      Long transaction) {
    /** Returns a transaction of which nothing is known except, possibly, its caller. */
    public static Session unknown(long transaction, String caller) {
      return new Session(null, null, null, caller, null, null, null, null, transaction);
    }

    /** Returns the time at which the transaction began. */
    public Long transactionStartMillis() {
      return transaction == null ? null : new Timestamp(transaction).physicalMillis();
    }
  }

  /** A transaction that waits for a lock of another. */
  public record Wait(Session waiter, Session holder, KeyLabel lock) {}

  /** A deadlock. The waiter of its first wait was rolled back. */
  public record Cycle(long timeMillis, List<Wait> waits) {}

  /** Returns the SQL servers, ordered by address. */
  public List<Server> servers() {
    return reports.stream().map(each -> server(each.server(), each.report())).toList();
  }

  private static Server server(SqlServerInfo server, SqlReport report) {
    boolean reachable = report != null;
    StatementSummary all = StatementSummary.getDefaultInstance();
    if (reachable) {
      all = report.getStatementsList().stream().reduce(all, StatementSummaries::merge);
    }
    long count = StatementSummaries.count(all);
    double seconds = reachable ? Math.max(1, report.getPeriodMs()) / 1e3 : 0;
    return new Server(
        server.getAddress(),
        orNull(server.getZone()),
        !reachable ? "unreachable" : server.getReady() ? "ready" : "not ready",
        server.getVersion(),
        server.getStartMs(),
        server.getConnections(),
        reachable ? count / seconds : null,
        reachable ? all.getErrors() / seconds : null,
        count > 0 ? StatementSummaries.percentileMicros(all, 0.99) / 1e3 : null);
  }

  /**
   * Merges the statements of all servers by user, database and digest, and sorts them by descending
   * total time.
   *
   * @param view may change a summary before it is merged, or return null to omit it
   */
  public List<StatementSummary> statements(UnaryOperator<StatementSummary> view) {
    Map<List<Object>, StatementSummary> merged = new LinkedHashMap<>();
    reachable()
        .flatMap(each -> each.report().getStatementsList().stream())
        .map(view)
        .filter(each -> each != null)
        .forEach(
            each ->
                merged.merge(
                    List.of(each.getUser(), each.getDatabase(), each.getDigest()),
                    each,
                    StatementSummaries::merge));
    return merged.values().stream()
        .sorted(Comparator.comparingLong(StatementSummary::getTotalUs).reversed())
        .toList();
  }

  /** Returns the sessions: first the running ones and those in a transaction, longest first. */
  public List<Session> sessions() {
    return reachable()
        .flatMap(
            each ->
                each.report().getSessionsList().stream()
                    .map(session -> session(each.server(), session)))
        .sorted(
            Comparator.comparing((Session each) -> each.state().equals("idle"))
                .thenComparing(Session::stateMillis, Comparator.reverseOrder()))
        .toList();
  }

  private static Session session(SqlServerInfo server, SessionSummary session) {
    boolean inTransaction = session.getTransaction() != 0;
    return new Session(
        server.getAddress(),
        session.getId(),
        session.getUser(),
        session.getClient(),
        orNull(session.getDatabase()),
        session.getRunning() ? "running" : inTransaction ? "idle in transaction" : "idle",
        session.getStateMs(),
        orNull(session.getStatement()),
        inTransaction ? session.getTransaction() : null);
  }

  /** Returns the lock waits, ordered by the age of the holder. Requires the sessions. */
  public List<Wait> waits(KeyLabels labels, boolean showKeys) {
    Map<Long, Session> known = new HashMap<>();
    locks.getCallersMap().forEach((id, caller) -> known.put(id, ofCaller(id, caller, null)));
    List<WaitForEntry> entries =
        Stream.concat(locks.getEntriesList().stream(), locks.getRetryingList().stream()).toList();
    entries.forEach(
        each -> known.put(each.getTxn(), ofCaller(each.getTxn(), each.getCaller(), null)));
    sessions().forEach(session -> known.put(session.transaction(), session));
    Set<List<Object>> seen = new HashSet<>();
    return entries.stream()
        .filter(each -> seen.add(List.of(each.getTxn(), each.getKey())))
        .sorted(Comparator.comparingLong(WaitForEntry::getWaitForTxn))
        .map(each -> join(each, known, labels, showKeys))
        .toList();
  }

  /** Returns the recent deadlocks, newest first. Requires the statements since the start. */
  public List<Cycle> deadlocks(KeyLabels labels, boolean showKeys) {
    Map<List<Object>, String> texts = new HashMap<>();
    statements(each -> each)
        .forEach(each -> texts.put(List.of(each.getUser(), each.getDigest()), each.getText()));
    List<Cycle> cycles = new ArrayList<>();
    for (RecentDeadlock deadlock : locks.getDeadlocksList()) {
      Map<Long, Session> known = new HashMap<>();
      for (WaitForEntry wait : deadlock.getChainList()) {
        ByteString tag = wait.getResourceGroupTag();
        long digest = tag.size() == Long.BYTES ? tag.asReadOnlyByteBuffer().getLong() : 0;
        Matcher sql = SQL_CALLER.matcher(wait.getCaller());
        String text = sql.matches() ? texts.get(List.of(sql.group(1), digest)) : null;
        known.put(wait.getTxn(), ofCaller(wait.getTxn(), wait.getCaller(), text));
      }
      cycles.add(
          new Cycle(
              deadlock.getTimeMs(),
              deadlock.getChainList().stream()
                  .map(wait -> join(wait, known, labels, showKeys))
                  .toList()));
    }
    cycles.sort(Comparator.comparingLong(Cycle::timeMillis).reversed());
    return cycles;
  }

  private static Session ofCaller(long transaction, String caller, String statement) {
    Matcher sql = SQL_CALLER.matcher(caller);
    return sql.matches()
        ? new Session(
            null,
            Long.valueOf(sql.group(2)),
            sql.group(1),
            null,
            null,
            null,
            null,
            statement,
            transaction)
        : Session.unknown(transaction, orNull(caller));
  }

  private static Wait join(
      WaitForEntry wait, Map<Long, Session> known, KeyLabels labels, boolean showKeys) {
    return new Wait(
        known.get(wait.getTxn()),
        known.getOrDefault(wait.getWaitForTxn(), Session.unknown(wait.getWaitForTxn(), null)),
        labels.of(KeyRange.point(Bytes.wrap(wait.getKey().toByteArray())), showKeys));
  }

  private Stream<ServerReport> reachable() {
    return reports.stream().filter(each -> each.report() != null);
  }

  /** Returns null for an empty string, which stands for an absent value in a report. */
  public static String orNull(String text) {
    return text.isEmpty() ? null : text;
  }
}
