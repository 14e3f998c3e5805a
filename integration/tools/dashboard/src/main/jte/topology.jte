@import io.arrowraft.dashboard.page.Formats
@import io.arrowraft.dashboard.page.PageRoute
@import io.arrowraft.dashboard.topology.Topology
@import io.arrowraft.dashboard.topology.TopologyView
@param TopologyView view
@template.stale(view.catalog(), "The catalog")
@if(!view.withoutZone().isEmpty())
  <p class="notice warn"><strong>These nodes have no zone: ${String.join(", ", view.withoutZone())}.</strong>They count as failed with every zone. Give each the label <code>zone</code>.</p>
@endif
<section class="card">
  <h2>Zones <small>Nodes and replicas that are already down count as failed</small></h2>
  @if(view.zones().isEmpty())
    <p class="empty">No node has the label <code>zone</code>.</p>
  @else
    <table>
      <tr><th>Zone</th><th class="number">Stores up</th><th class="number">PD members up</th><th class="number">SQL servers up</th><th class="number">Leaders</th><th class="wide">Unavailable if the zone fails</th></tr>
      @for(TopologyView.ZoneRow zone : view.zones())
        <tr>
          <td class="nowrap"><strong>${zone.name()}</strong></td>
          @for(String up : java.util.List.of(zone.stores(), zone.members(), zone.sqlServers()))<td class="number">${up.isEmpty() ? "–" : up}</td>@endfor
          <td class="number">${zone.leaders()}</td>
          <td class="wrap">
            @if(zone.unavailable().isEmpty())<span class="badge good">nothing</span>
            @else<a class="badge bad" href="${PageRoute.url("/topology", "zone", zone.name())}">details</a> ${String.join("; ", zone.unavailable())}@endif
          </td>
        </tr>
      @endfor
    </table>
  @endif
</section>
@if(!view.zone().isEmpty())
  <section class="card">
    <h2>Regions without a quorum if zone ${view.zone()} fails <small>${view.regions().total()}</small></h2>
    <table>
      <tr><th>Region</th><th>Contents</th><th>Replicas</th></tr>
      @for(TopologyView.RegionRow region : view.regions().items())
        <tr><td>${region.id()}</td><td>@template.label(region.range())</td><td>${String.join(", ", region.replicas())}</td></tr>
      @endfor
    </table>
    @template.pager(view.regions())
  </section>
@endif
<div class="columns">
  <section class="card">
    <h2>Placement driver members <small>${view.members().size()}</small></h2>
    <table>
      <tr><th>Member</th><th>Zone</th><th>Role</th><th>State</th><th class="number">Priority</th></tr>
      @for(TopologyView.MemberRow member : view.members())
        <tr>
          <td><strong>${member.name()}</strong><small>${member.address()}</small></td>
          <td>${member.zone().isEmpty() ? "–" : member.zone()}</td>
          <td><span class="badge ${member.role().equals("leader") ? "info" : ""}">${member.role()}</span></td>
          <td><span class="badge ${member.healthy() ? "good" : "bad"}">${member.healthy() ? "healthy" : "unhealthy"}</span></td>
          <td class="number">${member.priority()}</td>
        </tr>
      @endfor
    </table>
  </section>
  <section class="card">
    <h2>Primary zones</h2>
    @if(view.primaries().isEmpty())
      <p class="empty">None is set. See <code>arrowraft ctl zone primary --help</code>.</p>
    @else
      <table>
        <tr><th>Applies to</th><th>Zone</th><th class="number">Leaders in the zone</th></tr>
        @for(TopologyView.PrimaryRow primary : view.primaries())
          <tr>
            <td class="wrap">@if(primary.table() == null)the cluster@else<a href="${PageRoute.tableUrl(primary.table())}">${primary.table()}</a>@endif</td>
            <td>${primary.zone()}</td>
            <td class="number"><span class="badge ${primary.leaders() == primary.regions() ? "good" : "warn"}">${primary.leaders()} of ${primary.regions()}</span></td>
          </tr>
        @endfor
      </table>
    @endif
  </section>
</div>
<section class="card">
  <h2>Latency <small>Round-trip time from each store and from the placement driver's leader</small></h2>
  <table>
    <tr><th>From</th>@for(Topology.Node target : view.targets())<th class="number">${target.name()}@if(!target.zone().isEmpty()) <span class="badge">${target.zone()}</span>@endif</th>@endfor</tr>
    @for(TopologyView.LatencyRow row : view.latencies())
      <tr>
        <td class="nowrap"><strong>${row.from().name()}</strong>@if(!row.from().zone().isEmpty()) <span class="badge">${row.from().zone()}</span>@endif</td>
        @for(Long micros : row.micros())
          <td class="number">@if(micros == null)<span class="muted">–</span>@elseif(micros < 0)<span class="badge bad">unreachable</span>@else${Formats.millis(micros / 1000.0)}@endif</td>
        @endfor
      </tr>
    @endfor
  </table>
</section>
