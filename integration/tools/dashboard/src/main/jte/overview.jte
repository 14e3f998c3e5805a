@import io.arrowraft.dashboard.overview.OverviewView
@import io.arrowraft.dashboard.page.Formats
@import io.arrowraft.dashboard.page.TimeChart
@param OverviewView view
<div class="notices">
  @for(OverviewView.Problem problem : view.problems())
    <p class="notice ${problem.critical() ? "bad" : "warn"}"><strong>${problem.text()}</strong>@template.prose(problem.remedy())</p>
  @endfor
  @template.stale(view.catalog(), "The catalog")
  @if(view.problems().isEmpty() && view.catalog() == null)
    <p class="notice good"><strong>No problems found.</strong></p>
  @endif
</div>
!{var load = view.load();}
!{String backup = view.logBackupLagMillis() != null ? "log " + Formats.millis(view.logBackupLagMillis()) + " behind"
    : view.lastBackupPartial() ? "selected tables only"
    : view.lastBackupAgeMillis() != null ? "whole cluster"
    : view.catalog() == null ? "none recorded" : "unknown";}
<div class="tiles">
  @template.tile("Stores up", view.storesUp() + " of " + view.stores(), Formats.plural(view.regions(), "region"))
  @template.tile(name = "Reads per second", value = Formats.count(load == null ? null : load.readsPerSecond()), detail = "p99 " + Formats.millis(load == null ? null : load.readP99Millis()))
  @template.tile(name = "Writes per second", value = Formats.count(load == null ? null : load.writesPerSecond()), detail = "p99 " + Formats.millis(load == null ? null : load.writeP99Millis()))
  @template.tile(name = "Freshness", value = Formats.millis(load == null ? null : load.freshnessMillis()), detail = "of analytical queries")
  @template.tile("Free disk space", Formats.bytes(view.availableBytes()), Formats.percent(view.availableBytes(), view.capacityBytes()) + " of " + Formats.bytes(view.capacityBytes()))
  @template.tile(name = "Age of last backup", value = Formats.millis(view.lastBackupAgeMillis()), detail = backup)
</div>
<div class="toolbar">
  <h2>Load</h2>
  @for(int minutes : java.util.List.of(5, 15, 60))
    <a class="button" href="/dashboard?minutes=${minutes}" aria-current="${String.valueOf(minutes == view.minutes())}">${minutes} min</a>
  @endfor
</div>
<div class="columns">
  @for(TimeChart chart : view.charts())
    @template.chart(chart)
  @endfor
</div>
