@import io.arrowraft.dashboard.activity.ActivityFilter
@import io.arrowraft.dashboard.activity.ActivityPages
@import io.arrowraft.dashboard.page.Formats
@import io.arrowraft.dashboard.page.PageRoute
@param ActivityPages.Selection selection
@param String path
!{ActivityFilter filter = selection.filter();}
@for(var source : selection.unavailable().entrySet())
  @template.stale(source.getValue(), source.getKey())
@endfor
<form class="toolbar" action="${PageRoute.url(path)}">
  <input name="table" value="${filter.table()}" placeholder="Table, such as shop.orders" aria-label="Table" size="24">
  <input name="caller" value="${filter.caller()}" placeholder="Caller, such as sql:alice" aria-label="Caller" size="24">
  @if(filter.fromMillis() != null)<input type="hidden" name="from" value="${filter.fromMillis()}"><span class="badge info">from ${Formats.time(filter.fromMillis())}</span>@endif
  @if(filter.toMillis() != null)<input type="hidden" name="to" value="${filter.toMillis()}"><span class="badge info">to ${Formats.time(filter.toMillis())}</span>@endif
  @if(!filter.query().isEmpty())<span class="badge info">query ${filter.query()}</span>@endif
  <button>Filter</button>
  @if(!filter.equals(ActivityFilter.ofTable("")))
    <a class="button" href="${PageRoute.url(path)}">Show all</a>
    <span class="related">
      @if(!filter.table().isEmpty())
        <a href="${PageRoute.tableUrl(filter.table())}">Table</a>
        <a href="${PageRoute.url("/heat-map", "table", filter.table())}">Heat map</a>
      @endif
      @if(path.equals("/queries"))<a href="${filter.slowRequestsUrl()}">Slow requests</a>@else<a href="${filter.queriesUrl()}">Queries</a>@endif
    </span>
  @endif
</form>
