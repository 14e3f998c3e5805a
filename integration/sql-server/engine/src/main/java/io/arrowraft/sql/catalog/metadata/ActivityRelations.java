package io.arrowraft.sql.catalog.metadata;

import static io.arrowraft.catalog.activity.ClusterActivity.orNull;
import static io.arrowraft.catalog.activity.StatementSummaries.percentileMicros;

import io.arrowraft.catalog.activity.ClusterActivity;
import io.arrowraft.catalog.activity.ClusterActivity.Cycle;
import io.arrowraft.catalog.activity.ClusterActivity.Session;
import io.arrowraft.catalog.activity.ClusterActivity.Wait;
import io.arrowraft.catalog.activity.StatementSummaries;
import io.arrowraft.catalog.label.KeyLabel;
import io.arrowraft.catalog.label.KeyLabels;
import io.arrowraft.proto.pd.SqlReportRequest;
import io.arrowraft.proto.pd.SqlReportRequest.Period;
import io.arrowraft.proto.pd.StatementSummary;
import io.arrowraft.sql.catalog.metadata.SystemRelation.Rows;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.SqlUser;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.sql.session.activity.ServerActivity;
import io.arrowraft.table.TableSchema;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The rows of the system tables about the statements, sessions and lock waits of all servers. A
 * user without the ADMIN privilege sees only its own.
 */
final class ActivityRelations {
  private final StatementContext context;
  private final SqlUser user;
  private final boolean seesAll;
  private final Rows rows;

  ActivityRelations(CatalogScope scope, Rows rows) {
    this.context = scope.context();
    this.user = scope.user();
    this.seesAll = user.has(Privilege.ADMIN, null, null);
    this.rows = rows;
  }

  private ClusterActivity collect(Period statements, boolean sessions, boolean locks) {
    SqlReportRequest request =
        SqlReportRequest.newBuilder().setStatements(statements).setSessions(sessions).build();
    ClusterActivity activity =
        context.awaitIdly(context.session().activity().collect(request, locks));
    activity.warnings().forEach(this::warn);
    return activity;
  }

  private void warn(String message) {
    context.session().warn(SqlError.CLUSTER_UNAVAILABLE, message);
  }

  private boolean sees(String owner) {
    return seesAll || user.name().equals(owner);
  }

  void servers() {
    user.require(Privilege.ADMIN, null, null);
    for (ClusterActivity.Server each : collect(Period.RECENT, false, false).servers()) {
      rows.add(
          each.address(),
          each.zone(),
          each.state(),
          each.version(),
          time(each.startMillis()),
          each.connections(),
          each.statementsPerSecond(),
          each.errorsPerSecond(),
          each.p99Millis());
    }
  }

  void statements(Period period) {
    for (StatementSummary each :
        collect(period, false, false).statements(own -> sees(own.getUser()) ? own : null)) {
      rows.add(
          orNull(each.getUser()),
          orNull(each.getDatabase()),
          digest(each),
          each.getText(),
          StatementSummaries.count(each),
          each.getTotalUs() / 1e3,
          each.getLockUs() / 1e3,
          percentileMicros(each, 0.5) / 1e3,
          percentileMicros(each, 0.95) / 1e3,
          percentileMicros(each, 0.99) / 1e3,
          each.getMaxUs() / 1e3,
          each.getErrors(),
          each.getRetries(),
          each.getRowsSent(),
          each.getRowsAffected(),
          each.getRowsRead(),
          orNull(each.getRoute()),
          orNull(each.getPlan()),
          time(each.getLastSeenMs()));
    }
  }

  /** MySQL's table has one row for all users, and no text for the overflow row. */
  void summaryByDigest() {
    for (StatementSummary each :
        collect(Period.SINCE_START, false, false)
            .statements(own -> sees(own.getUser()) ? own.toBuilder().clearUser().build() : null)) {
      long count = StatementSummaries.count(each);
      rows.add(
          orNull(each.getDatabase()),
          digest(each),
          each.getDigest() == 0 ? null : each.getText(),
          count,
          picos(each.getTotalUs()),
          picos(each.getTotalUs() / Math.max(1, count)),
          picos(each.getMaxUs()),
          picos(each.getLockUs()),
          each.getErrors(),
          each.getRowsAffected(),
          each.getRowsSent(),
          time(each.getLastSeenMs()),
          picos(percentileMicros(each, 0.95)),
          picos(percentileMicros(each, 0.99)),
          picos(percentileMicros(each, 0.999)));
    }
  }

  void sessions() {
    for (Session each : collect(Period.NONE, true, false).sessions()) {
      if (sees(each.user())) {
        rows.add(
            each.server(),
            each.id(),
            each.user(),
            each.client(),
            each.database(),
            each.state(),
            each.stateMillis(),
            each.statement(),
            each.transaction(),
            time(each.transactionStartMillis()));
      }
    }
  }

  void innodbTransactions() {
    ClusterActivity activity = collect(Period.NONE, true, true);
    Set<Long> waiting =
        activity.waits(KeyLabels.NONE, false).stream()
            .map(wait -> wait.waiter().transaction())
            .collect(Collectors.toSet());
    for (Session each : activity.sessions()) {
      if (each.transaction() != null && sees(each.user())) {
        rows.add(
            each.transaction(),
            waiting.contains(each.transaction()) ? "LOCK WAIT" : "RUNNING",
            time(each.transactionStartMillis()),
            each.id(),
            each.state().equals("running") ? each.statement() : null);
      }
    }
  }

  void dataLockWaits() {
    for (Wait each : visible(collect(Period.NONE, true, true).waits(KeyLabels.NONE, false))) {
      rows.add("INNODB", each.waiter().transaction(), each.holder().transaction());
    }
  }

  void lockWaits() {
    ClusterActivity activity = collect(Period.NONE, true, true);
    KeyLabels labels = labels(activity);
    for (Wait each : visible(activity.waits(labels, true))) {
      List<Object> row = lock(each.lock(), labels);
      for (Session party : List.of(each.waiter(), each.holder())) {
        row.addAll(
            Arrays.asList(
                party.transaction(),
                party.server(),
                party.id(),
                party.user(),
                party.client(),
                party.state(),
                party.stateMillis(),
                party.statement()));
      }
      rows.add(row.toArray());
    }
  }

  void deadlocks() {
    ClusterActivity activity = collect(Period.SINCE_START, false, true);
    KeyLabels labels = labels(activity);
    for (Cycle cycle : activity.deadlocks(labels, true)) {
      Long victim = cycle.waits().get(0).waiter().transaction();
      for (Wait each : visible(cycle.waits())) {
        Session waiter = each.waiter();
        List<Object> row = lock(each.lock(), labels);
        row.addAll(
            Arrays.asList(
                time(cycle.timeMillis()),
                victim,
                waiter.transaction(),
                waiter.id(),
                waiter.user(),
                waiter.client(),
                waiter.statement(),
                each.holder().transaction()));
        rows.add(row.toArray());
      }
    }
  }

  /** Returns the waits in which the user takes part, with only the ids of other transactions. */
  private List<Wait> visible(List<Wait> waits) {
    return waits.stream()
        .filter(wait -> sees(wait.waiter().user()) || sees(wait.holder().user()))
        .map(wait -> new Wait(visible(wait.waiter()), visible(wait.holder()), wait.lock()))
        .toList();
  }

  private Session visible(Session party) {
    return sees(party.user()) ? party : Session.unknown(party.transaction(), null);
  }

  /**
   * Returns the database, the table, the index and the key of a lock, as far as they are visible.
   */
  private List<Object> lock(KeyLabel lock, KeyLabels labels) {
    TableSchema table = labels.table(lock.table()).orElse(null);
    Object[] values = new Object[4];
    if (table == null) {
      values[1] = seesAll ? lock.text() : null;
      values[3] = user.has(Privilege.SELECT, null, null) ? lock.key() : null;
    } else if (seesAll || user.canSee(table.namespace(), table.name())) {
      values[0] = table.namespace();
      values[1] = table.name();
      values[2] = lock.index() == null ? "PRIMARY" : lock.index();
      values[3] = user.has(Privilege.SELECT, table.namespace(), table.name()) ? lock.key() : null;
    }
    return new ArrayList<>(Arrays.asList(values));
  }

  /** Reads the catalog only if there are keys to describe. */
  private KeyLabels labels(ClusterActivity activity) {
    var locks = activity.locks();
    if (locks.getEntriesCount() + locks.getRetryingCount() + locks.getDeadlocksCount() == 0) {
      return KeyLabels.NONE;
    }
    KeyLabels labels =
        context.awaitIdly(
            KeyLabels.read(context.engine().client())
                .orTimeout(ServerActivity.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(unavailable -> KeyLabels.NONE));
    if (labels == KeyLabels.NONE) {
      warn("The catalog is unavailable, so tables are named by id and keys are not decoded.");
    }
    return labels;
  }

  private static String digest(StatementSummary summary) {
    return summary.getDigest() == 0 ? null : HexFormat.of().toHexDigits(summary.getDigest());
  }

  private static BigDecimal picos(long micros) {
    return BigDecimal.valueOf(micros).movePointRight(6);
  }

  /** Converts a time to a value of a column, in the session's time zone. */
  private Long time(Long millis) {
    if (millis == null) {
      return null;
    }
    int offset =
        context
            .session()
            .timeZone()
            .getRules()
            .getOffset(Instant.ofEpochMilli(millis))
            .getTotalSeconds();
    return (millis + offset * 1000L) * 1000;
  }
}
