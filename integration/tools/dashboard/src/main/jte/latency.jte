@import io.arrowraft.dashboard.activity.SlowRequestRow
@import io.arrowraft.dashboard.page.Formats
@param SlowRequestRow.Latency latency
!{double[] parts = {latency.queueMillis(), latency.lockMillis(), latency.raftMillis(), latency.storageMillis()};}
<td class="number">${Formats.millis(latency.totalMillis())}</td>
<td>
  <svg class="latency" viewBox="0 0 ${Math.max(latency.totalMillis(), 0.001)} 1" preserveAspectRatio="none" aria-hidden="true">
    !{double at = 0;}
    @for(int i = 0; i < parts.length; i++)<rect class="part-${i}" x="${at}" width="${parts[i]}" height="1"></rect>!{at += parts[i];}@endfor
  </svg>
</td>
@for(double part : parts)<td class="number ${part * 2 > latency.totalMillis() ? "dominant" : "muted"}">${Formats.millis(Math.round(part))}</td>@endfor
