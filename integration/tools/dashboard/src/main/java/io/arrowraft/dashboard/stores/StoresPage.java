package io.arrowraft.dashboard.stores;

import io.arrowraft.catalog.label.KeyLabel;
import io.arrowraft.catalog.label.KeyLabels;
import io.arrowraft.dashboard.load.StoreHistory;
import io.arrowraft.dashboard.page.PageRequest;
import io.arrowraft.dashboard.page.PageRoute;
import io.arrowraft.dashboard.page.Paged;
import io.arrowraft.dashboard.source.DashboardSources;
import io.arrowraft.pd.http.ClusterStatus;
import io.arrowraft.pd.operator.Operator;
import io.arrowraft.pd.operator.OperatorProgress;
import io.arrowraft.pd.operator.Step;
import io.arrowraft.pd.region.RegionInfo;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/** Builds the view of the Stores page. */
public final class StoresPage {
  private static final int FINISHED_MAX = 10;

  private final DashboardSources sources;
  private final StoreHistory history;

  public StoresPage(DashboardSources sources, StoreHistory history) {
    this.sources = sources;
    this.history = history;
  }

  public PageRoute page() {
    return PageRoute.of(
        "/stores",
        "Stores",
        "stores.jte",
        request ->
            sources
                .cluster()
                .thenCombine(
                    sources.catalog(),
                    (cluster, catalog) -> view(request, cluster, catalog.orElse(KeyLabels.NONE))));
  }

  private StoresView view(PageRequest request, ClusterStatus cluster, KeyLabels labels) {
    Map<Long, RegionInfo> regions = new HashMap<>();
    cluster.regions().forEach(region -> regions.put(region.id(), region));
    Function<OperatorProgress, StoresView.OperatorRow> row =
        progress -> {
          RegionInfo region = regions.get(progress.operator().regionId());
          return operator(
              progress,
              region == null
                  ? null
                  : labels.ofRegion(region.startKey(), region.endKey(), request.isAdministrator()));
        };
    return new StoresView(
        cluster.stores().stream().map(this::store).toList(),
        Paged.of(cluster.running(), request, row),
        cluster.finished().stream().limit(FINISHED_MAX).map(row).toList());
  }

  private StoresView.StoreRow store(ClusterStatus.StoreEntry store) {
    StoreHistory.Latest sample = history.latest().get(store.id());
    return new StoresView.StoreRow(
        store.id(),
        store.address(),
        store.status().meta().getLabelsList().stream()
            .map(label -> label.getKey() + "=" + label.getValue())
            .toList(),
        store.state(),
        store.status().silence().toMillis(),
        store.regions(),
        store.leaders(),
        store.learners(),
        store.stats().getCapacity(),
        store.stats().getAvailable(),
        store.lowOnSpace(),
        sample == null ? null : sample.load(),
        sample == null ? null : sample.report().staleness());
  }

  private StoresView.OperatorRow operator(OperatorProgress progress, KeyLabel range) {
    Operator operator = progress.operator();
    boolean running = progress.endedMillis() == 0;
    List<Step> steps = operator.steps();
    Step step = steps.get(Math.min(progress.step(), steps.size() - 1));
    return new StoresView.OperatorRow(
        operator.regionId(),
        range,
        operator.description(),
        OperatorReasons.of(operator),
        progress.status().name().toLowerCase(Locale.ROOT),
        progress.reason().isEmpty() ? step.describe() : progress.reason(),
        progress.step(),
        steps.size(),
        (running ? sources.time().wallMillis() : progress.endedMillis()) - progress.beganMillis());
  }
}
