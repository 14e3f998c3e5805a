@import io.arrowraft.dashboard.page.Formats
@import io.arrowraft.dashboard.page.PageRoute
@import io.arrowraft.dashboard.sql.SqlPages
@param SqlPages.StatementsView view
@template.sqlGaps(view.gaps())
<form class="toolbar" action="${PageRoute.url("/statements")}">
  <a class="button" aria-current="${view.sinceStart() ? "false" : "true"}" href="${PageRoute.url("/statements", "filter", view.filter())}">Last minute</a>
  <a class="button" aria-current="${view.sinceStart() ? "true" : "false"}" href="${PageRoute.url("/statements", "filter", view.filter(), "period", "all")}">Since start</a>
  @if(view.sinceStart())<input type="hidden" name="period" value="all">@endif
  <input name="filter" value="${view.filter()}" placeholder="Text, user, database or digest" aria-label="Filter" size="32">
  <button>Filter</button>
</form>
<section class="card">
  <h2>Finished statements <small>of all SQL servers, by total time. <a href="${PageRoute.url("/sessions")}">Running statements</a></small></h2>
  @if(view.statements().total() == 0)
    <p class="empty">${view.gaps().empty("No statements were found.")}</p>
  @else
    <table>
      <tr>
        <th>Statement and the plan of its slowest execution</th><th>Total time</th><th class="number">Executions</th><th class="number">p50</th><th class="number">p99</th>
        <th class="number">Lock waits</th><th class="number">Rows each</th><th class="number">Errors</th>
      </tr>
      @for(var each : view.statements().items())
        !{double executions = Math.max(1, each.executions());}
        <tr>
          <td>
            <pre class="statement">${each.text()}</pre>
            <small>@if(!each.route().isEmpty())<span class="badge ${each.route().equals("local") ? "" : "info"}">${each.route()}</span>@endif ${each.plan()}</small>
            <small>${each.user()}@if(!each.database().isEmpty()) in ${each.database()}@endif · ${each.digest()}</small>
          </td>
          <td class="nowrap"><progress value="${each.totalMillis()}" max="${view.totalMillis()}"></progress>${Formats.percent(each.totalMillis(), view.totalMillis())}<small>${Formats.millis(each.totalMillis())}</small></td>
          <td class="number">${Formats.count(each.executions())}</td>
          <td class="number">${Formats.millis(each.p50Millis())}</td>
          <td class="number">${Formats.millis(each.p99Millis())}<small>max ${Formats.millis(each.maxMillis())}</small></td>
          <td class="number">@if(each.lockWaitMillis() > 0)${Formats.percent(each.lockWaitMillis(), each.totalMillis())}<small>of its time</small>@endif</td>
          <td class="number">${Formats.count(each.rows() / executions)}@if(each.rowsRead() > 0)<small>${Formats.count(each.rowsRead() / executions)} read</small>@endif</td>
          <td class="number">${Formats.count(each.errors())}@if(each.retries() > 0)<small>${Formats.count(each.retries())} retried</small>@endif</td>
        </tr>
      @endfor
    </table>
    @template.pager(view.statements())
  @endif
</section>
