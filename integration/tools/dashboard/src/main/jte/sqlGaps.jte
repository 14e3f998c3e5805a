@import io.arrowraft.dashboard.sql.SqlPages
@param SqlPages.Gaps gaps
@template.stale(gaps.staleness(), "The activity of the SQL servers")
@for(String warning : gaps.warnings())<p class="notice warn">${warning}</p>@endfor
