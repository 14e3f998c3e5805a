@import io.arrowraft.dashboard.page.Formats
@import io.arrowraft.dashboard.page.TimeChart
@param TimeChart chart
<section class="card">
  <h2>${chart.title()}</h2>
  <div class="chart" data-chart="${Formats.json(chart)}"></div>
</section>
