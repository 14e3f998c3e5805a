@import io.arrowraft.dashboard.label.KeyLabel
@import io.arrowraft.dashboard.page.Page
@param KeyLabel label
@if(label.table() != null)<a href="${Page.tableUrl(label.table())}">${label.text()}</a>@else${label.text()}@endif
@if(label.key() != null) <code class="key">${label.key()}</code>@endif
