package io.arrowraft.rpc.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class HttpRoutesTest {
  private final HttpRoutes routes =
      HttpRoutes.builder()
          .get("/stores", (request, parts) -> done("stores"))
          .get(
              "/region/{id}/of/{store}",
              (request, parts) -> done(parts + " " + request.parameter("limit").orElse("none")))
          .post("/stores", (request, parts) -> done("posted " + request.body()))
          .build();

  @Test
  void passesPathParametersAndQueryToRoute() {
    assertThat(send("GET", "/region/7/of/%61b?limit=a%20b&x").body()).isEqualTo("[7, %61b] a b");
  }

  @Test
  void ignoresTrailingSlash() {
    assertThat(send("GET", "/stores/").body()).isEqualTo("stores");
  }

  @Test
  void routesByMethod() {
    assertThat(send("POST", "/stores").body()).isEqualTo("posted body");
    assertThat(send("HEAD", "/stores").body()).isEqualTo("stores");
    assertThat(send("DELETE", "/stores").status()).isEqualTo(405);
  }

  @Test
  void returns404ForUnknownPath() {
    assertThat(send("GET", "/nowhere"))
        .isEqualTo(HttpResult.error(404, "Path not found: /nowhere"));
  }

  private HttpResult send(String method, String uri) {
    return routes.handle(HttpRequest.of(method, uri, "body")).toCompletableFuture().join();
  }

  private static CompletableFuture<HttpResult> done(String text) {
    return CompletableFuture.completedFuture(new HttpResult(200, "text/plain", text));
  }
}
