@import io.arrowraft.dashboard.page.Formats
@import io.arrowraft.dashboard.sql.SqlPages
@param SqlPages.SessionsView view
@template.sqlGaps(view.gaps())
<section class="card">
  <h2>Lock waits <small>${view.waitCount()}, oldest holder first. To roll a holder back, run KILL with its session id on its server.</small></h2>
  @if(view.waits().isEmpty())
    <p class="empty">${view.gaps().empty("No transaction is waiting for a lock.")}</p>
  @else
    <table>
      <tr><th>Holder and its current or last statement</th><th>Lock</th><th>Waiter</th></tr>
      @for(var wait : view.waits())
        <tr><td>@template.session(wait.holder())</td><td>@template.label(wait.lock())</td><td>@template.session(wait.waiter())</td></tr>
      @endfor
    </table>
  @endif
</section>
<section class="card">
  <h2>Sessions <small>${view.sessions().total()}, longest running or open first</small></h2>
  <table>
    <tr><th>Session</th><th>User</th><th>State</th><th class="number">Time in state</th><th class="number">Transaction age</th><th>Current or last statement</th></tr>
    @for(var session : view.sessions().items())
      <tr>
        <td class="nowrap">${session.id()}<small>on ${session.server()}</small></td>
        <td>${session.user()}@if(session.database() != null) in ${session.database()}@endif<small>from ${session.client()}</small></td>
        <td><span class="badge ${session.state().equals("running") ? "info" : session.transaction() != null ? "warn" : ""}">${session.state()}</span></td>
        <td class="number">${Formats.millis(session.stateMillis())}</td>
        <td class="number">@if(session.transaction() != null)${Formats.millis(Math.max(0, view.nowMillis() - session.transactionStartMillis()))}@endif</td>
        <td><pre class="statement">${session.statement()}</pre></td>
      </tr>
    @endfor
  </table>
  @template.pager(view.sessions())
</section>
<section class="card">
  <h2>Recent deadlocks <small>Each transaction waited for the next one, and the first was rolled back</small></h2>
  @if(view.deadlocks().isEmpty())
    <p class="empty">${view.gaps().empty("The stores have recorded no deadlock.")}</p>
  @else
    <table>
      <tr><th>Time</th><th>Transaction</th><th>Waited for</th></tr>
      @for(var deadlock : view.deadlocks())
        @for(var wait : deadlock.waits())
          <tr>
            @if(wait == deadlock.waits().get(0))<td class="nowrap" rowspan="${deadlock.waits().size()}">${Formats.time(deadlock.timeMillis())}</td>@else<td hidden></td>@endif
            <td>@template.session(wait.waiter())</td><td>@template.label(wait.lock())</td>
          </tr>
        @endfor
      @endfor
    </table>
  @endif
</section>
