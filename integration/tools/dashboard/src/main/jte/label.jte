@import io.arrowraft.catalog.label.KeyLabel
@import io.arrowraft.dashboard.page.PageRoute
@param KeyLabel label
@if(label.table() != null)<a href="${PageRoute.tableUrl(label.table())}">${label.text()}</a>@else${label.text()}@endif
@if(label.key() != null) <code class="key">${label.key()}</code>@endif
