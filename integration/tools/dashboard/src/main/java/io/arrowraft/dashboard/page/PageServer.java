package io.arrowraft.dashboard.page;

import gg.jte.ContentType;
import gg.jte.TemplateEngine;
import gg.jte.output.StringOutput;
import io.arrowraft.pd.state.NotLeaderException;
import io.arrowraft.rpc.http.HttpHandler;
import io.arrowraft.rpc.http.HttpRequest;
import io.arrowraft.rpc.http.HttpResult;
import io.arrowraft.rpc.http.HttpRoutes;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.security.Caller;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Routes requests to pages and renders their views. Thread-safe. */
public final class PageServer implements HttpHandler {
  private static final Logger LOG = LoggerFactory.getLogger(PageServer.class);
  private static final int REQUESTS_MAX = 16;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final List<PageRoute> pages;
  private final EventLoop loop;
  private final TimeSource time;
  private final HttpRoutes routes;
  private final AtomicInteger running = new AtomicInteger();
  private final TemplateEngine templates = TemplateEngine.createPrecompiled(ContentType.Html);

  /**
   * Creates the handler.
   *
   * @param pages in the order of the navigation
   * @param loop loads and renders the pages
   */
  public PageServer(List<PageRoute> pages, EventLoop loop, TimeSource time) {
    this.pages = List.copyOf(pages);
    this.loop = loop;
    this.time = time;
    HttpRoutes.Builder builder = HttpRoutes.builder();
    for (PageRoute page : pages) {
      HttpRoutes.Route route = (request, parts) -> onLoop(() -> serve(page, request, parts));
      if (page.method().equals("GET")) {
        builder.get(PageRoute.ROOT + page.path(), route);
      } else {
        builder.post(PageRoute.ROOT + page.path(), route);
      }
    }
    builder.get(
        PageRoute.ROOT + "/assets/{name}",
        (request, parts) ->
            onLoop(() -> CompletableFuture.completedFuture(StaticAssets.get(parts.get(0)))));
    this.routes = builder.build();
  }

  @Override
  public CompletionStage<HttpResult> handle(HttpRequest request) {
    return routes.handle(request);
  }

  private CompletionStage<HttpResult> onLoop(Supplier<CompletionStage<HttpResult>> work) {
    if (running.incrementAndGet() > REQUESTS_MAX) {
      running.decrementAndGet();
      return CompletableFuture.completedFuture(
          HttpResult.error(503, "Too many concurrent dashboard requests. Retry later."));
    }
    return CompletableFuture.supplyAsync(work, loop)
        .thenCompose(response -> response)
        .whenComplete((response, failure) -> running.decrementAndGet());
  }

  private CompletionStage<HttpResult> serve(
      PageRoute page, HttpRequest request, List<String> parts) {
    boolean json = request.parameter("format").orElse("").equals("json");
    CompletableFuture<? extends Record> view =
        CompletableFuture.completedFuture(parts)
            .thenCompose(encoded -> page.loader().load(decode(request, encoded)));
    return Async.on(
            loop,
            Async.within(
                view, TIMEOUT, loop, () -> new PageException(503, "Timed out loading the page.")))
        .thenApply(
            loaded ->
                json
                    ? HttpResult.json(Formats.json(loaded))
                    : html(200, page, request, page.template(), loaded))
        .exceptionally(
            failure -> {
              PageException error = describe(page, Async.cause(failure));
              return json
                  ? HttpResult.error(error.status(), error.getMessage())
                  : html(error.status(), page, request, "error.jte", error.getMessage());
            });
  }

  private static PageRequest decode(HttpRequest request, List<String> parts) {
    return new PageRequest(
        parts.stream().map(part -> URLDecoder.decode(part, StandardCharsets.UTF_8)).toList(),
        request.query(),
        request.caller());
  }

  private static PageException describe(PageRoute page, Throwable failure) {
    if (failure instanceof PageException known) {
      return known;
    }
    if (failure instanceof IllegalArgumentException) {
      return new PageException(400, String.valueOf(failure.getMessage()));
    }
    if (failure instanceof NotLeaderException) {
      return new PageException(
          503,
          "The placement driver has no leader. Check that a majority of its members are running:"
              + " `arrowraft ctl health`.");
    }
    // The message of an unexpected exception may contain keys, so it is only logged.
    LOG.atWarn().addKeyValue("path", page.path()).setCause(failure).log("A dashboard page failed");
    return new PageException(500, "The page failed. See the log of the placement driver's leader.");
  }

  private HttpResult html(
      int status, PageRoute page, HttpRequest request, String template, Object view) {
    StringOutput content = new StringOutput();
    templates.render(template, view, content);
    if (!page.method().equals("GET")) {
      return HttpResult.html(status, content.toString());
    }
    StringOutput whole = new StringOutput();
    templates.render(
        "layout.jte", Map.of("frame", frame(page, request), "html", content.toString()), whole);
    return HttpResult.html(status, whole.toString());
  }

  private PageFrame frame(PageRoute shown, HttpRequest request) {
    List<PageFrame.Link> navigation =
        pages.stream()
            .filter(PageRoute::isListed)
            .map(
                page ->
                    new PageFrame.Link(
                        page.title(),
                        PageRoute.url(page.path()),
                        page.path().equals(shown.path().replaceFirst("/\\{.*", ""))))
            .toList();
    Object[] query =
        request.query().entrySet().stream()
            .flatMap(each -> Stream.of(each.getKey(), each.getValue()))
            .toArray();
    String path = ("/" + String.join("/", request.segments())).substring(PageRoute.ROOT.length());
    Caller caller = request.caller();
    return new PageFrame(
        shown.title(),
        navigation,
        shown.scripts(),
        PageRoute.url(path, query),
        caller.equals(Caller.UNCHECKED) ? "" : caller.certificate() + " (" + caller.role() + ")",
        time.wallMillis());
  }
}
