package io.arrowraft.rpc.http;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Routes requests by method and path. A pattern segment in braces, as in {@code /store/{id}},
 * matches any single segment, which is passed to the route still percent-encoded. The first
 * matching pattern is used.
 */
public final class HttpRoutes implements HttpHandler {

  /** Handles the requests that match one pattern. */
  @FunctionalInterface
  public interface Route {
    /**
     * Handles one request.
     *
     * @param parts the values of the path parameters, in order
     */
    CompletionStage<HttpResult> respond(HttpRequest request, List<String> parts);
  }

  private record Entry(String method, List<String> pattern, Route route) {}

  private final List<Entry> entries;

  private HttpRoutes(List<Entry> entries) {
    this.entries = List.copyOf(entries);
  }

  public static Builder builder() {
    return new Builder();
  }

  @Override
  public CompletionStage<HttpResult> handle(HttpRequest request) {
    boolean known = false;
    // GET routes also serve HEAD. The server omits the body.
    String method = request.method().equals("HEAD") ? "GET" : request.method();
    for (Entry entry : entries) {
      List<String> parts = match(entry.pattern(), request.segments());
      if (parts == null) {
        continue;
      }
      if (entry.method().equals(method)) {
        Optional<HttpResult> rejection = HttpLimits.check(entry.pattern(), request);
        return rejection.isPresent()
            ? CompletableFuture.completedFuture(rejection.get())
            : entry.route().respond(request, parts);
      }
      known = true;
    }
    if (request.segments().isEmpty() && method.equals("GET")) {
      return CompletableFuture.completedFuture(index());
    }
    String path = "/" + String.join("/", request.segments());
    return CompletableFuture.completedFuture(
        known
            ? HttpResult.error(405, "Method " + request.method() + " is not allowed for " + path)
            : HttpResult.error(404, "Path not found: " + path));
  }

  /** Returns an index page that lists the routes, one per line. */
  private HttpResult index() {
    StringBuilder lines = new StringBuilder();
    for (Entry entry : entries) {
      lines.append(entry.method()).append(" /").append(String.join("/", entry.pattern()));
      lines.append('\n');
    }
    return HttpResult.text(lines.toString());
  }

  /** Returns the values of the path parameters, or null if the path does not match the pattern. */
  static List<String> match(List<String> pattern, List<String> segments) {
    if (pattern.size() != segments.size()) {
      return null;
    }
    List<String> parts = new ArrayList<>();
    for (int i = 0; i < pattern.size(); i++) {
      if (pattern.get(i).startsWith("{")) {
        parts.add(segments.get(i));
      } else if (!pattern.get(i).equals(segments.get(i))) {
        return null;
      }
    }
    return parts;
  }

  /** Builds a routing table. Not thread-safe. */
  public static final class Builder {
    private final List<Entry> entries = new ArrayList<>();

    private Builder() {}

    public Builder get(String pattern, Route route) {
      return add("GET", pattern, route);
    }

    public Builder post(String pattern, Route route) {
      return add("POST", pattern, route);
    }

    public Builder put(String pattern, Route route) {
      return add("PUT", pattern, route);
    }

    public Builder delete(String pattern, Route route) {
      return add("DELETE", pattern, route);
    }

    private Builder add(String method, String pattern, Route route) {
      Objects.requireNonNull(route, "route");
      entries.add(new Entry(method, HttpRequest.of(method, pattern, "").segments(), route));
      return this;
    }

    public HttpRoutes build() {
      return new HttpRoutes(entries);
    }
  }
}
