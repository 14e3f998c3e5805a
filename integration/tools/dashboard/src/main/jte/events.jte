@import io.arrowraft.dashboard.events.EventsPage
@import io.arrowraft.dashboard.page.Formats
@param EventsPage.EventsView view
<div class="toolbar">
  <a class="button" href="/dashboard/events" aria-current="${String.valueOf(view.kind().isEmpty())}">all</a>
  @for(String kind : view.kinds())
    <a class="button" href="/dashboard/events?kind=${kind}" aria-current="${String.valueOf(kind.equals(view.kind()))}">${kind}</a>
  @endfor
</div>
<section class="card">
  @if(view.events().items().isEmpty())
    <p class="empty">No such event has been recorded.</p>
  @else
    <table>
      <tr><th>Time</th><th>Kind</th><th class="wide">Event</th></tr>
      @for(EventsPage.EventRow event : view.events().items())
        <tr>
          <td class="nowrap muted">${Formats.time(event.millis())}</td>
          <td><span class="badge ${event.kind().equals("election") || event.kind().equals("store") ? "warn" : event.kind().equals("move") ? "" : "info"}">${event.kind()}</span></td>
          <td class="wrap">${event.text()}</td>
        </tr>
      @endfor
    </table>
    @template.pager(view.events())
  @endif
</section>
