@import io.arrowraft.dashboard.page.Formats
@import io.arrowraft.dashboard.sql.SqlPages
@param SqlPages.ServersView view
@template.sqlGaps(view.gaps())
<section class="card">
  <h2>SQL servers <small>with their load in the last minute</small></h2>
  @if(view.servers().isEmpty())
    <p class="empty">${view.gaps().empty("No SQL server is running.")}</p>
  @else
    <table>
      <tr>
        <th>Address</th><th>Zone</th><th>State</th><th>Version</th><th>Started</th><th class="number">Connections</th>
        <th class="number">Statements/s</th><th class="number">Errors/s</th><th class="number">p99 latency</th>
      </tr>
      @for(var server : view.servers())
        <tr>
          <td><strong>${server.address()}</strong></td>
          <td>${server.zone()}</td>
          <td><span class="badge ${server.state().equals("ready") ? "good" : server.state().equals("unreachable") ? "bad" : "warn"}">${server.state()}</span></td>
          <td>${server.version()}</td>
          <td class="nowrap">${Formats.time(server.startMillis())}</td>
          <td class="number">${server.connections()}</td>
          <td class="number">${Formats.count(server.statementsPerSecond())}</td>
          <td class="number">${Formats.count(server.errorsPerSecond())}</td>
          <td class="number">${Formats.millis(server.p99Millis())}</td>
        </tr>
      @endfor
    </table>
  @endif
</section>
