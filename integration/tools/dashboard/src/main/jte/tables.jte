@import io.arrowraft.dashboard.page.Formats
@import io.arrowraft.dashboard.page.PageRoute
@import io.arrowraft.dashboard.tables.TablesView
@param TablesView view
@template.stale(view.catalog(), "The catalog")
@for(var store : view.staleStores().entrySet())
  @template.stale(store.getValue(), "The list of column chunks on store " + store.getKey())
@endfor
<form class="toolbar" action="/dashboard/tables">
  <input type="search" name="name" value="${view.filter()}" placeholder="Table name" aria-label="Table name">
  <button>Filter</button>
</form>
<section class="card">
  <h2>${Formats.plural(view.tables().total(), "table")} <small>Estimates for one replica, including old versions. ≤ marks a table that shares a region.</small></h2>
  @if(view.tables().total() == 0)
    <p class="empty">No tables found.</p>
  @else
    <table>
      <tr>
        <th>Table</th><th class="number">Size</th><th class="number">Rows</th><th class="number">Indexes</th><th class="number">Regions</th>
        <th class="number">Keys read/s</th><th class="number">Keys written/s</th><th class="number">Column chunks</th><th class="number">Changed rows</th>
      </tr>
      @for(TablesView.TableRow table : view.tables().items())
        !{String bound = table.usage().shared() ? "≤ " : "";}
        <tr>
          <td>
            @if(table.known())<a href="${PageRoute.tableUrl(table.name())}">${table.name()}</a>@else${table.name()}@endif
            @if(table.usage().hotRegions() > 0) <span class="badge warn">${Formats.plural(table.usage().hotRegions(), "hot region")}</span>@endif
          </td>
          <td class="number">${bound}${Formats.bytes(table.usage().bytes())}</td>
          <td class="number">${bound}${Formats.count(table.usage().rows())}</td>
          <td class="number">${table.known() ? String.valueOf(table.indexes()) : "–"}</td>
          <td class="number">${table.usage().regions()}</td>
          <td class="number">${Formats.count(table.traffic().keysReadPerSecond())}</td>
          <td class="number">${Formats.count(table.traffic().keysWrittenPerSecond())}</td>
          <td class="number">${Formats.bytes(table.chunks().chunks() == 0 ? null : table.chunks().bytes())}</td>
          <td class="number">${Formats.count(table.chunks().chunks() == 0 ? null : table.chunks().changedRows())}</td>
        </tr>
      @endfor
    </table>
    @template.pager(view.tables())
  @endif
</section>
