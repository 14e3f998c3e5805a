@import io.arrowraft.dashboard.page.Paged
@param Paged<?> paged
@if(paged.items().size() < paged.total())
  <footer>
    <span class="muted">${paged.offset() + 1}–${paged.offset() + paged.items().size()} of ${paged.total()}</span>
    @if(paged.previousUrl() != null)<a class="button" href="${paged.previousUrl()}">Previous</a>@endif
    @if(paged.nextUrl() != null)<a class="button" href="${paged.nextUrl()}">Next</a>@endif
  </footer>
@endif
