@import io.arrowraft.dashboard.page.Formats
@import io.arrowraft.dashboard.page.PageFrame
@param PageFrame frame
@param String html
<!DOCTYPE html>
<html lang="en">
<head>
  <meta charset="utf-8">
  <meta name="viewport" content="width=device-width, initial-scale=1">
  <meta name="htmx-config" content='{"includeIndicatorStyles":false,"allowEval":false,"allowScriptTags":false,"historyEnabled":false,"attributesToSettle":[],"timeout":15000}'>
  <title>${frame.title()} · Arrowraft</title>
  <link rel="icon" href="/dashboard/assets/logo.svg">
  <link rel="stylesheet" href="/dashboard/assets/uplot.css">
  <link rel="stylesheet" href="/dashboard/assets/dashboard.css">
  <script defer src="/dashboard/assets/htmx.js"></script>
  <script defer src="/dashboard/assets/uplot.js"></script>
  <script defer src="/dashboard/assets/dashboard.js"></script>
  @for(String script : frame.scripts())
    <script defer src="/dashboard/assets/${script}"></script>
  @endfor
</head>
<body>
  <nav>
    <a class="brand" href="/dashboard"><img src="/dashboard/assets/logo.svg" alt="" width="26" height="26">Arrowraft</a>
    @for(PageFrame.Link link : frame.navigation())
      <a href="${link.url()}" aria-current="${link.current() ? "page" : "false"}">${link.title()}</a>
    @endfor
    <span class="viewer">${frame.viewer()}</span>
  </nav>
  <main>
    <header>
      <h1>${frame.title()}</h1>
      <span id="offline" class="badge bad" hidden>The last refresh failed</span>
      <span id="updated" class="muted">${Formats.time(frame.nowMillis())}</span>
      <label><input id="refresh" type="checkbox" checked> Refresh</label>
      <a class="button" href="${frame.jsonUrl()}">JSON</a>
    </header>
    <div id="content" hx-get="${frame.url()}" hx-trigger="every 5s" hx-select="#content" hx-select-oob="#updated" hx-swap="outerHTML" hx-disinherit="*">
      $unsafe{html}
    </div>
  </main>
</body>
</html>
