@import io.arrowraft.dashboard.jobs.JobsView
@import io.arrowraft.dashboard.page.Formats
@param JobsView view
!{long now = view.nowMillis();}
@if(!view.gcEnabled())
  <p class="notice warn"><strong>Garbage collection is disabled.</strong>Enable it with <code>arrowraft ctl config set gc-enable true</code>.</p>
@elseif(view.holder() != null)
  <p class="notice info"><strong>The service safe point ${view.holder().name()} holds garbage collection back.</strong>
    Versions since ${Formats.time(view.holder().safePointMillis())} are kept until it advances, expires or is deleted.</p>
@else
  <p class="notice good"><strong>No service safe point holds garbage collection back.</strong></p>
@endif
@template.stale(view.catalog(), "The list of schema changes and backups")
<div class="tiles">
  @template.tile(name = "Age of the GC safe point", value = Formats.millis(view.safePointMillis() == null ? null : now - view.safePointMillis()), detail = view.safePointMillis() == null ? "GC has not run yet" : Formats.time(view.safePointMillis()))
  @template.tile("GC life time", Formats.millis(view.lifeTimeMillis()), "the setting gc-life-time")
  @template.tile("Service safe points", String.valueOf(view.services().total()), "including that of GC itself")
  @template.tile("Running jobs", String.valueOf(view.jobs().stream().filter(job -> job.state().equals("running")).count()), "not counting streams")
</div>
<section class="card">
  <h2>Jobs</h2>
  @if(view.jobs().isEmpty())
    <p class="empty">No import, schema change, backup or stream is running.</p>
  @else
    <table>
      <tr><th>Kind</th><th>Subject</th><th>State</th><th>Progress</th><th class="number">Duration</th></tr>
      @for(JobsView.JobRow job : view.jobs())
        <tr>
          <td class="nowrap">${job.kind()}</td>
          <td class="wrap">${job.subject()}<small>${job.owner()}</small></td>
          <td><span class="badge ${job.state().equals("finished") ? "good" : job.state().matches("failed|no contact|rolling back") ? "bad" : "info"}">${job.state()}</span></td>
          <td class="nowrap">@if(job.total() > 0)<progress value="${job.done()}" max="${job.total()}"></progress>@endif ${job.progress()}</td>
          <td class="number">${Formats.millis(job.elapsedMillis())}</td>
        </tr>
      @endfor
    </table>
  @endif
</section>
<section class="card">
  <h2>Service safe points <small>GC keeps all versions that are visible at the oldest one</small></h2>
  <table>
    <tr><th>Name</th><th>Purpose</th><th>Timestamp</th><th class="number">Age</th><th class="number">Expires in</th></tr>
    @for(JobsView.ServiceRow service : view.services().items())
      <tr>
        <td>${service.name()}@if(service.equals(view.holder())) <span class="badge warn">holds GC back</span>@endif<small>${service.owner()}</small></td>
        <td>${service.purpose()}</td>
        <td class="nowrap">${Formats.time(service.safePointMillis())}</td>
        <td class="number">${Formats.millis(Math.max(0, now - service.safePointMillis()))}</td>
        <td class="number">${service.expiresMillis() == null ? "never" : Formats.millis(Math.max(0, service.expiresMillis() - now))}</td>
      </tr>
    @endfor
  </table>
  @template.pager(view.services())
</section>
@if(!view.unresolved().isEmpty())
  <section class="card">
    <h2>Ranges with unresolved locks <small>The safe point advances when their stores have resolved the locks</small></h2>
    <table>
      <tr><th>Range</th></tr>
      @for(var range : view.unresolved())
        <tr><td>@template.label(range)</td></tr>
      @endfor
    </table>
  </section>
@endif
