package io.arrowraft.dashboard;

import io.arrowraft.dashboard.activity.ActivityPages;
import io.arrowraft.dashboard.events.EventsPage;
import io.arrowraft.dashboard.heat.HeatMapPage;
import io.arrowraft.dashboard.jobs.JobsPage;
import io.arrowraft.dashboard.load.StoreHistory;
import io.arrowraft.dashboard.overview.OverviewPage;
import io.arrowraft.dashboard.page.PageRoute;
import io.arrowraft.dashboard.source.DashboardSources;
import io.arrowraft.dashboard.sql.SqlPages;
import io.arrowraft.dashboard.stores.StoresPage;
import io.arrowraft.dashboard.tables.TablePages;
import io.arrowraft.dashboard.topology.TopologyPage;
import java.util.ArrayList;
import java.util.List;

/** Lists the pages of the dashboard. */
public final class Dashboard {
  private Dashboard() {}

  /** Creates the pages in the order of the navigation, and starts recording their histories. */
  public static List<PageRoute> pages(DashboardSources sources) {
    List<PageRoute> pages = new ArrayList<>();
    StoreHistory history = new StoreHistory(sources);
    history.start();
    SqlPages sql = new SqlPages(sources);
    pages.add(new OverviewPage(sources, history, sql::lockWaits).page());
    pages.add(new StoresPage(sources, history).page());

    pages.add(new TopologyPage(sources, history).page());
    HeatMapPage heat = new HeatMapPage(sources);
    pages.add(heat.page());
    pages.addAll(new TablePages(sources, heat).pages());
    pages.addAll(sql.pages());
    pages.addAll(new ActivityPages(sources).pages());

    pages.add(new JobsPage(sources).page());

    pages.add(EventsPage.page(sources));
    return pages;
  }
}
