@import io.arrowraft.dashboard.activity.ActivityFilter
@import io.arrowraft.dashboard.heat.HeatMapPage
@import io.arrowraft.dashboard.heat.TableTraffic
@import io.arrowraft.dashboard.page.Formats
@import io.arrowraft.dashboard.page.PageRoute
@import java.util.List
@import java.util.stream.IntStream
@param HeatMapPage.HeatMapView view
!{int columns = view.ranges().isEmpty() ? 0 : view.layers().get(0).rates().get(0).size();}
!{List<String> times = IntStream.rangeClosed(0, columns).mapToObj(column -> Formats.time(view.timeOf(column)).substring(11, 19)).toList();}
@template.stale(view.catalog(), "The catalog")
@for(Long store : view.silentStores())
  <p class="notice warn">Store ${store} does not report its traffic, which is missing from the latest columns.</p>
@endfor
<div class="toolbar">
  @for(String window : view.windows())
    <a class="button" href="${PageRoute.url("/heat-map", "window", window, "table", view.table())}" aria-current="${String.valueOf(window.equals(view.window()))}">${window}</a>
  @endfor
  @if(!view.table().isEmpty())
    <span class="badge info">${view.table()}</span><a class="button" href="${PageRoute.url("/heat-map", "window", view.window())}">Show all tables</a>
  @endif
  <span class="related muted">Select a cell to see the queries or slow requests on its table at that time.</span>
</div>
@if(view.ranges().isEmpty())
  <section class="card"><p class="empty">No traffic was recorded in this period. New traffic appears within 20 seconds.</p></section>
@else
  <section class="card">
    <div id="heat-map" class="heat ${view.ranges().size() <= 16 ? "tall" : ""}">
      <h2>Key range</h2>
      @for(HeatMapPage.Layer layer : view.layers())
        <h2>${layer.name()}<small><i class="scale"></i>${Formats.count(layer.peak())} ${layer.unit()}</small></h2>
      @endfor
      @for(int row = 0; row < view.ranges().size(); row++)
        !{String edge = row > 0 && !view.ranges().get(row).text().equals(view.ranges().get(row - 1).text()) ? "edge" : "";}
        <div class="range ${edge}" title="${view.ranges().get(row).toString()}">@template.label(view.ranges().get(row))</div>
        @for(HeatMapPage.Layer layer : view.layers())
          !{List<Double> rates = layer.rates().get(row);}
          <div class="cells ${edge}">@for(int column = 0; column < rates.size(); column++)@if(rates.get(column) > 0)<a class="h${layer.level(rates.get(column))}" href="${view.urlOf(layer, row, column)}" title="${Formats.count(rates.get(column))} ${layer.unit()} at ${times.get(column)}"></a>@else<i></i>@endif@endfor</div>
        @endfor
      @endfor
      <div class="axis"><span></span><span>UTC</span></div>
      @for(int i = 0; i < view.layers().size(); i++)
        <div class="axis">@for(int column : List.of(0, columns / 2, columns))<span>${times.get(column).substring(0, 5)}</span>@endfor</div>
      @endfor
    </div>
  </section>
  <section class="card">
    <h2>Busiest tables <small>averages over the period with traffic, including indexes</small></h2>
    <table id="busiest-tables">
      <tr><th>Table</th><th class="number">Keys read/s</th><th class="number">Keys written/s</th><th class="number">Rows scanned/s</th><th></th></tr>
      @for(TableTraffic table : view.tables())
        <tr>
          <td>@if(table.table().isEmpty())keys outside tables@else<a href="${PageRoute.tableUrl(table.table())}">${table.table()}</a>@endif</td>
          <td class="number">${Formats.count(table.keysReadPerSecond())}</td>
          <td class="number">${Formats.count(table.keysWrittenPerSecond())}</td>
          <td class="number">${Formats.count(table.rowsScannedPerSecond())}</td>
          <td>
            @if(!table.table().isEmpty())
              <span class="related">
                <a href="${PageRoute.url("/heat-map", "window", view.window(), "table", table.table())}">Zoom in</a>
                <a href="${ActivityFilter.ofTable(table.table()).queriesUrl()}">Queries</a>
                <a href="${ActivityFilter.ofTable(table.table()).slowRequestsUrl()}">Slow requests</a>
              </span>
            @endif
          </td>
        </tr>
      @endfor
    </table>
  </section>
@endif
