@import io.arrowraft.catalog.activity.ClusterActivity
@import io.arrowraft.dashboard.page.Formats
@param ClusterActivity.Session session
<%-- One side of a lock wait. --%>
@if(session.id() != null)
  <strong>Session ${session.id()}</strong> of ${session.user()}@if(session.server() != null) on ${session.server()}@endif
@else
  <strong>${session.client() != null ? session.client() : "Transaction " + session.transaction()}</strong>
@endif
@if(session.state() != null)<span class="badge ${session.state().equals("running") ? "info" : "warn"}">${session.state()}, ${Formats.millis(session.stateMillis())}</span>@endif
@if(session.statement() != null)<pre class="statement">${session.statement()}</pre>@endif
