@import io.arrowraft.dashboard.page.Formats
@import io.arrowraft.dashboard.stores.StoresView
@param StoresView view
<section class="card">
  <h2>Stores <small>${view.stores().size()}</small></h2>
  <table>
    <tr>
      <th>Store</th><th>State</th><th class="number">Regions</th><th class="number">Leaders</th><th class="number">Learners</th>
      <th>Disk used</th><th class="number">Reads/s</th><th class="number">Writes/s</th><th class="number">Scanned rows/s</th><th class="number">CPU cores</th>
    </tr>
    @for(StoresView.StoreRow store : view.stores())
      <tr>
        <td>
          <strong>Store ${store.id()}</strong>
          @for(String label : store.labels()) <span class="badge">${label}</span>@endfor
          <small>${store.address()}</small>
        </td>
        <td>
          <span class="badge ${store.state().equals("Up") ? "good" : store.state().equals("Offline") ? "info" : "bad"}">${store.state()}</span>
          @if(!store.state().equals("Up"))<small class="nowrap">seen ${Formats.millis(store.silenceMillis())} ago</small>@endif
        </td>
        <td class="number">${store.regions()}</td>
        <td class="number">${store.leaders()}</td>
        <td class="number">${store.learners()}</td>
        <td class="nowrap">
          <progress class="${store.lowOnSpace() ? "bad" : null}" value="${store.capacityBytes() - store.availableBytes()}" max="${store.capacityBytes()}"></progress>
          ${Formats.percent(store.capacityBytes() - store.availableBytes(), store.capacityBytes())}
          <small>${Formats.bytes(store.availableBytes())} free</small>
        </td>
        @if(store.load() == null)
          <td class="number muted" colspan="4">@if(store.staleness() == null)Measuring…@endif @template.stale(store.staleness())</td>
        @else
          !{String cell = store.staleness() == null ? "number" : "number stale";}
          <td class="${cell}">${Formats.count(store.load().readsPerSecond())}<small>p99 ${Formats.millis(store.load().readP99Millis())}</small></td>
          <td class="${cell}">${Formats.count(store.load().writesPerSecond())}<small>p99 ${Formats.millis(store.load().writeP99Millis())}</small></td>
          <td class="${cell}">${Formats.count(store.load().scannedRowsPerSecond())}</td>
          <td class="${cell}">${Formats.count(store.load().cpuCores())}<small>@template.stale(store.staleness())</small></td>
        @endif
      </tr>
    @endfor
  </table>
</section>
<section class="card">
  <h2>Running operators <small>The placement driver's changes to regions</small></h2>
  @template.operators(view.operators().items(), "No operator is running.")
  @template.pager(view.operators())
</section>
<section class="card">
  <h2>Recently finished operators</h2>
  @template.operators(view.finished(), "No operator has finished in the last hour.")
</section>
