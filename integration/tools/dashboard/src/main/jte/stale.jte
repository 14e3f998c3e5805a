@import io.arrowraft.dashboard.page.Formats
@import io.arrowraft.dashboard.source.Observed
@param Observed.Staleness staleness
@param String source = null
<%-- A badge for a table cell, or a notice if the source is named. Empty if the value is current. --%>
@if(staleness != null && source == null)
  <span class="badge warn" title="${staleness.reason()}">${staleness.ageMillis() == null ? "no data" : Formats.millis(staleness.ageMillis()) + " old"}</span>
@elseif(staleness != null)
  <p class="notice warn">${source} is unavailable: ${staleness.reason()}. ${staleness.ageMillis() == null ? "Its data is missing from this page." : "Its data on this page is " + Formats.millis(staleness.ageMillis()) + " old."}</p>
@endif
