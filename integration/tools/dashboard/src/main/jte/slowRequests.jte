@import io.arrowraft.dashboard.activity.ActivityFilter
@import io.arrowraft.dashboard.activity.ActivityPages
@import io.arrowraft.dashboard.activity.SlowRequestRow
@import io.arrowraft.dashboard.page.Formats
@import io.arrowraft.dashboard.page.PageRoute
@param ActivityPages.SlowRequestsView view
@template.activitySelection(view.selection(), "/slow-requests")
@if(view.requests().total() == 0)
  <section class="card"><p class="empty">No requests were found that took longer than ${Formats.millis(view.thresholdMillis())}.</p></section>
@else
  <section class="card">
    <h2>By table and caller <small>requests that took longer than ${Formats.millis(view.thresholdMillis())}</small></h2>
    <table id="slow-groups">
      <tr><th>Table</th><th>Caller</th><th class="number">Requests</th><th class="number">Slowest</th>@template.latencyHeadings()</tr>
      @for(SlowRequestRow.Group group : view.groups())
        <tr>
          <td>@if(group.table().isEmpty())no table@else<a href="${ActivityFilter.ofTable(group.table()).slowRequestsUrl()}">${group.table()}</a>@endif</td>
          <td>@template.caller(group.caller(), group.certificate(), ActivityFilter.ofCaller(group.caller()).slowRequestsUrl())</td>
          <td class="number">${group.requests()}</td>
          <td class="number">${Formats.millis(group.slowestMillis())}</td>
          @template.latency(group.latency())
        </tr>
      @endfor
    </table>
  </section>
  <section class="card">
    <h2>Most recent requests</h2>
    <table id="slow-requests">
      <tr><th>Request</th><th>Table and key</th><th>Caller</th>@template.latencyHeadings()</tr>
      @for(SlowRequestRow request : view.requests().items())
        <tr>
          <td class="nowrap">
            @if(request.query() == null)${request.method()}@else<a href="${PageRoute.url("/queries", "query", request.query())}">${request.method()}</a>@endif
            @if(!request.outcome().equals("ok"))<span class="badge warn">${request.outcome()}</span>@endif
            <small>${Formats.time(request.endMillis())}</small>
          </td>
          <td>@template.label(request.key())<small>store ${request.store()}, region ${request.region()}, ${Formats.plural(request.items(), request.query() == null ? "key" : "range")}</small></td>
          <td>@template.caller(request.caller(), request.certificate(), ActivityFilter.ofCaller(request.caller()).slowRequestsUrl())</td>
          @template.latency(request.latency())
        </tr>
      @endfor
    </table>
    @template.pager(view.requests())
  </section>
@endif
