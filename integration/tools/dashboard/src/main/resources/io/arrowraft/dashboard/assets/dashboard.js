// Draws the charts and controls the periodic refresh. Pages are complete without this script.
"use strict";
(() => {
  const color = (name) => getComputedStyle(document.documentElement).getPropertyValue(name);
  const scaled = (base, units) => (value) => {
    if (value == null) return "–";
    let unit = 0;
    for (; value >= base && unit < units.length - 1; unit++) value /= base;
    return Number(value.toPrecision(3)) + units[unit];
  };
  const formats = {
    count: scaled(1000, ["", "k", "M", "G"]),
    bytes: scaled(1024, [" B", " KiB", " MiB", " GiB", " TiB", " PiB"]),
    millis: scaled(1000, [" ms", " s"]),
  };
  const clock = (seconds, end) => new Date(seconds * 1000).toISOString().slice(11, end);
  const powersOfTwo = Array.from({ length: 56 }, (_, i) => 2 ** i);

  let plots = [];

  function drawCharts() {
    plots.forEach((plot) => plot.destroy());
    plots = Array.from(document.querySelectorAll("[data-chart]"), (element) => {
      const chart = JSON.parse(element.dataset.chart);
      const format = formats[chart.unit];
      const axis = { stroke: color("--muted"), font: "11px system-ui, sans-serif", ticks: { show: false } };
      const lines = chart.lines.map((line, i) => ({
        label: line.name,
        stroke: color("--series-" + i),
        fill: color("--series-" + i) + "14",
        width: 1.75,
        points: { show: line.values.filter((value) => value != null).length === 1 },
        // Without a cursor, the legend shows the latest value.
        value: (plot, value, series, index) => format(index == null ? line.values.at(-1) : value),
      }));
      const options = {
        width: element.clientWidth,
        height: 160,
        cursor: { y: false, drag: { x: false } },
        scales: { y: { range: (plot, min, max) => [0, max > 0 ? max * 1.15 : 1] } },
        series: [{}, ...lines],
        axes: [
          { ...axis, size: 26, space: 80, grid: { show: false },
            values: (plot, ticks, index, space, step) => ticks.map((tick) => clock(tick, step < 60 ? 19 : 16)) },
          { ...axis, size: 62, grid: { stroke: color("--line"), width: 1 },
            ...(chart.unit === "bytes" && { incrs: powersOfTwo }),
            values: (plot, ticks) => ticks.map(format) },
        ],
      };
      return new uPlot(options, [chart.seconds, ...chart.lines.map((line) => line.values)], element);
    });
  }

  const isRefresh = (event) => event.detail.requestConfig?.elt.id === "content";
  let expanded = [];

  // A refresh replaces the content, so it must not interrupt typing or selecting.
  document.addEventListener("htmx:beforeRequest", (event) => {
    const busy = document.activeElement.matches("#content :is(input, select)") || !getSelection().isCollapsed;
    if (isRefresh(event) && (busy || document.hidden || !document.getElementById("refresh").checked)) {
      event.preventDefault();
    }
  });
  document.addEventListener("htmx:beforeSwap", (event) => {
    expanded = Array.from(document.querySelectorAll("details[id][open]"), (details) => details.id);
    // Show the reason why an action failed. A failed refresh keeps the last content instead.
    if (!isRefresh(event)) event.detail.shouldSwap = true;
  });
  document.addEventListener("htmx:afterSwap", () => {
    expanded.forEach((id) => document.getElementById(id)?.setAttribute("open", ""));
    drawCharts();
  });
  document.addEventListener("htmx:afterRequest", (event) => {
    if (isRefresh(event)) document.getElementById("offline").hidden = event.detail.successful === true;
  });
  addEventListener("resize", drawCharts);
  drawCharts();
})();
