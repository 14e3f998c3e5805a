@import io.arrowraft.dashboard.activity.ActivityFilter
@import io.arrowraft.dashboard.activity.ActivityPages
@import io.arrowraft.dashboard.activity.QueryRow
@import io.arrowraft.dashboard.page.Formats
@import io.arrowraft.dashboard.page.PageRoute
@param ActivityPages.QueriesView view
@template.activitySelection(view.selection(), "/queries")
<div id="cancel-result" hx-preserve="true"></div>
<section class="card">
  <h2>Running and recent queries <small>the work that Spark and the SQL server push down to the stores</small></h2>
  @if(view.queries().total() == 0)
    <p class="empty">No queries were found.</p>
  @else
    <table id="queries">
      <tr>
        <th>Query</th><th>Caller and pushed plans</th><th>Tables</th><th class="number">Duration</th><th class="number">CPU time</th>
        <th class="number">From chunks</th><th class="number">From rows</th><th class="number">Returned</th><th></th>
      </tr>
      @for(QueryRow query : view.queries().items())
        <tr>
          <td class="nowrap" rowspan="2">
            <span class="badge ${query.state().equals("running") ? "info" : query.state().equals("cancelled") ? "bad" : ""}">${query.state()}</span>
            <small><a href="${PageRoute.url("/queries", "query", query.id())}">${query.id()}</a></small>
            <small>${Formats.time(query.startMillis())}</small>
          </td>
          <td>@template.caller(query.caller(), query.certificate(), ActivityFilter.ofCaller(query.caller().replaceFirst(" \\(.*", "")).queriesUrl())</td>
          <td>
            @for(QueryRow.Scan scan : query.scans())
              <div>@template.label(scan.range()) <span class="muted nowrap">${Formats.plural(scan.tasks(), "task")}</span></div>
            @endfor
          </td>
          <td class="number">${Formats.millis(query.durationMillis())}@if(query.runningTasks() > 0)<small>${Formats.plural(query.runningTasks(), "task")} running</small>@endif</td>
          <td class="number">${Formats.millis(query.total(QueryRow.Scan::cpuMillis))}</td>
          <td class="number">${Formats.count(query.total(QueryRow.Scan::rowsFromChunks))}</td>
          <td class="number">${Formats.count(query.total(QueryRow.Scan::rowsFromRows))}</td>
          <td class="number">${Formats.count(query.total(QueryRow.Scan::rowsReturned))}</td>
          <td class="number">
            @if(view.mayCancel() && query.runningTasks() > 0)
              <button class="bad" hx-post="${PageRoute.url("/queries/" + query.id() + "/cancel")}" hx-target="#cancel-result"
                      hx-confirm="Cancel query ${query.id()}? It fails with an error.">Cancel</button>
            @elseif(view.mayCancel() && query.state().equals("finished") && !view.selection().filter().query().isEmpty())
              <button class="muted" hx-post="${PageRoute.url("/queries/" + query.id() + "/cancel")}" hx-target="#cancel-result"
                      hx-confirm="Reject further tasks of query ${query.id()}? If it is between two stages, it fails with an error.">Reject further tasks</button>
            @endif
          </td>
        </tr>
        <tr class="plans"><td colspan="8">@for(QueryRow.Scan scan : query.scans())<pre>${scan.plan()}</pre>@endfor</td></tr>
      @endfor
    </table>
    @template.pager(view.queries())
  @endif
</section>
