package io.arrowraft.dashboard.sql;

import static io.arrowraft.catalog.activity.StatementSummaries.percentileMicros;

import io.arrowraft.catalog.activity.ActivityCollector;
import io.arrowraft.catalog.activity.ClusterActivity;
import io.arrowraft.catalog.activity.StatementSummaries;
import io.arrowraft.catalog.label.KeyLabels;
import io.arrowraft.dashboard.page.PageException;
import io.arrowraft.dashboard.page.PageRequest;
import io.arrowraft.dashboard.page.PageRoute;
import io.arrowraft.dashboard.page.Paged;
import io.arrowraft.dashboard.source.CachedSource;
import io.arrowraft.dashboard.source.DashboardSources;
import io.arrowraft.dashboard.source.Observed;
import io.arrowraft.pd.store.StoreStatus;
import io.arrowraft.proto.kvrpcpb.GetLockWaitInfoResponse;
import io.arrowraft.proto.pd.SqlReportRequest;
import io.arrowraft.proto.pd.SqlReportRequest.Period;
import io.arrowraft.proto.pd.StatementSummary;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;

/** The pages SQL servers, Statements, and Sessions and locks. */
public final class SqlPages {
  /** Longer than a page waits, so that the next refresh shows the data of an overloaded server. */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private static final int LOCK_ROWS_SHOWN = 20;
  private static final ClusterActivity NONE =
      new ClusterActivity(List.of(), GetLockWaitInfoResponse.getDefaultInstance(), List.of());

  /** The outdated and missing data of a page. */
  public record Gaps(Observed.Staleness staleness, List<String> warnings) {
    /** Returns the text for an empty list, which means nothing if the data is incomplete. */
    public String empty(String ifComplete) {
      return staleness == null && warnings.isEmpty() ? ifComplete : "No data.";
    }

    static Gaps of(Observed<ClusterActivity> activity) {
      return new Gaps(activity.staleness(), activity.orElse(NONE).warnings());
    }
  }

  /** The page SQL servers. */
  public record ServersView(Gaps gaps, List<ClusterActivity.Server> servers) {}

  /**
   * The page Statements.
   *
   * @param totalMillis the time of all statements, including those that the filter excludes
   */
  public record StatementsView(
      Gaps gaps,
      boolean sinceStart,
      String filter,
      double totalMillis,
      Paged<Statement> statements) {}

  /** A row of the page Statements. */
  public record Statement(
      String digest,
      String text,
      String user,
      String database,
      String route,
      String plan,
      long executions,
      double totalMillis,
      double lockWaitMillis,
      double p50Millis,
      double p99Millis,
      double maxMillis,
      long errors,
      long retries,
      long rows,
      long rowsRead) {
    static Statement of(StatementSummary each) {
      return new Statement(
          HexFormat.of().toHexDigits(each.getDigest()),
          each.getText(),
          each.getUser(),
          each.getDatabase(),
          each.getRoute(),
          each.getPlan(),
          StatementSummaries.count(each),
          each.getTotalUs() / 1e3,
          each.getLockUs() / 1e3,
          percentileMicros(each, 0.5) / 1e3,
          percentileMicros(each, 0.99) / 1e3,
          each.getMaxUs() / 1e3,
          each.getErrors(),
          each.getRetries(),
          each.getRowsSent() + each.getRowsAffected(),
          each.getRowsRead());
    }
  }

  /** The page Sessions and locks, with the first lock waits and the last deadlocks. */
  public record SessionsView(
      Gaps gaps,
      long nowMillis,
      int waitCount,
      List<ClusterActivity.Wait> waits,
      List<ClusterActivity.Cycle> deadlocks,
      Paged<ClusterActivity.Session> sessions) {}

  private final DashboardSources sources;
  private final CachedSource<ClusterActivity> recent;
  private final CachedSource<ClusterActivity> sinceStart;
  private final CachedSource<ClusterActivity> withLocks;
  private final CachedSource<ClusterActivity> onlyLocks;

  public SqlPages(DashboardSources sources) {
    this.sources = sources;
    this.recent = source(Period.RECENT, false);
    this.sinceStart = source(Period.SINCE_START, false);
    this.withLocks = source(Period.SINCE_START, true);
    this.onlyLocks = source(Period.NONE, true);
  }

  private CachedSource<ClusterActivity> source(Period period, boolean locks) {
    SqlReportRequest request =
        SqlReportRequest.newBuilder().setStatements(period).setSessions(locks).build();
    return sources.fromCatalog(
        client -> new ActivityCollector(client, TIMEOUT).collect(request, locks));
  }

  /** Returns the lock waits, with the sessions but without keys. */
  public CompletableFuture<List<ClusterActivity.Wait>> lockWaits() {
    return onlyLocks.get().thenApply(known -> known.orElse(NONE).waits(KeyLabels.NONE, false));
  }

  public List<PageRoute> pages() {
    return List.of(
        PageRoute.of("/sql-servers", "SQL servers", "sqlServers.jte", request -> servers()),
        PageRoute.of("/statements", "Statements", "statements.jte", restricted(this::statements)),
        PageRoute.of(
            "/sessions", "Sessions and locks", "sessions.jte", restricted(this::sessions)));
  }

  /** Under enforced grants, a certificate must not see more here than its user does in SQL. */
  private PageRoute.Loader restricted(PageRoute.Loader page) {
    return request ->
        request.isAdministrator()
            ? page.load(request)
            : sources
                .stores()
                .thenCompose(
                    stores -> {
                      if (stores.stream()
                          .anyMatch(store -> StoreStatus.enforcesGrants(store.status().meta()))) {
                        throw new PageException(
                            403,
                            "The stores enforce grants, so this page requires the role administrator. Query the system tables through an SQL server instead.");
                      }
                      return page.load(request);
                    });
  }

  private CompletableFuture<ServersView> servers() {
    return recent.get().thenApply(all -> new ServersView(Gaps.of(all), all.orElse(NONE).servers()));
  }

  private CompletableFuture<StatementsView> statements(PageRequest request) {
    boolean total = request.parameter("period").equals("all");
    String filter = request.parameter("filter");
    return (total ? sinceStart : recent)
        .get()
        .thenApply(
            activity -> {
              List<StatementSummary> all = activity.orElse(NONE).statements(each -> each);
              List<StatementSummary> selected =
                  all.stream().filter(each -> matches(each, filter)).toList();
              return new StatementsView(
                  Gaps.of(activity),
                  total,
                  filter,
                  all.stream().mapToLong(StatementSummary::getTotalUs).sum() / 1e3,
                  Paged.of(selected, request, Statement::of));
            });
  }

  private static boolean matches(StatementSummary each, String filter) {
    String digest = HexFormat.of().toHexDigits(each.getDigest());
    return String.join("\n", each.getText(), each.getUser(), each.getDatabase(), digest)
        .toLowerCase(Locale.ROOT)
        .contains(filter.toLowerCase(Locale.ROOT));
  }

  private CompletableFuture<SessionsView> sessions(PageRequest request) {
    return withLocks
        .get()
        .thenCombine(
            sources.catalog(),
            (observed, catalog) -> {
              ClusterActivity activity = observed.orElse(NONE);
              KeyLabels labels = catalog.orElse(KeyLabels.NONE);
              List<ClusterActivity.Wait> waits = activity.waits(labels, request.isAdministrator());
              return new SessionsView(
                  Gaps.of(observed),
                  sources.time().wallMillis(),
                  waits.size(),
                  waits.stream().limit(LOCK_ROWS_SHOWN).toList(),
                  activity.deadlocks(labels, request.isAdministrator()).stream()
                      .limit(LOCK_ROWS_SHOWN)
                      .toList(),
                  Paged.of(activity.sessions(), request, session -> session));
            });
  }
}
