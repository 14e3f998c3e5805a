package io.arrowraft.dashboard.activity;

import io.arrowraft.catalog.label.KeyLabels;
import io.arrowraft.dashboard.page.PageRequest;
import io.arrowraft.dashboard.page.PageRoute;
import io.arrowraft.dashboard.page.Paged;
import io.arrowraft.dashboard.source.DashboardSources;
import io.arrowraft.dashboard.source.Observed;
import io.arrowraft.dashboard.source.StoreFanOut;
import io.arrowraft.proto.activity.ActivityGrpc;
import io.arrowraft.proto.activity.ListQueriesRequest;
import io.arrowraft.proto.activity.ListQueriesResponse;
import io.arrowraft.proto.activity.ListSlowRequestsRequest;
import io.arrowraft.proto.activity.ListSlowRequestsResponse;
import io.arrowraft.rpc.RpcMethods;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** The pages Queries and Slow requests, and the action that cancels a query. */
public final class ActivityPages {
  private static final int GROUPS_SHOWN = 12;

  private final DashboardSources sources;
  private final StoreFanOut<ListQueriesRequest, ListQueriesResponse> queries;
  private final StoreFanOut<ListSlowRequestsRequest, ListSlowRequestsResponse> slowRequests;

  /**
   * What both pages show above their lists.
   *
   * @param unavailable the sources whose data is old or missing, by name
   */
  public record Selection(ActivityFilter filter, Map<String, Observed.Staleness> unavailable) {}

  /** The page Queries. */
  public record QueriesView(Selection selection, boolean mayCancel, Paged<QueryRow> queries) {}

  /**
   * The page Slow requests.
   *
   * @param thresholdMillis the lowest threshold of any store; null if no store has responded
   */
  public record SlowRequestsView(
      Selection selection,
      Long thresholdMillis,
      List<SlowRequestRow.Group> groups,
      Paged<SlowRequestRow> requests) {}

  private record Responses<R>(Selection selection, KeyLabels labels, Map<Long, R> byStore) {}

  public ActivityPages(DashboardSources sources) {
    this.sources = sources;
    this.queries = new StoreFanOut<>(sources, RpcMethods.of(ActivityGrpc.getListQueriesMethod()));
    this.slowRequests =
        new StoreFanOut<>(sources, RpcMethods.of(ActivityGrpc.getListSlowRequestsMethod()));
  }

  public List<PageRoute> pages() {
    return List.of(
        PageRoute.of("/queries", "Queries", "queries.jte", this::queries),
        PageRoute.action("/queries/{id}/cancel", "cancelled.jte", this::cancel),
        PageRoute.of("/slow-requests", "Slow requests", "slowRequests.jte", this::slowRequests));
  }

  private CompletableFuture<QueriesView> queries(PageRequest request) {
    boolean administrator = request.isAdministrator();
    return load(
            request, queries, ListQueriesRequest.newBuilder().setWithValues(administrator).build())
        .thenApply(
            all -> {
              List<QueryRow> rows =
                  QueryRow.merge(all.byStore().values(), all.labels(), all.selection().filter());
              return new QueriesView(
                  all.selection(), administrator, Paged.of(rows, request, row -> row));
            });
  }

  private CompletableFuture<SlowRequestsView> slowRequests(PageRequest request) {
    return load(
            request,
            slowRequests,
            ListSlowRequestsRequest.newBuilder().setWithValues(request.isAdministrator()).build())
        .thenApply(
            all -> {
              List<SlowRequestRow> rows =
                  SlowRequestRow.merge(all.byStore(), all.labels(), all.selection().filter());
              return new SlowRequestsView(
                  all.selection(),
                  all.byStore().values().stream()
                      .map(ListSlowRequestsResponse::getThresholdMs)
                      .min(Long::compare)
                      .orElse(null),
                  SlowRequestRow.group(rows).stream().limit(GROUPS_SHOWN).toList(),
                  Paged.of(rows, request, row -> row));
            });
  }

  private <Q, R> CompletableFuture<Responses<R>> load(
      PageRequest page, StoreFanOut<Q, R> fanOut, Q request) {
    ActivityFilter filter = ActivityFilter.of(page);
    return sources
        .stores()
        .thenCompose(stores -> fanOut.call(stores, request))
        .thenCombine(
            sources.catalog(),
            (stores, catalog) -> {
              Map<String, Observed.Staleness> unavailable = new LinkedHashMap<>();
              if (catalog.staleness() != null) {
                unavailable.put("The catalog", catalog.staleness());
              }
              Map<Long, R> responses = new TreeMap<>();
              stores.forEach(
                  (id, observed) -> {
                    // An old response would show the queries of a dead store as running forever.
                    if (observed.staleness() == null) {
                      responses.put(id, observed.value());
                    } else {
                      unavailable.put(
                          "Store " + id,
                          new Observed.Staleness(observed.staleness().reason(), null));
                    }
                  });
              return new Responses<>(
                  new Selection(filter, unavailable), catalog.orElse(KeyLabels.NONE), responses);
            });
  }

  private CompletableFuture<QueryCancellation> cancel(PageRequest request) {
    return sources
        .stores()
        .thenCompose(
            stores -> {
              Map<Long, String> addresses = new TreeMap<>();
              stores.forEach(store -> addresses.put(store.id(), store.address()));
              return QueryCancellation.send(sources.rpc(), addresses, request.parts().get(0));
            });
  }
}
